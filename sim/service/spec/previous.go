package spec

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"trial/internal/data/xslices"
	"trial/sim/linux"
)

// HasPrevious reports whether a service has a previous release.
func (s *Spec) HasPrevious() bool {
	return slices.ContainsFunc(s.Services, func(v *Service) bool { return v.Previous != nil })
}

// releases returns the services, and then their previous releases.
func (s *Spec) releases() []*Service {
	all := slices.Clone(s.Services)
	for _, v := range s.Services {
		if v.Previous != nil {
			all = append(all, v.Previous)
		}
	}
	return all
}

// On returns the release of a service that a machine has.
func (v *Service) On(m *linux.Machine) *Service {
	if v.Previous != nil && m.OnPrevious() {
		return v.Previous
	}
	return v
}

const previousSuffix = ".previous"

// ReleaseName tells the two releases of a service apart. That of the new one is the name of the service.
func (v *Service) ReleaseName() string {
	if v.isPrevious {
		return v.Name + previousSuffix
	}
	return v.Name
}

// newPrevious gives a service that is not complete yet a previous release, which is equal to it so far.
func (v *Service) newPrevious(at Place) *Service {
	p := *v
	p.Place, p.Previous, p.isPrevious = at, nil, true
	p.Volumes, p.byHealth = slices.Clone(v.Volumes), slices.Clone(v.byHealth)
	if v.Container != nil {
		p.Container = new(*v.Container)
	}
	v.Previous = &p
	return &p
}

// previous reads the differences of the previous release of a service.
func (v value) previous(s *Service) {
	p := s.newPrevious(v.place())
	var entrypoint, command, environment, envFile, dir value
	keep := func(to *value) func(value) { return func(v value) { *to = v } }
	var image Container
	known := fields{
		"entrypoint": keep(&entrypoint), "command": keep(&command), "environment": keep(&environment), "env_file": keep(&envFile), "working_dir": keep(&dir),
		"image": func(v value) { image.Image = v.text() },
		"build": func(v value) { image.Build = v.build() },
	}
	for _, key := range containerKeys {
		known[key] = func(value) {} // see readContainerKeys
	}
	if len(v.Content) == 0 {
		v.failf("write what differs in the previous release, as in: previous: {image: shop:1.4}, or with command or environment")
	}
	v.fields("previous", known)
	p.ownEnv, p.ownImage = serviceEnvironment(environment, envFile), image.Image != "" || image.Build != nil
	if p.ownImage && p.Container == nil {
		p.Command, p.Dir, p.shellStays = nil, "", false
	}
	if p.ownImage {
		p.container().Image, p.Container.Build = image.Image, image.Build
	}
	if dir.given() {
		p.Dir = dir.text()
	}
	if p.Container != nil {
		p.readImageCommand(entrypoint, command)
	} else if command.given() || entrypoint.given() {
		p.Command, p.shellStays = nil, false
		p.readCommand(entrypoint, command)
	}
	p.templates = slices.Concat(p.templates, p.ownEnv)
	p.readContainerKeys(v.get)
}

// assignment matches NAME=VALUE at the beginning of a line.
var assignment = regexp.MustCompile(`^\s*([A-Za-z_]\w*)=(?:'([^']*)'|"([^"]*)"|(\S*))`)

// setPrevious applies --previous, which has variables, a command, or both.
func (v *Service) setPrevious(line string) (err error) {
	p := v.newPrevious("--previous")
	for m := assignment.FindStringSubmatch(line); m != nil; m = assignment.FindStringSubmatch(line) {
		p.ownEnv, line = append(p.ownEnv, m[1]+"="+m[2]+m[3]+m[4]), line[len(m[0]):]
	}
	if line = strings.TrimSpace(line); line != "" {
		p.Command, err = commandOf(line, true)
	}
	if err != nil {
		return p.Errorf("%v", err)
	} else if line == "" && p.ownEnv == nil {
		return p.Errorf("it is empty; write a command or variables, as in --previous 'java -jar old.jar' or --previous RELEASE=1")
	}
	return nil
}

// completePrevious gives a previous release what it shares with the new one, which is complete.
func (s *Spec) completePrevious(v *Service) error {
	p := v.Previous
	if p == nil {
		return nil
	}
	v.Volumes = xslices.Union(v.Volumes, p.Volumes) // an image may name more
	p.Name, p.Replicas, p.Port, p.Volumes = v.Name, v.Replicas, v.Port, v.Volumes
	p.Env = assignments(types.NewMapping(slices.Concat(v.Env, p.ownEnv)))
	err := s.completeService(p)
	if err != nil {
		return err
	}
	p.Job = v.Job
	below := func(volume string) bool { return filepath.IsLocal(volume) && filepath.Clean(volume) != "." }
	if n := xslices.Count(v.Volumes, filepath.IsAbs); p.Dir != v.Dir && n < len(v.Volumes) && xslices.Count(v.Volumes, below) < len(v.Volumes) {
		return p.Errorf("the releases of %s have different working directories, so its volumes must all be below these, or all be absolute", v.Name)
	}
	return nil
}
