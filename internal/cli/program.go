package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"trial/internal/text/escape"
)

// Program is the beginning of the commands that simrun prints: the words with which it was started.
// Main sets it.
var Program = "simrun"

// Command returns a command of simrun as it must be typed. line begins with "simrun".
func Command(line string) string { return Program + strings.TrimPrefix(line, "simrun") }

// startedAs returns the words that started this process, for a shell: simrun, a path, or
// "go run ./cmd/simrun" with its flags. args are the arguments of the process, with its name. parent
// are those of its parent process, or nil if they are unknown. goflags is the environment variable GOFLAGS.
func startedAs(args, parent []string, executable, goflags string, info *debug.BuildInfo) string {
	if words, ok := goCommand(args, parent); ok {
		line := escape.ShellLine(words)
		if strings.Contains(goflags, "-tags") && !strings.Contains(line, "-tags") { // the tag mutants changes what plans can have
			line = "GOFLAGS=" + escape.ShellWord(goflags) + " " + line
		}
		return line
	}
	if strings.Contains(filepath.ToSlash(executable), "/go-build") && info != nil && info.Path != "" {
		return escape.ShellLine(append([]string{"go", "run"}, append(tagsOf(info), info.Path)...))
	}
	return escape.ShellWord(args[0])
}

// goCommand returns the words of the parent process before the arguments of this process, if the
// parent is the go command with run or tool. It waits for the programs that it starts.
func goCommand(args, parent []string) ([]string, bool) {
	n := len(parent) - len(args[1:])
	if n < 3 || !slices.Equal(parent[n:], args[1:]) {
		return nil, false
	}
	words := slices.Clone(parent[:n])
	if name := strings.TrimSuffix(filepath.Base(words[0]), ".exe"); name != "go" && !strings.HasPrefix(name, "go1.") {
		return nil, false
	}
	return words, slices.Contains(words, "run") || slices.Contains(words, "tool")
}

// tagsOf returns the flag with the build tags of this binary.
func tagsOf(info *debug.BuildInfo) []string {
	for _, s := range info.Settings {
		if s.Key == "-tags" && s.Value != "" {
			return []string{"-tags", s.Value}
		}
	}
	return nil
}

// parentArgs returns the arguments of the parent process. Only Linux has them in a file.
func parentArgs() []string {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", os.Getppid()))
	if err != nil || len(b) == 0 {
		return nil
	}
	return strings.Split(strings.TrimSuffix(string(b), "\x00"), "\x00")
}
