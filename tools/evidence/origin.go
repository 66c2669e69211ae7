package evidence

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
)

// Sources are the pathspecs of git for the files that a measurement can depend on.
var Sources = []string{".", ":!*.md", ":!docs"}

// originOf names the commit of the project at root, and this computer.
func originOf(root string) (string, error) {
	commit, err := Git(root, "rev-parse", "--short=8", "HEAD")
	if err != nil {
		return "", err
	}
	changes, err := Git(root, append([]string{"status", "--porcelain", "--"}, Sources...)...)
	if err != nil {
		return "", err
	}
	origin := "at `" + commit + "`"
	if changes != "" {
		origin += " with uncommitted changes"
	}
	return fmt.Sprintf("%s, on %d cores of %s", origin, runtime.NumCPU(), processor()), nil
}

// Git returns the output of a git command in the project at root.
func Git(root string, args ...string) (string, error) {
	output, err := exec.Command("git", append([]string{"-C", root}, args...)...).Output()
	if err != nil {
		return "", fmt.Errorf("a measurement names its commit, so it needs git and a clone: git %s: %w", args[0], err)
	}
	return strings.TrimSpace(string(output)), nil
}

var modelName = regexp.MustCompile(`(?m)^model name\s*: (.*)$`)

func processor() string {
	info, _ := os.ReadFile("/proc/cpuinfo") // only Linux has it
	match := modelName.FindSubmatch(info)
	if match == nil {
		return runtime.GOARCH
	}
	return strings.NewReplacer("(R)", "", "(TM)", "").Replace(string(match[1]))
}
