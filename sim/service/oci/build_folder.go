package oci

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"
)

// folder is a context of a build on this computer. All names are relative to its path.
type folder struct {
	path       string
	ignored    *patternmatcher.PatternMatcher
	hidden     []string
	dockerfile string // the builder needs it even if it is ignored
}

// newFolder takes the text of .dockerignore. The builder reports its mistakes.
func newFolder(path string, list []byte) *folder {
	patterns, _ := ignorefile.ReadAll(bytes.NewReader(list))
	ignored, err := patternmatcher.New(patterns)
	if err != nil {
		ignored, _ = patternmatcher.New(nil)
	}
	return &folder{path: path, ignored: ignored}
}

func (f *folder) ignores(name string) bool {
	needed := name == "." || name == dockerIgnore || name == f.dockerfile || within(name, f.dockerfile) != ""
	matches, _ := f.ignored.MatchesOrParentMatches(name)
	return matches && !needed
}

// ignoresAll reports whether a name is ignored, and no exception can match below it.
func (f *folder) ignoresAll(name string) bool {
	below := name + string(filepath.Separator)
	return f.ignores(name) && !slices.ContainsFunc(f.ignored.Patterns(), func(p *patternmatcher.Pattern) bool {
		literal := p.String()[:strings.IndexAny(p.String()+"*", `*?[\`)]
		return p.Exclusion() && (strings.HasPrefix(literal, below) || strings.HasPrefix(below, literal))
	})
}

// hasOnly reports whether a directory has nothing but some names and their parents.
func (f *folder) hasOnly(dir string, names []string) bool {
	entries, _ := os.ReadDir(filepath.Join(f.path, dir))
	for _, e := range entries {
		entry := filepath.Join(dir, e.Name())
		isParent := slices.ContainsFunc(names, func(name string) bool { return within(entry, name) != "" })
		if !slices.Contains(names, entry) && !(isParent && f.hasOnly(entry, names)) {
			return false
		}
	}
	return true
}

// copy keeps modes, times and links, so that the cache of the builder takes the copy for the original.
func (f *folder) copy(name, to string) error {
	if slices.Contains(f.hidden, name) || f.ignoresAll(name) {
		return nil
	}
	from := filepath.Join(f.path, name)
	info, err := os.Lstat(from)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		err = f.copyEntries(name, to)
	case f.ignores(name):
		return nil
	case info.Mode().IsRegular():
		err = copyFile(from, to)
	case info.Mode()&fs.ModeSymlink != 0:
		target, err := os.Readlink(from)
		return errors.Join(err, os.Symlink(target, to))
	default: // machines get no sockets, pipes and devices
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(os.Chtimes(to, info.ModTime(), info.ModTime()), os.Chmod(to, info.Mode()))
}

func (f *folder) copyEntries(dir, to string) error {
	entries, err := os.ReadDir(filepath.Join(f.path, dir))
	if err != nil && !f.ignores(dir) {
		return err
	}
	err = os.Mkdir(to, 0o700)
	for i := 0; err == nil && i < len(entries); i++ {
		err = f.copy(filepath.Join(dir, entries[i].Name()), filepath.Join(to, entries[i].Name()))
	}
	return err
}

func copyFile(from, to string) error {
	file, err := os.Open(from)
	if err != nil {
		return err
	}
	defer file.Close()
	return writeFile(to, file)
}
