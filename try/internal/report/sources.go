package report

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"trial/sim/service/spec"
)

// Sources finds the files of the project that the programs have run.
type Sources struct {
	// Root is the root of the repository, or else the directory of the trial.
	Root   string
	spec   *spec.Spec
	dir    string                         // of the trial, without links
	names  map[string]map[string][]string // the files below a folder, by their base names
	blamed map[string][]Place             // see placesOf
}

// NewSources returns the sources of a spec.
func NewSources(s *spec.Spec) *Sources {
	dir, _ := filepath.Abs(s.Dir)
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	return &Sources{Root: s.Root(), spec: s, dir: dir, blamed: map[string][]Place{}, names: map[string]map[string][]string{}}
}

// Find returns the file for a path of a service's machine, or "". The result is relative to Root if the file is below it.
func (x *Sources) Find(service, name string) string {
	v := x.spec.Service(service)
	if v == nil {
		return ""
	}
	return x.relative(x.find(v, name))
}

func (x *Sources) relative(file string) string {
	if rel, err := filepath.Rel(x.Root, file); err == nil && filepath.IsLocal(rel) {
		return filepath.ToSlash(rel)
	}
	return file
}

func (x *Sources) find(v *spec.Service, name string) string {
	folders := []string{v.Dir, x.Root}
	if c := v.Container; c != nil {
		for _, m := range slices.Backward(c.Root.Mounts) {
			if name == m.Target || strings.HasPrefix(name, m.Target+"/") {
				return m.Source + name[len(m.Target):]
			}
		}
		if c.Build != nil {
			folders[0] = c.Build.Context
		}
	} else if _, err := os.Stat(name); err == nil && path.IsAbs(name) && !strings.Contains(name, "/site-packages/") {
		return name
	}
	for _, folder := range folders {
		if file := closest(name, x.below(folder)[path.Base(name)]); file != "" {
			return file
		}
	}
	if v.Container == nil && path.IsAbs(name) {
		return name
	}
	return ""
}

// closest returns the file whose path has the longest end in common with a name. Among such files the least deep one is meant,
// as /app/main.py is the main.py of the project, and not that of its tests. It is "" if two fit equally well.
func closest(name string, files []string) (best string) {
	wanted, top := strings.Split(name, "/"), []int{0, 0}
	for _, file := range files {
		parts, n := strings.Split(filepath.ToSlash(file), "/"), 0
		for n < min(len(parts), len(wanted)) && parts[len(parts)-1-n] == wanted[len(wanted)-1-n] {
			n++
		}
		score := []int{n, -len(parts)}
		if order := slices.Compare(score, top); order > 0 {
			best, top = file, score
		} else if order == 0 {
			best = ""
		}
	}
	return best
}

// mostSources limits the search in a large folder, such as a home directory.
const mostSources = 200_000

// copiesOfSources are folders with libraries or with the results of builds.
var copiesOfSources = []string{"node_modules", "site-packages", "__pycache__", "target", "build"}

func (x *Sources) below(folder string) map[string][]string {
	if x.names[folder] != nil {
		return x.names[folder]
	}
	names, count := map[string][]string{}, 0
	_ = filepath.WalkDir(folder, func(file string, e fs.DirEntry, err error) error { // what cannot be read is left out
		count++
		switch {
		case count > mostSources:
			return fs.SkipAll
		case err != nil || file == folder:
		case !e.IsDir():
			names[e.Name()] = append(names[e.Name()], file)
		case strings.HasPrefix(e.Name(), ".") || slices.Contains(copiesOfSources, e.Name()):
			return fs.SkipDir
		}
		return nil
	})
	x.names[folder] = names
	return names
}
