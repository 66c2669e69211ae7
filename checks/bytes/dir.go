package bytes

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"trial/checks"
)

// MetadataDir is the directory of the metadata log.
const MetadataDir = "__cluster_metadata-0"

// SplitPath splits "t-0/00000000000000000000.log" into the directory and the base offset. ok is false
// for anything except a segment file directly in a directory.
func SplitPath(path string) (dir string, base int64, ok bool) {
	slash := strings.LastIndexByte(path, '/')
	if slash <= 0 || !strings.HasSuffix(path, ".log") {
		return "", 0, false
	}
	digits := path[slash+1 : len(path)-len(".log")]
	for len(digits) > 1 && digits[0] == '0' && digits[1] >= '0' { // most of the 20 digits; ParseInt is slower
		digits = digits[1:]
	}
	base, err := strconv.ParseInt(digits, 10, 64)
	return path[:slash], base, err == nil && base >= 0
}

// SplitDir splits "t-0" into topic and partition. ok is false for directories that are pending deletion
// ("t-0.<uuid>-delete") and for other names.
func SplitDir(dir string) (topic string, partition int32, ok bool) {
	dash := strings.LastIndexByte(dir, '-')
	if dash <= 0 || strings.Contains(dir, "/") {
		return "", 0, false
	}
	n, err := strconv.ParseInt(dir[dash+1:], 10, 32)
	return dir[:dash], int32(n), err == nil && n >= 0
}

// Segments returns the segments of one log directory of a node, sorted by base offset, whatever volume
// they are on. A .swap segment counts as swapped in: it replaces the segments of its offset range, as
// LogLoader does at the next start. At the end of a move between volumes there are two copies of the
// log for a short time, and if a disk fails then, the older copy may stay. Segments returns the longer
// one.
func Segments(d checks.Disk, node int32, dir string) []Segment {
	var best, list, fresh []Segment
	volume := int32(-1)
	end := func() {
		list = swapped(list, fresh)
		if best == nil || reach(list) > reach(best) {
			best = list
		}
		list, fresh = nil, nil
	}
	for _, f := range d.FilesIn(node, dir) { // sorted by volume
		_, base, ok := SplitPath(strings.TrimSuffix(f.Path, swapping))
		if !ok {
			continue
		}
		if f.Volume != volume && len(list)+len(fresh) > 0 {
			end()
		}
		volume = f.Volume
		s := Segment{base, f.Path, d.Read(node, f)}
		if strings.HasSuffix(f.Path, swapping) {
			fresh = append(fresh, s)
		} else {
			list = append(list, s)
		}
	}
	end()
	return best
}

// swapped replaces the segments of list that are in the offset range of a fresh segment.
func swapped(list, fresh []Segment) []Segment {
	for _, s := range fresh {
		log := DecodeLog([]Segment{s})
		end := max(log.End(s.Base), s.Base+1)
		list = slices.DeleteFunc(list, func(o Segment) bool { return s.Base <= o.Base && o.Base < end })
	}
	list = append(list, fresh...)
	slices.SortStableFunc(list, func(a, b Segment) int { return cmp.Compare(a.Base, b.Base) })
	return list
}

// reach returns the log end offset of the valid part of the segments.
func reach(list []Segment) int64 {
	log := DecodeLog(list)
	return log.End(0)
}

const swapping = ".swap"

// SegmentAt returns the segment that covers an offset: the last one with a base offset at or below it.
// It returns false if there is none. With swapped it returns a .swap segment instead.
func SegmentAt(d checks.Disk, node int32, dir string, offset int64, swapped bool) (Segment, bool) {
	best := Segment{Base: -1}
	var ref checks.FileRef
	for _, f := range d.FilesIn(node, dir) {
		path, swap := strings.CutSuffix(f.Path, swapping)
		if _, base, ok := SplitPath(path); ok && swap == swapped && base <= offset && base > best.Base {
			best, ref = Segment{Base: base, Path: f.Path}, f
		}
	}
	if best.Base < 0 {
		return best, false
	}
	best.Data = d.Read(node, ref)
	return best, true
}

// Snapshot returns the content of the earliest metadata snapshot of a node whose end offset is at least
// `offset`, and that end offset. It returns false if there is none.
func Snapshot(d checks.Disk, node int32, offset int64) (log Log, end int64, found bool) {
	var ref checks.FileRef
	for _, f := range d.FilesIn(node, MetadataDir) {
		name, ok := strings.CutPrefix(f.Path, MetadataDir+"/")
		stem, snapshot := strings.CutSuffix(name, ".checkpoint")
		until, _, _ := strings.Cut(stem, "-")
		n, err := strconv.ParseInt(until, 10, 64)
		if ok && snapshot && err == nil && n >= offset && (!found || n < end) {
			ref, end, found = f, n, true
		}
	}
	if found {
		log = DecodeLog([]Segment{{Path: ref.Path, Data: d.Read(node, ref)}})
	}
	return log, end, found
}
