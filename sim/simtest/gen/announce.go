package gen

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/internal/atomicfile"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
)

// announce prints and saves a failure that rapid's search has found. rapid does both only after shrinking, which an interrupt or
// the -timeout may cut short.
func announce(t *rapid.T, c property.Case, o property.Outcome) {
	test, isTest := c.Test.(*testing.T)
	if !isTest || c.Replay == "" { // the case is stored, or being shrunk
		return
	}
	s := streamOf(t)
	if !s.Persist { // rapid records the draws only when it repeats the failure
		if isOfRapid(o.Panic) {
			o.Text = property.Private(t, "failed").String() + "\n" + o.Faults
		}
		test.Cleanup(gotest.Announce(test, o.Text, gotest.Command("", test.Name())+" "+c.Replay))
	} else if gotest.Flag("rapid.nofailfile") != "true" {
		saveUntilEnd(test, s.Data)
	}
}

// failFileVersion is the version of rapid's format; it ignores other files.
const failFileVersion = "v0.4.8"

var unsafeInFileName = regexp.MustCompile(`[^\pL\p{Nd}_-]`)

// saveUntilEnd writes a fail file for rapid. It removes it at the end of the test, when rapid has written the shrunk one.
func saveUntilEnd(test *testing.T, words []uint64) {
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
