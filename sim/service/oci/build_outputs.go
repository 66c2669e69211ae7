package oci

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// With COPY . . the files of a failure would give its replay another image. This file keeps them out of builds, and changes no file
// of the user.

const buildKitVariable, dockerIgnore = "DOCKER_BUILDKIT", ".dockerignore"

// mayUseLegacyBuilder is false if docker build is known to run Buildx.
func (e engine) mayUseLegacyBuilder(ctx context.Context) bool {
	const firstWithBuildx = 23
	if e.name != "docker" {
		return false
	} else if on, err := strconv.ParseBool(os.Getenv(buildKitVariable)); err == nil && !on {
		return true
	}
	version, _ := e.ask(ctx, "version", "--format", "{{.Client.Version}}")
	major, _ := strconv.Atoi(strings.Split(version, ".")[0])
	_, hasBuildx := e.ask(ctx, "buildx", "version")
	return major < firstWithBuildx || !hasBuildx
}

// hideOutputs gives the builder a longer list of ignored files. The legacy builder and additional contexts take no such list, so
// they get a copy of the folder.
func (x *builder) hideOutputs(s *step) (err error) {
	for key, dir := range s.More.AdditionalContexts {
		if !IsFolder(dir) {
			continue
		}
		var list []byte
		if x.name == "docker" {
			list = firstFile(filepath.Join(dir, dockerIgnore))
		}
		if f := x.folderOf(dir, list); f.hidden != nil {
			s.More.AdditionalContexts[key], err = x.copyOf(f)
		}
		if err != nil {
			return err
		}
	}
	if !IsFolder(s.Context) {
		return nil
	}
	if s.Dockerfile != "" && !filepath.IsAbs(s.Dockerfile) {
		s.Dockerfile = filepath.Join(s.Context, s.Dockerfile)
	}
	dockerfile := cmp.Or(s.Dockerfile, filepath.Join(s.Context, "Dockerfile"))
	if x.legacy {
		return x.hideByCopy(s, dockerfile)
	}
	return x.hideByList(s, dockerfile)
}

// patternSyntax matches the characters that have a meaning in a list of ignored files. Windows has no escape for them.
var patternSyntax = regexp.MustCompile(`[][*\\]|^[!#]`)

func (x *builder) hideByList(s *step, dockerfile string) error {
	lists := []string{dockerfile + dockerIgnore, filepath.Join(s.Context, dockerIgnore)}
	if x.name != "docker" {
		lists = []string{dockerfile + ".containerignore", lists[0], filepath.Join(s.Context, ".containerignore"), lists[1]}
	}
	list := firstFile(lists...)
	hidden := x.folderOf(s.Context, list).hidden
	if hidden == nil && (s.Inline == "" || x.name == "docker") {
		return nil
	}
	work, err := x.workDir()
	if err != nil {
		return err
	}
	own, text := filepath.Join(work, "Dockerfile"), []byte(s.Inline)
	if x.name != "docker" {
		s.ignoreFile = own + dockerIgnore
	} else if s.Inline == "" { // Docker has no such flag, but reads the list beside the Dockerfile
		text = firstFile(dockerfile, filepath.Join(filepath.Dir(dockerfile), strings.ToLower(filepath.Base(dockerfile))))
	}
	if len(text) > 0 {
		s.Dockerfile, s.Inline = own, ""
	}
	for _, name := range hidden {
		list = fmt.Appendf(list, "\n%s", patternSyntax.ReplaceAllString(filepath.ToSlash(name), "?"))
	}
	return errors.Join(os.WriteFile(own, text, 0o600), os.WriteFile(own+dockerIgnore, list, 0o600))
}

