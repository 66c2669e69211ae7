package detruntime

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

// Toolchain is the Go installation that the go command uses in a directory.
type Toolchain struct {
	Root     string `json:"GOROOT"`
	Version  string `json:"GOVERSION"`
	Flags    string `json:"GOFLAGS"`
	ModCache string `json:"GOMODCACHE"`
	Cache    string `json:"GOCACHE"`

	original string // what Root links to, if it is a link
}

// FindToolchain queries the go command in PATH. The result depends on GOTOOLCHAIN and on the toolchain
// line of the go.mod file of dir. An empty dir means the current directory.
func FindToolchain(dir string) (Toolchain, error) { return findToolchain(dir, nil) }

func findToolchain(dir string, env []string) (Toolchain, error) {
	var t Toolchain
	cmd := exec.Command("go", "env", "-json", "GOROOT", "GOVERSION", "GOFLAGS", "GOMODCACHE", "GOCACHE")
	cmd.Dir, cmd.Env = dir, env
	out, err := cmd.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return t, fmt.Errorf("go env: %s", strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return t, err
	}
	return t, json.Unmarshal(out, &t)
}

// outsideModCache returns the toolchain under a path outside the module cache. If go.mod or GOTOOLCHAIN
// selects another Go than the installed one, the go command downloads it into the module cache, and allows
// no overlay for files there.
func (t Toolchain) outsideModCache(cache string) (Toolchain, error) {
	if below, err := filepath.Rel(t.ModCache, t.Root); err != nil || !filepath.IsLocal(below) {
		return t, nil
	}
	link := filepath.Join(cache, "roots", t.Version)
	if to, err := os.Readlink(link); err != nil || to != t.Root {
		if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
			return t, err
		}
		os.Remove(link) // it can be there with another GOMODCACHE
		err := linkFolder(t.Root, link)
		if to, _ := os.Readlink(link); err != nil && to != t.Root { // another process may have been quicker
			return t, err
		}
	}
	t.original, t.Root = t.Root, link
	return t, nil
}

// linkFolder makes a link to a folder. On Windows a symbolic link needs a privilege, and a junction does not.
func linkFolder(target, link string) error {
	err := os.Symlink(target, link)
	if err == nil || runtime.GOOS != "windows" {
		return err
	}
	out, junctionErr := exec.Command("cmd", "/c", "mklink", "/J", link, target).CombinedOutput()
	if junctionErr != nil {
		return fmt.Errorf("%w; mklink /J: %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}

func (t Toolchain) linked() bool { return t.original != "" }
