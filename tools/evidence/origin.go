package evidence

import (
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
)

// Sources are the pathspecs of git for the files that a measurement can depend on.
var Sources = []string{".", ":!*.md", ":!docs"}

// origin names the toolchain and the computer of a measurement. The page's history in git has its commit.
func origin() string {
	return fmt.Sprintf("with Go %s, on %d cores of %s", strings.TrimPrefix(version.Lang(runtime.Version()), "go"), runtime.NumCPU(), processor())
}

// Git returns the output of a git command in the project at root.
func Git(root string, args ...string) (string, error) {
	output, err := exec.Command("git", append([]string{"-C", root}, args...)...).Output()
	if err != nil {
		return "", fmt.Errorf("a measurement needs git and a clone: git %s: %w", args[0], err)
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
