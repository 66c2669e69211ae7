//go:build linux && (amd64 || arm64)

package supervisor

import (
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor/internal/rdtsc"
)

// On amd64 the supervisor rewrites instructions that it cannot trap, in the memory of each process that loads them. Linux has no
// trap for the processor's random numbers, and some hosts lack the one for its counter. A reader of the counter becomes a privileged
// instruction of the same length, which causes the same fault as the trap. So a run has the same hash on both kinds of hosts.

// randomStandIn is the opcode of ud1. It takes the same operands as rdrand and rdseed, and causes SIGILL.
const randomStandIn = "\x0f\xb9"

// standIns has the instructions for the counter: rdmsr and swapgs.
var standIns = [...]struct{ original, faulting string }{{rdtsc.RDTSC, "\x0f\x32"}, {rdtsc.RDTSCP, "\x0f\x01\xf8"}}

// readersByFile and randomByFile have the results of rdtsc.Find and rdtsc.FindRandom, by fileVersion.
var readersByFile, randomByFile sync.Map

type fileVersion struct {
	id      fileID
	size    int64
	changed unix.Timespec
}

// readersIn returns the positions of the instructions in a file that must be rewritten.
func (s *Supervisor) readersIn(path string) []uint64 {
	random := positionsIn(path, &randomByFile, rdtsc.FindRandom)
	if !s.rewrites {
		return random
	}
	return slices.Concat(random, positionsIn(path, &readersByFile, rdtsc.Find))
}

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
		for _, pos := range t.s.readersIn(path) {
			end := offset + wholePages(size)
			if pos < offset || pos >= end {
				continue
			}
			address := at + pos - offset
			code := t.peek(address, int(min(rdtsc.LongestRandom, end-pos)))
			if r, ok := rdtsc.DecodeRandom(code, rdtsc.RandomOpcode); ok {
				t.poke(address+uint64(r.Prefixes), []byte(randomStandIn))
			}
			for _, x := range standIns {
				if strings.HasPrefix(string(code), x.original) {
					t.poke(address, []byte(x.faulting))
				}
			}
		}
	})
}

// rewriteProgram rewrites the files that the kernel has mapped for a new program.
func (t *thread) rewriteProgram() {
	if !canRewriteReaders {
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

// needsRewriting reports whether mmap with these arguments loads code that may have such instructions.
func needsRewriting(a [6]uint64) bool {
	return canRewriteReaders && a[2]&unix.PROT_EXEC != 0 && a[3]&(unix.MAP_SHARED|unix.MAP_ANONYMOUS) == 0
}

// mapFile executes mmap, and rewrites the mapping if it needs that.
func (t *thread) mapFile(a [6]uint64) int64 {
	at := t.syscall(unix.SYS_MMAP, a[:]...)
	if at >= 0 && needsRewriting(a) {
		t.rewriteReaders(t.mappedFile(a), uint64(at), a[1], a[5])
	}
	return at
}

func (t *thread) mappedFile(a [6]uint64) string {
	return t.proc("fd/" + strconv.Itoa(int(int32(a[4]))))
}

// mapCode handles a call that stopsOnlyForRewriting. Most libraries need no rewriting, and so no second stop.
func (t *thread) mapCode() {
	if taped(&t.s.tape, func() bool { return len(t.s.readersIn(t.mappedFile(t.arg))) > 0 }) {
		t.regs.finish(t.mapFile(t.arg))
		t.changed = true
	}
	t.inCall = false
}

// stopsOnlyForRewriting reports whether the current call is an mmap that the kernel could execute alone. Such a call must not be counted.
func (t *thread) stopsOnlyForRewriting() bool {
	stopsForLimit := t.p.m.isLimited() && t.arg[1] >= largeMapping
	return t.nr == unix.SYS_MMAP && needsRewriting(t.arg) && !stopsForLimit
}
