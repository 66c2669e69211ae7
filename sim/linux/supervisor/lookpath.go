package supervisor

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// LookPath returns the file of a command's program. It searches the PATH of the command, not that of this process.
func LookPath(c Command) (string, error) {
	for _, file := range c.candidates() {
		if found, err := exec.LookPath(file); err == nil {
			return found, nil
		}
	}
	name := c.Args[0]
	if c.inPath() {
		return "", NoProgramError(fmt.Sprintf("there is no program %q in PATH; write ./%s for a file in %s", name, name, c.Dir))
	}
	return "", NoProgramError(fmt.Sprintf("there is no executable file %q in %s", name, c.Dir))
}

func (c Command) inPath() bool {
	return !strings.ContainsAny(c.Args[0], `/`+string(filepath.Separator))
}

// searchPath returns the directories of the command's PATH.
func (c Command) searchPath() []string {
	dirs := []string{""}
	for _, v := range c.Env {
		if key, list, _ := strings.Cut(v, "="); strings.EqualFold(key, "PATH") {
			dirs = filepath.SplitList(list)
		}
	}
	return dirs
}

// candidates returns the paths at which the program may be.
func (c Command) candidates() (files []string) {
	dirs := []string{""}
	if c.inPath() {
		dirs = c.searchPath()
	}
	for _, dir := range dirs {
		file := filepath.Join(dir, c.Args[0])
		if !filepath.IsAbs(file) {
			file = filepath.Join(c.Dir, file)
		}
		files = append(files, file)
	}
	return files
}
