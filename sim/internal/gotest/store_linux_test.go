package gotest_test

import (
	"syscall"
	"testing"

	"trial/sim/internal/gotest"
)

// reporter counts the errors of a test.
type reporter struct {
	testing.TB
	errors int
}

func (r *reporter) Errorf(string, ...any) { r.errors++ }

func TestAFullDiskLeavesNoRegressionCase(t *testing.T) {
	defer func(dir string) { gotest.FirstDir = dir }(gotest.FirstDir)
	gotest.FirstDir = t.TempDir()
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_FSIZE, &limit); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 1 << 20, Max: limit.Max}); err != nil {
		t.Fatal(err)
	}
	defer syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit)
	store, r := gotest.StoreOf(t.Name(), 1), &reporter{TB: t}
	file := store.Keep(r, 1, string(make([]byte, 2<<20)))
	if left, _ := store.Files(r); file != "" || len(left) > 0 || r.errors != 1 {
		t.Errorf("Keep returns %q, leaves %q and reports %d errors", file, left, r.errors)
	}
}
