package unittests_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/machine/lessgc"
)

func init() { lessgc.Set() }

// inSource returns the first group of each match in some Go files. It lets a test check a private table of a package.
func inSource(t *testing.T, files, pattern string) (found []string) {
	t.Helper()
	var names []string
	for glob := range strings.FieldsSeq(files) {
		matches, _ := filepath.Glob(glob) // the globs are valid
		names = append(names, matches...)
	}
	wanted := regexp.MustCompile(pattern)
	for _, name := range names {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range wanted.FindAllSubmatch(source, -1) {
			found = append(found, string(m[1]))
		}
	}
	if found == nil {
		t.Fatalf("nothing in %s matches %s", files, pattern)
	}
	return found
}
