package spec

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux/supervisor"
	"trial/sim/service/gobuild"
	"trial/sim/service/gocode"
)

// builtCommands stand for a command that names a Go package.
type builtCommands struct {
	plain, watched []string
	from           gobuild.Package
}

// CommandLine returns the command that a machine starts, with its placeholders.
func (v *Service) CommandLine(watched bool) []string {
	switch {
	case v.built == nil:
		return v.Command
	case watched:
		return v.built.watched
	}
	return v.built.plain
}

// IsGoPackage reports whether Trial has built the program.
func (v *Service) IsGoPackage() bool { return v.built != nil }

// IsGoExecutable reports whether the command is a Go program that the user has built from a local main package.
func (v *Service) IsGoExecutable() bool {
	if v.built != nil || v.Container != nil {
		return false
	}
	file, _ := v.programOf(v.Command)
	info, err := buildinfo.ReadFile(file)
	return err == nil && info.Path != "" && info.Main.Sum == "" && !strings.HasSuffix(info.Path, ".test")
}

// quietBuild is how long a build may take without a message.
const quietBuild = 3 * time.Second

// announceBuild prints a message if a build is not stopped within quietBuild.
func (v *Service) announceBuild(what string) (stop func() bool) {
	return time.AfterFunc(quietBuild, func() { fmt.Fprintln(os.Stderr, what, v.ReleaseName()) }).Stop
}

// buildGo builds the program of a service whose command names a Go package. The plain build comes first, so that an error of the
// compiler is about the user's own text.
func (s *Spec) buildGo(v *Service) error {
	p, args, err := gobuild.OfCommand(v.Dir, v.Command)
	if p == nil {
		return err
	}
	p.Names, p.Env = withVariables(p.Names, []string{"PWD=" + v.Dir}), xslices.Filter(v.Env, gobuild.IsVariable)
	defer v.announceBuild("go builds")()
	*p = p.InOwnModule(context.Background(), v.Dir)
	plain, err := p.Build(context.Background())
	if err != nil {
		return err
	}
	v.built = &builtCommands{plain: append([]string{plain}, args...), from: *p}
	return nil
}

// instrumentGo builds the watched programs, for machines that have the project at some fixed paths, or with nil at its real one.
func (s *Spec) instrumentGo(paths *supervisor.FixedPaths) {
	for _, v := range s.releases() {
		if v.built == nil {
			continue
		}
		v.built.watched = v.built.plain
		if v.Watch() == nil || runtime.GOOS != "linux" {
			continue
		}
		stop := v.announceBuild("Trial instruments")
		watched, err := gocode.Build(context.Background(), v.built.from, v.built.plain[0], v.Watch(), paths.Fixed)
		stop()
		if err == nil {
			v.built.watched = append([]string{watched}, v.built.plain[1:]...)
			continue
		}
		note := fmt.Sprintf("the code of %s is not instrumented: %.300s", v.ReleaseName(), strings.Join(strings.Fields(err.Error()), " "))
		if !slices.Contains(s.Notes, note) {
			s.Notes = append(s.Notes, note)
		}
	}
}

// UseRealPaths leaves the project and HOME where they are, and rebuilds the instrumented Go programs for that.
func (s *Spec) UseRealPaths() {
	if !s.RealPaths {
		s.RealPaths = true
		s.instrumentGo(nil)
	}
}
