package supervisor

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// These functions look at the host's files to prepare FixedPaths and a recorded command, before any machine runs.

// AddFolder gives a further folder of the host a fixed path, which ends with name.
func (p *FixedPaths) AddFolder(dir, name string) {
	real, err := filepath.EvalSymlinks(dir)
	if err != nil || slices.ContainsFunc(p.moved, func(m Mount) bool { return m.Source == real }) {
		return
	}
	p.moved = append(p.moved, Mount{real, path.Join(fixedRoot, name)})
	slices.SortStableFunc(p.moved, func(a, b Mount) int { return cmp.Compare(len(b.Source), len(a.Source)) })
	p.AddSpelling(dir)
}

// AddHome gives the variable HOME a fixed value, if it names a directory outside the project.
func (p *FixedPaths) AddHome(dir string) {
	real, err := filepath.EvalSymlinks(dir)
	if info, _ := os.Stat(real); err == nil && path.IsAbs(dir) && info != nil && info.IsDir() && p.Fixed(real) == real {
		p.home, p.mirrors = dir, append(p.mirrors, Mount{path.Clean(dir), fixedHome})
	}
}

// AddSpelling registers an alias: a path that reaches a folder through symbolic links. It is rewritten to the fixed path, too.
func (p *FixedPaths) AddSpelling(dir string) {
	if real, err := filepath.EvalSymlinks(dir); err == nil && real != dir && p.Fixed(real) != real {
		p.links = append(p.links, Mount{dir, p.Fixed(real)})
	}
}

// MovePaths replaces the paths into one checkout, in a word of a command line, by those into another.
func MovePaths(text, from, to string) string {
	return replaceWhere(text, from, to, func(before, after string) bool {
		_, err := os.Stat(to + after)
		mayBeURL := path.Dir(from) == "/" && err != nil // as in --request 'POST /app/orders'
		return !mayBeURL && (precedesPath(before) || strings.HasSuffix(before, "file://")) && (after == "" || strings.Contains("/:,;)\"' \n", after[:1]))
	})
}
