//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// region is an entry of the kernel's list of mappings.
type region struct {
	at, size, offset uint64
	id               fileID
	flags            []string // VmFlags of proc_pid_smaps(5)
}

func (r *region) has(flag string) bool { return slices.Contains(r.flags, flag) }

func (r *region) access() uint64 {
	return when[uint64](r.has("rd"), unix.PROT_READ) | when[uint64](r.has("wr"), unix.PROT_WRITE) | when[uint64](r.has("ex"), unix.PROT_EXEC)
}

func (t *puppet) regions() (all []region) {
	text, err := os.ReadFile(t.proc("smaps"))
	check(err)
	for line := range strings.Lines(string(text)) {
		switch name, rest, _ := strings.Cut(line, " "); {
		case name == "VmFlags:":
			all[len(all)-1].flags = strings.Fields(strings.Clone(rest))
		case !strings.HasSuffix(name, ":"):
			var r region
			var end uint64
			var major, minor uint32
			_, err = fmt.Sscanf(line, "%x-%x %s %x %x:%x %d", &r.at, &end, new(string), &r.offset, &major, &minor, &r.id.inode)
			check(err)
			r.size, r.id.device = end-r.at, unix.Mkdev(major, minor)
			all = append(all, r)
		}
	}
	return all
}

// mappingImage is shared memory. A fork would share it with all other branches, so each branch maps a copy.
type mappingImage struct {
	region
	file *fileImage // nil for the supervisor's pages
}

// advice is a call of madvise that a copy repeats.
type advice struct{ at, size, value uint64 }

// forkAdvice has the flags of memory that a fork would not get, with the advice that sets and that clears each.
var forkAdvice = []struct {
	flag       string
	set, clear uint64
}{{"dc", unix.MADV_DONTFORK, unix.MADV_DOFORK}, {"wf", unix.MADV_WIPEONFORK, unix.MADV_KEEPONFORK}}

// takeMappings prepares the memory of a process for the fork of its image.
func (f *imager) takeMappings(t *puppet, index int) {
	im := f.images[index]
	for _, r := range t.regions() {
		for _, a := range forkAdvice {
			if r.has(a.flag) {
				t.perform(unix.SYS_MADVISE, r.at, r.size, a.clear)
				im.advice = append(im.advice, advice{r.at, r.size, a.set})
			}
		}
		switch file := f.byID[r.id]; {
		case r.id.device != f.sharedID.device: // private memory, or a file of the host, which no program can change
		case !r.has("ms"):
			if file != nil {
				file.mappedBy = append(file.mappedBy, index)
			}
		case r.id == f.sharedID:
			im.mappings = append(im.mappings, mappingImage{region: r})
		default:
			if file == nil || file.content == 0 {
				file = f.saveMemory(t, r)
			}
			im.mappings = append(im.mappings, mappingImage{r, file})
			t.perform(unix.SYS_MUNMAP, r.at, r.size)
		}
	}
}

// mostSaved bounds a region that saveMemory reads, because the kernel allocates each page for that.
const mostSaved = 2 << 30

// saveMemory reads shared memory that is anonymous, or whose file was deleted. Only root could open it.
func (f *imager) saveMemory(t *puppet, r region) *fileImage {
	if f.byID[r.id] == nil {
		f.addFile(r.id, &fileImage{})
	}
	file, part := f.byID[r.id], span{r.offset, r.size}
	if slices.Contains(file.saved, part) {
		return file
	} else if r.size > mostSaved {
		check(fmt.Errorf("%s on %s has more than %s of anonymous shared memory", t.p.exe, t.p.m.name, megabytes(mostSaved)))
	}
	file.saved = append(file.saved, part)
	t.perform(unix.SYS_MPROTECT, r.at, r.size, unix.PROT_READ)
	to, b, end := file.pages.open(), make([]byte, copyChunk), int64(r.offset)
	for done := uint64(0); done < r.size; done += copyChunk {
		n := t.gather(b, span{r.at + done, min(r.size-done, copyChunk)}) // it stops at the end of the file
		for page := range slices.Chunk(b[:n], pageSize) {
			if !bytes.Equal(page, zeroPage) {
				_, err := to.WriteAt(page, end)
				check(err)
			}
			end += pageSize
		}
	}
	size, _ := file.pages.measure()
	check(to.Truncate(max(size, end)))
	return file
}

// uniformMaps returns the lines of /proc/PID/maps without what tells a copy from its original. The kernel joins fewer anonymous
// regions after a fork, and the shared memory of a copy is in memory files.
func uniformMaps(text string) (lines []string) {
	var begin, end, kind string // of the line before
	for line := range strings.Lines(strings.ReplaceAll(text, " /dev/zero (deleted)", " /memfd:trial (deleted)")) {
		addresses, rest, _ := strings.Cut(line, " ")
		from, to, _ := strings.Cut(addresses, "-")
		if from == end && rest == kind && !strings.Contains(rest, "/") {
			from, lines = begin, lines[:len(lines)-1]
		}
		begin, end, kind = from, to, rest
		lines = append(lines, from+"-"+to+" "+rest)
	}
	return lines
}
