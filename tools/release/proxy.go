package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
	"golang.org/x/mod/zip"
)

// writeProxy writes the release in the format of module proxies (go.dev/ref/mod#goproxy-protocol).
// Existing versions are kept.
func (r *release) writeProxy(dir, repo string, at time.Time) error {
	path, err := module.EscapePath(r.module)
	if err != nil {
		return err
	}
	version, err := module.EscapeVersion(r.version)
	if err != nil {
		return err
	}
	dir = filepath.Join(dir, filepath.FromSlash(path), "@v")
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	info, err := json.Marshal(struct {
		Version string
		Time    time.Time
	}{r.version, at})
	if err != nil {
		return err
	}
	mod, err := os.ReadFile(filepath.Join(repo, "go.mod"))
	if err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(dir, version+".zip"))
	if err != nil {
		return err
	}
	// Without a proxy, the go command uses the same function to make the module from a commit.
	if err := zip.CreateFromVCS(file, module.Version{Path: r.module, Version: r.version}, repo, "HEAD", ""); err != nil {
		file.Close()
		return err
	}
	if err := file.Close(); err != nil {
		return err
	}
	for name, text := range map[string][]byte{version + ".info": info, version + ".mod": mod} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o666); err != nil {
			return err
		}
	}
	list := filepath.Join(dir, "list")
	old, _ := os.ReadFile(list) // none before the first release
	versions := append(strings.Fields(string(old)), r.version)
	semver.Sort(versions)
	return os.WriteFile(list, []byte(strings.Join(slices.Compact(versions), "\n")+"\n"), 0o666)
}