// hideByCopy also puts a Dockerfile from outside into the copy. Docker would add it with a random name, and append that name to
// .dockerignore, so that COPY . . gives a new image each time.
func (x *builder) hideByCopy(s *step, dockerfile string) (err error) {
	list, ownList := firstFile(filepath.Join(s.Context, dockerIgnore)), firstFile(dockerfile+dockerIgnore)
	certain := list
	if ownList != nil { // only BuildKit prefers it
		certain = nil
	}
	f := x.folderOf(s.Context, certain)
	if s.Inline == "" {
		f.dockerfile = within(f.path, realPath(dockerfile))
	}
	if f.hidden == nil && f.dockerfile != "" {
		return nil
	}
	s.Context, err = x.copyOf(f)
	if err != nil {
		return err
	} else if f.dockerfile != "" {
		s.Dockerfile = filepath.Join(s.Context, f.dockerfile)
		return nil
	}
	const own = ".trial.Dockerfile"
	files := map[string][]byte{own: []byte(s.Inline), dockerIgnore: fmt.Appendf(list, "\n%s*\n", own)}
	if s.Inline == "" {
		files[own], err = os.ReadFile(dockerfile)
	}
	if list == nil {
		files[dockerIgnore] = append(files[dockerIgnore], dockerIgnore...)
	}
	if ownList != nil {
		files[own+dockerIgnore] = fmt.Appendf(ownList, "\n%s*\n", own)
	}
	for name, text := range files {
		name = filepath.Join(s.Context, name)
		err = errors.Join(err, os.RemoveAll(name), os.WriteFile(name, text, 0o644)) // it may be a link to a file of the user
	}
	s.Dockerfile, s.Inline = filepath.Join(s.Context, own), ""
	return err
}

// folderOf finds the outputs that a context has, and that its list of ignored files lacks.
func (x *builder) folderOf(dir string, list []byte) *folder {
	f := newFolder(realPath(dir), list)
	var names []string
	for _, output := range x.outputs {
		names = append(names, within(f.path, filepath.Join(realPath(filepath.Dir(output)), filepath.Base(output))))
	}
	for _, name := range names {
		if name == "" {
			continue
		}
		for filepath.Dir(name) != "." && f.hasOnly(filepath.Dir(name), names) { // Trial may have made the parent, too
			name = filepath.Dir(name)
		}
		if _, err := os.Lstat(filepath.Join(f.path, name)); err == nil && !f.ignoresAll(name) && !slices.Contains(f.hidden, name) {
			f.hidden = append(f.hidden, name)
		}
	}
	x.hidden = append(x.hidden, f.hidden...)
	return f
}

func (x *builder) copyOf(f *folder) (string, error) {
	work, err := x.workDir()
	if err != nil {
		return "", err
	}
	to := filepath.Join(work, "context")
	f.hidden = append(f.hidden, within(f.path, realPath(work)))
	err = f.copy(".", to)
	if err != nil {
		return "", fmt.Errorf("the context cannot be copied without Trial's output: %w; add that path to %s", err, filepath.Join(f.path, dockerIgnore))
	}
	return to, nil
}

// workDir makes a temporary folder that the engine can read. Docker's snap cannot read /tmp or the hidden folders of a home.
func (x *builder) workDir() (dir string, err error) {
	if program, _ := exec.LookPath(x.name); strings.Contains(program, "/snap/bin/") {
		home, _ := os.UserHomeDir()
		dir, err = os.MkdirTemp(home, "trial-build-")
	} else {
		dir, err = x.store.workDir()
	}
	x.folders = append(x.folders, dir)
	return dir, err
}

func (x *builder) removeFolders() {
	for _, dir := range x.folders {
		_ = filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
			if err == nil && e.IsDir() { // a copy may be read-only
				_ = os.Chmod(name, 0o700)
			}
			return nil
		})
		_ = os.RemoveAll(dir)
	}
}

// within returns the relative path of a file below a folder, or "".
func within(dir, name string) string {
	path, err := filepath.Rel(dir, name)
	if err != nil || !filepath.IsLocal(path) || path == "." {
		return ""
	}
	return path
}

func realPath(name string) string {
	resolved, _ := filepath.EvalSymlinks(name)
	return cmp.Or(resolved, name)
}

// firstFile returns the content of the first file that can be read, or nil.
func firstFile(names ...string) []byte {
	for _, name := range names {
		content, err := os.ReadFile(name)
		if err == nil {
			return content
		}
	}
	return nil
}
