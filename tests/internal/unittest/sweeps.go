package unittest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"trial/internal/machine/testcache"
	"trial/tests/internal/suite"
)

// Sweep is a line "./PACKAGE TestName RUNS" of a file in tests/detection/seeds/testdata.
type Sweep struct {
	Package, Test string
	Runs          int
}

// Sweeps returns the lines of all files. A line that names no existing test fails t.
func Sweeps(t testing.TB) (sweeps []Sweep) {
	t.Helper()
	testcache.Avoid() // go test does not see changes of files outside this module
	files, err := filepath.Glob(suite.Path("tests/detection/seeds/testdata/*.txt"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			line, _, _ = strings.Cut(line, "#")
			if strings.TrimSpace(line) == "" {
				continue
			}
			s, err := parseSweep(line)
			if err != nil {
				t.Errorf("%s:%d: %v", file, i+1, err)
				continue
			}
			sweeps = append(sweeps, s)
		}
	}
	if len(sweeps) == 0 {
		t.Fatalf("no sweep in %q", files)
	}
	return sweeps
}

var sweepLine = regexp.MustCompile(`^\s*(\./\S+)\s+(Test\w+)\s+([1-9]\d{0,8})\s*$`)

func parseSweep(line string) (Sweep, error) {
	m := sweepLine.FindStringSubmatch(line)
	if m == nil {
		return Sweep{}, fmt.Errorf("%q: write ./PACKAGE TestName RUNS", line)
	}
	runs, _ := strconv.Atoi(m[3]) // the pattern allows only a number
	s := Sweep{m[1], m[2], runs}
	files, _ := filepath.Glob(suite.Path(s.Package, "*_test.go")) // an invalid folder has no files
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil || strings.Contains(string(source), "\nfunc "+s.Test+"(") {
			return s, err
		}
	}
	return s, fmt.Errorf("%s has no test %s", s.Package, s.Test)
}
