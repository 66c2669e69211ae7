//go:build linux && (amd64 || arm64)

package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"trial/sim/testkit/sweep"
)

// kilobytes returns a field of a file in /proc.
func kilobytes(file, field string) (n int) {
	text, _ := os.ReadFile(file)
	_, rest, _ := strings.Cut(string(text), field)
	_, _ = fmt.Sscan(rest, &n)
	return n
}

// memoryInUse returns the kilobytes of this process, of its children, and of its memory files. It also counts descriptors and children.
func memoryInUse() (kb, descriptors, children int) {
	debug.FreeOSMemory()
	kb = kilobytes("/proc/self/smaps_rollup", "Pss:")
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		if kilobytes(dir+"/status", "PPid:") == os.Getpid() {
			children++
			kb += kilobytes(dir+"/smaps_rollup", "Pss:")
		}
	}
	files, _ := filepath.Glob("/proc/self/fd/*")
	for _, file := range files {
		var st syscall.Stat_t
		if syscall.Stat(file, &st) == nil && st.Nlink == 0 {
			kb += int(st.Blocks / 2)
		}
	}
	return kb, len(files), children
}

// It measures at the end of each round, while the copies run.
func TestBranchesDoNotAddUpInMemory(t *testing.T) {
	tr, a := tickingTrial(t, Options{})
	tr.execute(t.Context(), a)
	type peak struct{ kb, descriptors, children int }
	var early, all peak
	a.onRound = func() {
		kb, descriptors, children := memoryInUse()
		all = peak{max(all.kb, kb), max(all.descriptors, descriptors), max(all.children, children)}
	}
	branches := sweep.Runs(t, 10)
	for i := range branches {
		o := tr.execute(t.Context(), a)
		if !o.branched || o.Failed() {
			t.Fatalf("branch %d: %v, %+v", i, o.Err, o.Failure)
		}
		if i*10 < branches {
			early = all
		}
	}
	if early.kb == 0 || all.kb > 2*early.kb || all.descriptors > 2*early.descriptors || all.children > 2*early.children {
		t.Errorf("the peak of %d branches is %+v; it may be twice that of the first tenth, %+v", branches, all, early)
	}
}
