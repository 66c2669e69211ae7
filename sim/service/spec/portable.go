package spec

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// This file gives programs the same surroundings on another computer, so that a replay is the same run there.

// Root returns the root of the repository, or else the directory of the trial. The path has no links.
func (s *Spec) Root() string { return RootOf(s.Dir) }

// RootOf is Spec.Root for a trial in a directory.
func RootOf(dir string) string {
	dir, _ = filepath.Abs(dir)
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	return cmp.Or(RepositoryOf(dir), dir)
}

// FixedPaths returns the paths at which programs see the project, the home directory, and the Go programs that Trial has built. It
// returns nil after UseRealPaths, and if the project is inside a volume, because it would leave that volume.
func (s *Spec) FixedPaths() *supervisor.FixedPaths {
	root := s.Root()
	paths := supervisor.NewFixedPaths(root)
	isInVolume := func(dir string) bool {
		return slices.ContainsFunc(s.releases(), func(v *Service) bool { return v.hasVolumeAround(dir) })
	}
	if paths == nil || s.RealPaths || isInVolume(root) {
		return nil
	}
	if home := os.Getenv("HOME"); !isInVolume(home + "/") {
		paths.AddHome(home)
	}
	dir, _ := filepath.Abs(s.Dir)
	paths.AddSpelling(dir)
	for _, v := range s.releases() {
		if v.built != nil {
			paths.AddFolder(filepath.Dir(v.built.plain[0]), "go/"+v.ReleaseName())
		}
	}
	return paths
}

func (v *Service) hasVolumeAround(dir string) bool {
	return v.Container == nil && slices.ContainsFunc(v.Volumes, func(volume string) bool {
		if !filepath.IsAbs(volume) {
			volume = filepath.Join(v.Dir, volume)
		}
		return strings.HasPrefix(dir, filepath.Clean(volume)+"/")
	})
}

var localeVariable = regexp.MustCompile(`^(LANG|LANGUAGE|LC_[A-Z]+)=`)

// Locale returns the inherited variables that choose the locale. The result is never nil.
func (s *Spec) Locale() map[string]string {
	if s.locale != nil {
		return maps.Clone(s.locale)
	}
	locale := map[string]string{}
	for _, v := range os.Environ() {
		if name, value, _ := strings.Cut(v, "="); localeVariable.MatchString(v) {
			locale[name] = value
		}
	}
	return locale
}

// UseLocale makes programs inherit another Locale than that of this process, unless it is nil.
func (s *Spec) UseLocale(locale map[string]string) { s.locale = locale }

// Inherited is linux.Inherited with the Locale.
func (s *Spec) Inherited() []string {
	env := slices.DeleteFunc(linux.Inherited(), localeVariable.MatchString)
	for name, value := range s.Locale() {
		if v := name + "=" + value; localeVariable.MatchString(v) {
			env = append(env, v)
		}
	}
	slices.Sort(env)
	return env
}
