package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/atomicfile"
)

// failFileVersion is the version of rapid's format; it ignores other files.
const failFileVersion = "v0.4.8"

var unsafeInFileName = regexp.MustCompile(`[^\pL\p{Nd}_-]`)

// KeepUnshrunkDraws writes a fail file for rapid. It removes it at the end of the test, when rapid has written the shrunk one.
func KeepUnshrunkDraws(test *testing.T, words []uint64) {
	name := unsafeInFileName.ReplaceAllString(test.Name(), "_")
	file, err := filepath.Abs(filepath.Join("testdata", "rapid", name, name+"-unshrunk.fail"))
	var text strings.Builder
	text.WriteString(failFileVersion + "#0\n")
	for _, word := range words {
		fmt.Fprintf(&text, "%#x\n", word)
	}
	if err == nil && os.MkdirAll(filepath.Dir(file), 0o777) == nil && atomicfile.Save(file, []byte(text.String())) == nil { // rapid reports such errors
		test.Cleanup(func() { _ = os.Remove(file) })
	}
}
