package gotest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"trial/internal/file/atomicfile"
)

// envFound names the folder in which the workers of the fuzzer leave the plans of their failures. A worker has no time for shrinking,
// because the fuzzer takes ten seconds for a deadlock.
const envFound = "SIM_FOUND_DIR"

// IsFuzzWorker reports whether the fuzzer has started this process to run its inputs.
func IsFuzzWorker() bool { return Flag("test.fuzzworker") == "true" }

// PrepareFuzzer must precede f.Fuzz. It reports whether this process will start the fuzzer's workers.
func PrepareFuzzer(f *testing.F) (startsWorkers bool) {
	SetDefault("test.fuzzminimizetime", "0x") // nearly every run covers something new, and the fuzzer would spend a minute on each
	if IsFuzzWorker() || Flag("test.fuzz") == "" {
		return false
	}
	f.Setenv(envFound, f.TempDir())
	return true
}

// HideFuzzCallers makes go test locate the reports of a fuzz input at the user's call of Fuzz. Package testing calls a fuzz
// function through package reflect, and t.Helper can't mark those frames. The caller must have called t.Helper.
func HideFuzzCallers(t *testing.T) {
	helpers := Field[map[uintptr]struct{}](t, "helperPCs")
	if helpers == nil {
		return
	}
	var callers [16]uintptr
	for _, pc := range callers[:runtime.Callers(2, callers[:])] {
		(*helpers)[pc] = struct{}{}
	}
}

// Leave passes a plan from a worker of the fuzzer to the process that has started it.
func Leave(t *testing.T, text, suffix string) {
	t.Helper()
	err := atomicfile.Save(filepath.Join(os.Getenv(envFound), fmt.Sprint(Hash(text), suffix)), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
}

// Left returns the files that workers have left with a suffix.
func Left(suffix string) []string {
	dir := os.Getenv(envFound)
	files, _ := fs.Glob(os.DirFS(dir), "*"+suffix)
	for i := range files {
		files[i] = filepath.Join(dir, files[i])
	}
	return files
}
