package spec

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// A load command has the programs of this computer, or those of the image that its key service names. Trial's own image has
// few programs, so there a command without that key moves to an image of the project that has what it lacks.

// commandImage says where a load command runs.
type commandImage struct {
	// In is the service whose image has the programs of the command, or nil.
	In *Service `json:"-"`
	// tried are the services to whose images the command has moved, and lacked the programs that have caused that.
	tried  []*Service
	lacked []string
}

// linkLoads finds the services of the Compose file that do not run, but give their images to load commands.
func (s *Spec) linkLoads() (err error) {
	for _, l := range s.Loads {
		if !l.IsCommand() || s.Service(l.Service) != nil || s.Project == nil {
			continue
		}
		if c := s.Project.Declared(l.Service); c != nil && err == nil {
			l.In, err = composedService(l.Place, s.Project, c)
		}
	}
	return err
}

// loadImages returns the services that linkLoads has found.
func (s *Spec) loadImages() (list []*Service) {
	for _, l := range s.Loads {
		if l.In != nil && !slices.Contains(s.Services, l.In) {
			list = append(list, l.In)
		}
	}
	return list
}

// placeCommand chooses where a command runs first. It returns an error if the command cannot start there.
func (s *Spec) placeCommand(l *Load) error {
	if v := s.Service(l.Service); v != nil && v.Container != nil {
		l.In = v
	} else if v == nil && l.In == nil && l.Service != "" {
		return s.needService(l.Place, l.Service)
	}
	name := l.firstProgram()
	if l.has(l.In, name) {
		return nil
	}
	info, err := os.Stat(filepath.Join(l.Dir, name))
	isOwnFile := err == nil && !info.IsDir() || strings.Contains(name, "/") && !filepath.IsAbs(name)
	if _, err := l.lookPath(name); err != nil && isOwnFile {
		return l.Errorf("%v", err)
	}
	moved := s.MoveCommand(l, []string{name})
	if moved {
		return nil
	}
	return s.LackError(l, []string{name}, nil)
}

// firstProgram returns the program of a command, or the interpreter if that is an executable script of the user.
func (l *Load) firstProgram() string {
	name := l.Command[0]
	file, err := l.lookPath(name)
	if err != nil || !strings.Contains(name, "/") || os.PathSeparator != '/' {
		return name
	}
	f, err := os.Open(file)
	if err != nil {
		return name
	}
	defer f.Close()
	const longestLine = 256
	head, _ := io.ReadAll(io.LimitReader(f, longestLine))
	line, _, _ := strings.Cut(string(head), "\n")
	if rest, isScript := strings.CutPrefix(line, "#!"); isScript {
		return cmp.Or(append(strings.Fields(rest), name)...)
	}
	return name
}

func (l *Load) lookPath(name string) (string, error) {
	return supervisor.LookPath(supervisor.Command{Args: []string{name}, Env: append(linux.Inherited(), l.Env...), Dir: l.Dir})
}

// has reports whether the command would find a program in the image of a service, or for nil on this computer.
func (l *Load) has(in *Service, name string) bool {
	switch {
	case in == nil:
	case !strings.Contains(name, "/"):
		return (&Service{Container: in.Container, Env: l.Env}).imageHas(name)
	case path.IsAbs(name) && !strings.HasPrefix(name, l.folder()+"/"):
		return in.Container.image.HasProgram(name, "/")
	}
	_, err := l.lookPath(name)
	return err == nil
}

// folder returns the files of the user that a command has in an image.
func (l *Load) folder() string { return cmp.Or(RepositoryOf(l.Dir), l.Dir) }

// betterImage returns a service whose image has one of the programs that a command lacks, or nil. It prefers the image with
// most of all that the command has lacked, and then one of the user's own services.
func (s *Spec) betterImage(l *Load, programs []string) (best *Service) {
	count := func(v *Service, names []string) int {
		return xslices.Count(names, func(name string) bool { return l.has(v, name) })
	}
	first, all := l.firstProgram(), slices.Concat(l.lacked, programs)
	for _, v := range s.Services {
		if v.Container == nil || !l.has(v, first) || count(v, programs) == 0 {
			continue
		}
		wasTried := slices.ContainsFunc(l.tried, func(o *Service) bool { return o.Container.image.ID == v.Container.image.ID })
		isBetter := best == nil || count(v, all) > count(best, all) || count(v, all) == count(best, all) && best.isServer() && !v.isServer()
		if isBetter && !wasTried {
			best = v
		}
	}
	return best
}

// MoveCommand moves a load command to an image that has one of its missing programs, and reports whether it did.
// It does so only in Trial's container, and only if the user has named no service.
func (s *Spec) MoveCommand(l *Load, programs []string) bool {
	if l.Service != "" || !Relaunched() {
		return false
	}
	v := s.betterImage(l, programs)
	if v == nil {
		return false
	}
	l.In, l.tried, l.lacked = v, append(l.tried, v), xslices.Union(l.lacked, programs)
	return true
}

// Moved returns a sentence about the image that Trial has chosen for a command, or "".
func (l *Load) Moved() string {
	if len(l.tried) == 0 {
		return ""
	}
	return fmt.Sprintf("the load command runs in the image of %s, because it needs %s", l.In.Name, phrase.List(l.lacked, "and"))
}

// Lacks returns a sentence about the programs that a command has not found. In real time their names are not known.
func (l *Load) Lacks(programs []string) string {
	place := "on this computer"
	if l.In != nil {
		place = "in the image of " + l.In.Name
	} else if Relaunched() {
		place = "in Trial's image"
	}
	if len(programs) == 0 {
		return fmt.Sprintf("the load command exited with status %d, so a program is missing %s", supervisor.NotFound, place)
	}
	return fmt.Sprintf("the load command cannot find %s %s", phrase.List(programs, "or"), place)
}

// LackError returns the error for a command that lacks programs, with the remedy and the last lines of its output.
func (s *Spec) LackError(l *Load, programs, output []string) error {
	remedy := "Install it, or run"
	if l.In == nil && Relaunched() {
		remedy = "Add it to a service's image, or run"
	}
	example := "NAME}. That Compose service may be in an inactive profile"
	if v := s.betterImage(l, programs); v != nil {
		example = v.Name + "}"
	}
	text := fmt.Sprintf("%s. %s the command in a service image that includes it; in trial.yaml write load: {command: ..., service: %s", l.Lacks(programs), remedy, example)
	return l.Errorf("%s", s.Hide(strings.Join(append([]string{text}, output...), "\n  ")))
}

// Root returns the files of a command's machines, or nil for those of this computer. The command runs as root, because the
// user of the image may have no right to the path of the folder.
func (l *Load) Root() *supervisor.Root {
	if l.In == nil {
		return nil
	}
	return &supervisor.Root{Files: l.In.Container.image.Files, Init: true, Mounts: []supervisor.Mount{{Source: l.folder(), Target: l.folder()}}}
}

// ImageVariables returns the variables that a command has because it runs in an image. One that has moved keeps those of the user.
func (l *Load) ImageVariables() []string {
	switch {
	case l.In == nil:
		return nil
	case len(l.tried) == 0:
		return l.In.ImageVariables()
	}
	ofUser := slices.DeleteFunc(linux.Inherited(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return slices.Contains(linux.MachineVariables(false), name) || name == EndpointVariable || slices.Contains(RegistryVariables, name)
	})
	return append(ofUser, l.In.ImageVariables()...)
}

// inherits reports whether the load is a command that gets the variables of this process.
func (l *Load) inherits() bool { return l.IsCommand() && (l.In == nil || len(l.tried) > 0) }
