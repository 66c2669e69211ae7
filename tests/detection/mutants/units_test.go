package mutants

import (
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/unittest"
	"trial/tools/evidence"
)

func TestUnitTestsWithMutants(t *testing.T) {
	byPackage := testsThatDiffer(t)
	for _, folder := range slices.Sorted(maps.Keys(byPackage)) {
		t.Run(unittest.Name(folder), func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			unittest.Of(t, folder, "mutants").Run(t, byPackage[folder])
		})
	}
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(\w+ \*testing\.T\)`)

// onlyWithoutTag is the file that asks for the tag only to skip a test.
const onlyWithoutTag = "cmd/simrun/main_test.go"

// testsThatDiffer returns, by package, the unit tests of all files that need the tag or ask for it.
func testsThatDiffer(t *testing.T) map[string][]string {
	files, err := evidence.Git(suite.Path(), "grep", "--untracked", "-lE", `^//go:build.*[ (]mutants|mutant\.Enabled`,
		"--", "*_test.go", ":!tests", ":!tools", ":!*/testdata/*", ":!"+onlyWithoutTag)
	if err != nil { // also if no file matches
		t.Fatal(err)
	}
	byPackage := map[string][]string{}
	for file := range strings.SplitSeq(files, "\n") {
		source, err := os.ReadFile(suite.Path(file))
		if err != nil {
			t.Fatal(err)
		}
		folder := "./" + path.Dir(file)
		for _, m := range testFunction.FindAllStringSubmatch(string(source), -1) {
			byPackage[folder] = append(byPackage[folder], m[1])
		}
	}
	return byPackage
}
