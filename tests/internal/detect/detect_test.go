package detect

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

// failingVariable names the row that fails in a child process.
const failingVariable = "FAILING_ROW"

func TestOnlyAWholePassIsResumed(t *testing.T) {
	failing, isChild := os.LookupEnv(failingVariable)
	if isChild {
		presentSum = func() ([]byte, error) { return []byte(os.Getenv("SOURCES")), nil }
		threeRows(t, failing)
		return
	}
	t.Setenv("TRIAL_CACHE", t.TempDir())
	for _, c := range []struct{ subtests, variable, want string }{
		{"/a/none", "", "a false"},
		{"/a", "", "a false"},
		{"", failingVariable + "=b", "b c false"},
		{"", "", "b true abc"},
		{"", "", ""},
		{"", "SOURCES=edited", "a b c false"},
		{"", "SIM_RUNS=17", "a b c true abc"},
		{"", "SIM_SEED=random", "a b c true abc"},
		{"", "SIM_SEED=random", "a b c true abc"},
		{"", "GOGC=17", "a b c true abc"},
		{"", "SOURCES=other", "a b c true abc"},
	} {
		cmd := exec.Command(os.Args[0], "-test.parallel=1", "-test.run="+t.Name()+c.subtests)
		cmd.Env = append(os.Environ(), failingVariable+"=", c.variable)
		_, output, _ := suite.Run(t, cmd)
		got := strings.ReplaceAll(strings.Join(regexp.MustCompile(`(?m)^> .*`).FindAllString(output, -1), " "), "> ", "")
		if got != c.want {
			t.Fatalf("%+v: got %q\n%s", c, got, output)
		}
	}
}

// threeRows prints the rows that run, whether they are whole, and then their results.
func threeRows(t *testing.T, failing string) {
	Resume(t)
	names := []string{"a", "b", "c"}
	rows, whole := Rows(t, names, func(t *testing.T, i int) string {
		fmt.Println(">", names[i])
		if os.Getenv("SOURCES") == "edited" {
			os.Setenv("SOURCES", "new")
		}
		if names[i] == failing {
			t.Fatal("as asked")
		}
		return names[i]
	})
	fmt.Println(">", whole)
	if whole {
		fmt.Println(">", *rows[0]+*rows[1]+*rows[2])
	}
}

func TestWhichFilesAreSources(t *testing.T) {
	root := t.TempDir()
	suite.Must(t, exec.Command("git", "init", "-q", root))
	sum := func() []byte {
		sum, err := checksum(root, "tests/detection/own")
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	for name, isSource := range map[string]bool{
		"engine/a.go": true, "examples/a.py": true, "tests/go.mod": true, "tests/internal/a/a.go": true, "tests/detection/own/a.txt": true,
		"examples/README.md": false, "docs/a.csv": false, "tests/detection/owner/a.go": false, "tests/detection/own/testdata/simtest/a.plan": false,
	} {
		before := sum()
		suite.Must(t, exec.Command("install", "-D", os.DevNull, filepath.Join(root, name)))
		if bytes.Equal(before, sum()) == isSource {
			t.Errorf("%s must change the checksum: %t", name, isSource)
		}
	}
}

func TestANestedPackageBelongsToItsPart(t *testing.T) {
	defer func(own string) { folder = own }(folder)
	folder = "/trial/tests/detection/seeds/wide"
	if part() != "seeds" {
		t.Errorf("the part is %q", part())
	}
}
