//go:build linux && (amd64 || arm64)

package supervisor

import (
	"io"
	"os"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"trial/internal/program/rdtsc"
)

// On a host for amd64 that does not trap the processor's counter, the supervisor rewrites the instructions that read it, in the
// memory of each process that loads them. Each becomes a privileged instruction of the same length, which causes the same fault
// as the trap. So a run has the same hash on both kinds of hosts.

// standIns has those instructions: rdmsr and swapgs.
var standIns = [...]struct{ original, faulting string }{{rdtsc.RDTSC, "\x0f\x32"}, {rdtsc.RDTSCP, "\x0f\x01\xf8"}}

// readersByFile has the results of rdtsc.Find, by fileVersion.
var readersByFile sync.Map

type fileVersion struct {
	id      fileID
	size    int64
	changed unix.Timespec
}

// readersIn returns the positions in a file at which it reads the counter.
func readersIn(path string) []uint64 { return positionsIn(path, &readersByFile, rdtsc.Find) }

// positionsIn returns what a function finds in a file. byFile keeps the results.
func positionsIn(path string, byFile *sync.Map, find func(io.ReaderAt) []uint64) []uint64 {
	var st unix.Stat_t
	err := unix.Stat(path, &st)
	if err != nil || st.Mode&unix.S_IFMT != unix.S_IFREG {
		return nil
	}
	version := fileVersion{fileID{device: st.Dev, inode: st.Ino}, st.Size, st.Ctim}
	if known, ok := byFile.Load(version); ok {
		return known.([]uint64)
	}
	file, err := os.Open(path)
	if os.IsPermission(err) { // it may only be executed
		return nil
	}
	check(err)
	defer file.Close()
	found := find(file)
	if isOfHost := st.Nlink > 0; isOfHost { // a file that a machine has written ends with its run
		byFile.Store(version, found)
	}
	return found
}

// rewriteReaders rewrites a private mapping of a file.
func (t *thread) rewriteReaders(path string, at, size, offset uint64) {
	t.s.tape.do(func() {
		for _, pos := range readersIn(path) {
			for _, x := range standIns {
				isMapped := offset <= pos && pos+uint64(len(x.original)) <= offset+wholePages(size)
				if isMapped && string(t.peek(at+pos-offset, len(x.original))) == x.original {
					t.poke(at+pos-offset, []byte(x.faulting))
				}
			}
		}
	})
}

// rewriteProgram rewrites the files that the kernel has mapped for a new program.
func (t *thread) rewriteProgram() {
	if !t.s.rewrites {
		return
	}
	for _, m := range t.programCode() {
		t.rewriteReaders(m.file, m.from, m.to-m.from, m.offset)
	}
}

// programCode returns the mappings of a new program that have the code of files.
func (t *thread) programCode() (list []kernelMapping) {
	for m := range t.kernelMappings() {
		if m.file == "" || !strings.HasSuffix(m.access, "xp") {
			continue
		}
		if strings.HasSuffix(m.file, " (deleted)") { // a machine has written it
			m.file = t.proc("exe")
		}
		list = append(list, m)
	}
	return list
}

// needsRewriting reports whether mmap with these arguments loads code that may read the real counter.
func (s *Supervisor) needsRewriting(a [6]uint64) bool {
	return s.rewrites && a[2]&unix.PROT_EXEC != 0 && a[3]&(unix.MAP_SHARED|unix.MAP_ANONYMOUS) == 0
}

// mapFile executes mmap, and rewrites the mapping if it needs that.
func (t *thread) mapFile(a [6]uint64) int64 {
	at := t.syscall(unix.SYS_MMAP, a[:]...)
	if at >= 0 && t.s.needsRewriting(a) {
		t.rewriteReaders(t.proc("fd/"+strconv.Itoa(int(int32(a[4])))), uint64(at), a[1], a[5])
	}
	return at
}

// stopsOnlyForRewriting reports whether the current call is no stop on a host with the trap. Such a call must not be counted.
func (t *thread) stopsOnlyForRewriting() bool {
	stopsForLimit := t.p.m.isLimited() && t.arg[1] >= largeMapping
	return t.nr == unix.SYS_MMAP && t.s.needsRewriting(t.arg) && !stopsForLimit
}
