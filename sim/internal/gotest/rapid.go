package gotest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/file/atomicfile"
)

// failFileVersion is the version of rapid's format; it ignores other files.
const failFileVersion = "v0.4.8"

var unsafeInFileName = regexp.MustCompile(`[^\pL\p{Nd}_-]`)

// failFiles returns how the paths of a test's fail files begin.
func failFiles(test *testing.T) string {
	name := unsafeInFileName.ReplaceAllString(test.Name(), "_")
	prefix, _ := filepath.Abs(filepath.Join("testdata", "rapid", name, name+"-")) // rapid reports such errors
	return prefix
}

func failFileLines(words []uint64) string {
	var text strings.Builder
	for _, word := range words {
		fmt.Fprintf(&text, "\n%#x", word)
	}
	return text.String()
}

// KeepUnshrunkDraws writes a fail file for rapid. It removes it at the end of the test, when rapid has written the shrunk one.
func KeepUnshrunkDraws(test *testing.T, words []uint64) {
	file := failFiles(test) + "unshrunk.fail"
	if os.MkdirAll(filepath.Dir(file), 0o777) == nil && atomicfile.Save(file, []byte(failFileVersion+"#0"+failFileLines(words))) == nil { // rapid reports such errors
		test.Cleanup(func() { _ = os.Remove(file) })
	}
}

// ExtendFailFile appends words to the latest fail file that rapid has written in this process. rapid ignores words that no draw reaches.
func ExtendFailFile(test *testing.T, words []uint64) {
	test.Helper()
	dir, prefix := filepath.Split(failFiles(test))
	names, _ := fs.Glob(os.DirFS(dir), fmt.Sprint(prefix, "*-", os.Getpid(), ".fail"))
	if len(names) == 0 {
		return
	}
	file := filepath.Join(dir, slices.Max(names)) // the name has the time
	text, err := os.ReadFile(file)
	if err == nil {
		err = atomicfile.Save(file, append(text, failFileLines(words)...))
	}
	if err != nil {
		test.Errorf("cannot add the faults to rapid's fail file: %v", err)
	}
}
