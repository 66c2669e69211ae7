package spec

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"

	"trial/internal/service/gobuild"
	"trial/internal/service/gocode"
	"trial/internal/xslices"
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

// buildGo builds the program of a service whose command names a Go package. The plain build comes first, so that an error of the
// compiler is about the user's own text.
func (s *Spec) buildGo(v *Service) error {
	p, args, err := gobuild.OfCommand(v.Dir, v.Command)
	if p == nil {
		return err
	}
	p.Names, p.Env = withVariables(p.Names, []string{"PWD=" + v.Dir}), xslices.Filter(v.Env, gobuild.IsVariable)
	defer time.AfterFunc(quietBuild, func() { fmt.Fprintln(os.Stderr, "go builds", v.ReleaseName()) }).Stop()
	*p = p.InOwnModule(context.Background(), v.Dir)
	plain, err := p.Build(context.Background())
	if err != nil {
		return err
	}
	watched := plain
	if code := v.Watch(); code != nil && runtime.GOOS == "linux" {
		watched, err = gocode.Build(context.Background(), *p, plain, code)
	}
	if err != nil {
		watched = plain
		s.Notes = append(s.Notes, fmt.Sprintf("the code of %s is not instrumented: %.300s", v.ReleaseName(), strings.Join(strings.Fields(err.Error()), " ")))
	}
	v.built = &builtCommands{append([]string{plain}, args...), append([]string{watched}, args...), *p}
	return nil
}
