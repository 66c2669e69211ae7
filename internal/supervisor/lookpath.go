package supervisor

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// LookPath returns the file of a command's program. It searches the PATH of the command, not that of this process.
func LookPath(c Command) (string, error) {
	name, dirs := c.Args[0], []string{""}
	inPath := !strings.ContainsAny(name, `/`+string(filepath.Separator))
	for _, v := range c.Env {
		if key, list, _ := strings.Cut(v, "="); inPath && strings.EqualFold(key, "PATH") {
			dirs = filepath.SplitList(list)
		}
	}
	for _, dir := range dirs {
		file := filepath.Join(dir, name)
		if !filepath.IsAbs(file) {
			file = filepath.Join(c.Dir, file)
		}
		if found, err := exec.LookPath(file); err == nil {
			return found, nil
		}
	}
	if inPath {
		return "", fmt.Errorf("there is no program %q in PATH; write ./%s for a file in %s", name, name, c.Dir)
	}
	return "", fmt.Errorf("there is no executable file %q in %s", name, c.Dir)
}
