//go:build linux && (amd64 || arm64)

package linux

import (
	"encoding/json"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

var (
	goPackages    = []string{"os", "os/exec", "os/signal", "net", "syscall"}
	pythonModules = strings.Fields(`
		test_socket test_socketserver test_select test_selectors test_poll test_epoll test_asyncio
		test_os test_posix test_file test_fileio test_shutil test_tempfile test_fcntl test_mmap
		test_signal test_threadsignals test_subprocess test_wait3 test_wait4 test_fork1 test_resource test_time test_thread test_threading`)
)

func TestSuitesOfOthers(t *testing.T) {
	for _, tool := range []string{"unshare", "setpriv", "ip", python} {
		suite.Tool(t, tool)
	}
	if os.Geteuid() != 0 {
		t.Fatal("the native runs need root, for their namespaces")
	}
	work := os.Getenv("SIM_SUITES")
	if work == "" {
		work = newDirectory(t, "")
	}
	var passed, all int
	try := func(name string, open func(t *testing.T) testSuite) {
		t.Run(name, func(t *testing.T) {
			n, of := compare(t, name, open(t), work)
			t.Logf("%s: %d of %d pass", name, n, of)
			passed, all = passed+n, all+of
		})
	}
	for _, pkg := range goPackages {
		try("go-"+strings.ReplaceAll(pkg, "/", "-"), func(t *testing.T) testSuite { return newGoSuite(t, work, pkg) })
	}
	for _, module := range pythonModules {
		try(module, func(t *testing.T) testSuite { return newPythonSuite(t, work, module) })
	}
	t.Logf("%d of the %d tests that pass natively also pass under the supervisor: %.1f %%", passed, all, 100*float64(passed)/float64(all))
}

// compare returns how many of the tests that pass natively also pass under the supervisor.
func compare(t *testing.T, name string, s testSuite, work string) (passed, all int) {
	names := passingNatively(t, s, filepath.Join(work, name+".json"))
	if len(names) == 0 {
		t.Fatal("no test passes natively")
	}
	selected := regexp.MustCompile(os.Getenv("SIM_TESTS"))
	names = slices.DeleteFunc(names, func(name string) bool { return !selected.MatchString(name) })
	known, results := readDifferences(t, name), s.run(t, supervised, names)
	for _, test := range names {
		o := results[test]
		listed := slices.ContainsFunc(known, func(d difference) bool { return d.matches(test) })
		switch {
		case o.Passed && listed:
			t.Errorf("%s passes, but is listed as a difference", test)
		case !o.Passed && selected.String() != "":
			t.Errorf("%s passes only natively:\n%s", test, lastLines(o.Output, 100))
		case !o.Passed && !listed:
			t.Errorf("%s passes only natively:\n%s", test, lastLines(o.Output, 8))
		}
		if o.Passed {
			passed++
		}
	}
	return passed, len(names)
}

func lastLines(text string, n int) string {
	lines := slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return line == "" || line == "<nil>" })
	lines = lines[max(len(lines)-n, 0):]
	for i, line := range lines {
		lines[i] = line[:min(len(line), 300)]
	}
	return strings.Join(lines, "\n")
}

// passingNatively returns the tests that pass on the host. A file keeps them for later calls.
func passingNatively(t *testing.T, s testSuite, file string) (names []string) {
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &names)
	}
	if err == nil {
		return names
	}
	results := s.run(t, native, s.list(t))
	maps.DeleteFunc(results, func(_ string, o outcome) bool { return !o.Passed })
	names = slices.Sorted(maps.Keys(results))
	text, _ = json.Marshal(names)
	err = os.WriteFile(file, text, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// difference is a line of a file of differences: a pattern of tests, a name from the tables of the manual, and the reason.
type difference struct{ tests, row, reason string }

func (d difference) matches(test string) bool {
	matched, _ := path.Match(d.tests, test)
	return matched
}

func readDifferences(t *testing.T, name string) (list []difference) {
	text, _ := os.ReadFile(suite.Path("sim/linux/supervisor/testdata/differences", name+".txt")) // a suite without differences has no file
	for line := range strings.Lines(string(text)) {
		f := strings.Fields(line)
		if len(f) < 3 {
			t.Fatalf("%s.txt: %q needs tests, a row and a reason", name, line)
		}
		list = append(list, difference{f[0], f[1], strings.Join(f[2:], " ")})
	}
	return list
}
