package simtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// The import paths of the commands.
const (
	simrunPackage  = simulator + "/cmd/simrun"
	simtestPackage = simulator + "/cmd/simtest"
)

// deterministicTest returns the command that runs tests with the deterministic runtime, as a user can
// call it in the module of the test.
func deterministicTest() string {
	if _, err := exec.LookPath("simrun"); err == nil {
		return "simrun test"
	}
	module := moduleOf(firstDir)
	switch {
	case isTool(module, simtestPackage):
		return "go tool simtest"
	case isTool(module, simrunPackage):
		return "go tool simrun test"
	case hasSums(module):
		return "go run " + simrunPackage + " test"
	}
	return "go run -mod=mod " + simrunPackage + " test" // adds what is missing to go.sum
}

// moduleOf returns the directory of the go.mod file that applies to a directory.
func moduleOf(dir string) string {
	for up := dir; ; up = filepath.Dir(up) {
		if _, err := os.Stat(filepath.Join(up, "go.mod")); err == nil {
			return up
		}
		if up == filepath.Dir(up) {
			return dir
		}
	}
}

// isTool reports whether a command is a tool of a module.
func isTool(module, command string) bool {
	text, _ := os.ReadFile(filepath.Join(module, "go.mod"))
	for l := range strings.Lines(string(text)) {
		words := strings.Fields(strings.TrimPrefix(strings.TrimSpace(l), "tool "))
		if len(words) > 0 && strings.Trim(words[0], `"`) == command {
			return true
		}
	}
	return false
}

// hasSums reports whether go.sum has the modules that simrun needs, and tests do not.
func hasSums(module string) bool {
	text, _ := os.ReadFile(filepath.Join(module, "go.sum"))
	for l := range strings.Lines(string(text)) {
		if strings.HasPrefix(l, "github.com/spf13/cobra ") && !strings.Contains(l, "/go.mod ") {
			return true
		}
	}
	return false
}
