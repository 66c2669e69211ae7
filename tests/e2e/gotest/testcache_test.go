package gotest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

const testOfUser = `package testcache

import ("flag"; "os"; "testing")

func at(step string) {
	if os.Getenv("WHEN") == step {
		Avoid()
	}
}

func TestMain(m *testing.M) { at("start"); flag.Parse(); at("parsed"); m.Run() }
func TestIt(*testing.T)     { at("test") }
`

func TestGoTestRunsTheTestAgain(t *testing.T) {
	dir := t.TempDir()
	source, err := os.ReadFile(suite.Path("internal/machine/testcache/testcache.go"))
	for name, text := range map[string]string{"go.mod": "module shop\ngo 1.27\n", "a.go": string(source), "a_test.go": testOfUser} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o444))
	}
	if err != nil {
		t.Fatal(err)
	}
	cacheable := regexp.MustCompile(`-count=\d+`).ReplaceAllString(os.Getenv("GOFLAGS"), "")
	for _, when := range []string{"test", "start", "parsed", "never"} {
		var output []byte
		for range 2 {
			cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", ".")
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "WHEN="+when, "GOFLAGS="+cacheable, "GOWORK=off")
			output, err = cmd.CombinedOutput()
		}
		if err != nil || strings.Contains(string(output), "(cached)") != (when == "never") {
			t.Errorf("%s: %v: %s", when, err, output)
		}
	}
}
