//go:build linux && (amd64 || arm64)

package linux

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// outcome is the result of one test.
type outcome struct {
	Passed bool
	Output string
}

// testSuite is a set of tests that others wrote.
type testSuite interface {
	list(t *testing.T) []string
	run(t *testing.T, with runner, names []string) map[string]outcome
}

// goSuite has the tests of a package of Go's standard library. Each one gets a process of its own.
type goSuite struct{ pkg, binary, dir string }

func newGoSuite(t *testing.T, work, pkg string) testSuite {
	s := &goSuite{pkg: pkg, binary: filepath.Join(work, strings.ReplaceAll(pkg, "/", "-")+".test")}
	s.dir = strings.TrimSpace(output(t, "go", "list", "-f", "{{.Dir}}", pkg))
	if _, err := os.Stat(s.binary); err != nil {
		output(t, "go", "test", "-c", "-o", s.binary, pkg)
	}
	return s
}

func output(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	return string(out)
}

func (s *goSuite) list(t *testing.T) (names []string) {
	err := native([]string{s.binary, "-test.list", "^Test"}, s.dir, func(line string) bool {
		if strings.HasPrefix(line, "Test") {
			names = append(names, line)
		}
		return false
	})
	if err != nil {
		t.Fatalf("the list of tests: %v", err)
	}
	return names
}

func (s *goSuite) run(_ *testing.T, with runner, names []string) map[string]outcome {
	all := map[string]outcome{}
	for _, name := range names {
		var out strings.Builder
		passed := false
		err := with([]string{s.binary, "-test.short", "-test.v", "-test.run", "^" + name + "$"}, s.dir, func(line string) bool {
			passed = passed || strings.HasPrefix(line, "--- PASS: "+name+" ")
			fmt.Fprintln(&out, line)
			return false
		})
		all[name] = outcome{passed && err == nil, fmt.Sprint(out.String(), err)}
	}
	return all
}

// pythonSuite has the tests of a module of CPython's testSuite. They share a process, until one ends it or hangs.
type pythonSuite struct{ module, driver, work string }

const python = "/usr/bin/python3"

func newPythonSuite(t *testing.T, work, module string) testSuite {
	s := &pythonSuite{module: module, work: newDirectory(t, work)}
	s.driver = filepath.Join(s.work, "driver.py")
	text, err := os.ReadFile("testdata/driver.py")
	if err == nil {
		err = os.WriteFile(s.driver, text, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// newDirectory makes a temporary directory that every user can write to.
func newDirectory(t *testing.T, parent string) string {
	dir, err := os.MkdirTemp(parent, "run")
	if err == nil {
		err = os.Chmod(dir, 0o777)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// marker parses a line of the driver. The word is "" for other lines.
func marker(line string) (word, name string) {
	if f := strings.Fields(line); len(f) == 3 && f[0] == "@@" {
		return f[1], f[2]
	}
	return "", ""
}

func (s *pythonSuite) list(t *testing.T) (names []string) {
	var out strings.Builder
	err := native([]string{python, s.driver, s.module}, s.work, func(line string) bool {
		if word, name := marker(line); word == "test" && !slices.Contains(names, name) {
			names = append(names, name)
		}
		fmt.Fprintln(&out, line)
		return false
	})
	if err != nil {
		t.Fatalf("the list of tests: %v\n%s", err, &out)
	}
	return names
}

func (s *pythonSuite) run(t *testing.T, with runner, names []string) map[string]outcome {
	all, file := map[string]outcome{}, filepath.Join(s.work, "names")
	for len(names) > 0 {
		err := os.WriteFile(file, []byte(strings.Join(names, "\n")), 0o644)
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		running := ""
		err = with([]string{python, s.driver, s.module, file}, newDirectory(t, s.work), func(line string) bool {
			switch word, name := marker(line); word {
			case "":
				fmt.Fprintln(&out, line)
			case "start":
				running = name
				return true
			default:
				all[name], running = outcome{word == "pass", out.String()}, ""
				out.Reset()
			}
			return false
		})
		rest := outcome{Output: fmt.Sprint(out.String(), err)}
		if running != "" {
			all[running] = rest
		}
		before := len(names)
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { _, done := all[name]; return done })
		if len(names) == before { // their class or module was skipped, or has failed
			for _, name := range names {
				all[name] = rest
			}
			break
		}
	}
	return all
}
