//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func (l *lab) writeAt(in *inode, b []byte, at int64) {
	l.m.preserve(in, at, int64(len(b)))
	in.data.write(b, at)
}

// isVersion reports whether a page is one of its versions, cut off at one of the file's sizes.
func isVersion(page []byte, at int, versions [][]byte) bool {
	for _, v := range versions {
		for _, sized := range versions {
			want := make([]byte, len(page))
			copy(want, v[min(at, len(v)):min(max(at, len(sized)), len(v))])
			if bytes.Equal(page, want) {
				return true
			}
		}
	}
	return false
}

func TestAPowerFailureLeavesSizesAndPagesThatAFileHad(t *testing.T) {
	l, create := newVolume(t, 1)
	changed := 0
	for seed := range uint64(1000) {
		random := rand.New(rand.NewPCG(seed, 0))
		in := create(fmt.Sprint(seed), random.IntN(3*pageSize)).inode
		versions, boundaries, steps := [][]byte{in.data.all()}, []int64{}, []string{}
		for step := range 1 + random.IntN(10) {
			size := in.size()
			at, b := random.Int64N(size+1), bytes.Repeat([]byte{byte(1 + step)}, 1+random.IntN(2<<random.IntN(13)))
			kind := []string{"append", "append", "write", "write", "store", "resize", "resize", "sync", "replace", "sync page"}[random.IntN(10)]
			switch kind {
			case "append":
				at = size
				fallthrough
			case "write":
				l.writeAt(in, b, at)
				for end := size&^(pageSize-1) + pageSize; end < in.size(); end += pageSize {
					boundaries = append(boundaries, end)
				}
			case "store":
				l.m.mapped(in)
				in.data.write(b[:min(int64(len(b)), size-at)], at)
			case "resize":
				l.m.resize(in, random.Int64N(5*pageSize))
			case "sync":
				l.m.commitFile(in)
				versions, boundaries = nil, nil
			case "sync page":
				l.m.commitPages(in, at&^(pageSize-1), at&^(pageSize-1)+pageSize)
				versions = append(versions, make([]byte, size)) // earlier appends may be holes now
			case "replace":
				l.m.flushReplacement(in)
			}
			versions, steps = append(versions, in.data.all()), append(steps, fmt.Sprint(kind, " ", len(b), "@", at, "=", in.size()))
		}
		losses, got := l.m.losePower(), in.data.all()
		if !slices.ContainsFunc(versions, func(v []byte) bool { return len(v) == len(got) }) && !slices.Contains(boundaries, int64(len(got))) {
			t.Fatalf("seed %d: the file never had %d bytes: %q", seed, len(got), steps)
		}
		for at := 0; at < len(got); at += pageSize {
			if !isVersion(got[at:min(at+pageSize, len(got))], at, versions) {
				t.Fatalf("seed %d: the page at %d never had its content: %q", seed, at, steps)
			}
		}
		if !bytes.Equal(got, versions[len(versions)-1]) && len(losses) != 1 {
			t.Fatalf("seed %d: the file has changed, but the losses are %v: %q", seed, losses, steps)
		}
		changed += len(losses)
		l.m.removeEntry(found{dir: in.parent, name: in.name, inode: in})
	}
	if changed < 500 {
		t.Errorf("only %d files have changed", changed)
	}
}

func TestVolumesOrderDataAndMetadataAsExt4Does(t *testing.T) {
	for steps, want := range map[string]string{
		"grow":                      "o o__",
		"grow commit":               "o__",
		"append commit":             "o ox",
		"append assume":             "ox",
		"append assume append":      "ox oxx",
		"append assume take-back":   "o ox",
		"empty append close":        " o x",
		"empty append commit":       " x",
		"empty append close commit": "x",
		"replace":                   "new o",
	} {
		l, create := newVolume(t, 1)
		states := map[string]bool{}
		for round := range 100 {
			f := create(fmt.Sprint(round), 1)
			for step := range strings.FieldsSeq(steps) {
				switch step {
				case "grow", "empty":
					l.m.resize(f.inode, when[int64](step == "grow", 3))
				case "append":
					l.writeAt(f.inode, []byte("x"), f.inode.size())
				case "commit": // as the sync of another file does
					l.m.commitFile(f.dir)
				case "assume", "take-back":
					l.m.AssumeSynced(step == "assume")
				case "close":
					l.m.closedAfterWriting(f.inode)
				case "replace":
					next := found{dir: f.dir, name: "next" + f.name, inode: l.m.newInodeIn(f.dir, unix.S_IFREG)}
					next.inode.data = l.newContent()
					l.m.addEntry(next, next.inode)
					l.writeAt(next.inode, []byte("new"), 0)
					l.m.moveEntry(next, f, false)
				}
			}
			l.m.losePower()
			states[strings.ReplaceAll(string(f.dir.entries[f.name].data.all()), "\x00", "_")] = true
		}
		if got := strings.Join(slices.Sorted(maps.Keys(states)), " "); got != want {
			t.Errorf("%s leaves %q, want %q", steps, got, want)
		}
	}
}

// Each letter is a page. All three are dirty when the second one is synced.
func TestASyncOfOnePageLeavesTheOthersDirty(t *testing.T) {
	for way, want := range map[string]string{"overwrite": "oxo oxx xxo xxx", "store": "oxo oxx xxo xxx", "append": "_x xx xxx"} {
		l, create := newVolume(t, 1)
		states := map[string]bool{}
		for round := range 100 {
			in, dirty := create(fmt.Sprint(round), when(way != "append", 3*pageSize)).inode, bytes.Repeat([]byte("x"), 3*pageSize)
			if way == "store" {
				l.m.mapped(in)
				in.data.write(dirty, 0)
			} else {
				l.writeAt(in, dirty, 0)
			}
			l.m.commitPages(in, pageSize, 2*pageSize)
			l.m.losePower()
			state := ""
			for page := range slices.Chunk(in.data.all(), pageSize) {
				state += string(max(page[0], '_'))
			}
			states[state] = true
		}
		delete(states, "xxx") // it needs much luck
		if got := strings.Join(slices.Sorted(maps.Keys(states)), " "); got+" xxx" != want {
			t.Errorf("%s leaves %q, want %q", way, got, want)
		}
	}
}
