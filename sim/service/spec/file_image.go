package spec

import (
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"trial/sim/service/oci"
)

// container returns the Container of a service, which the first key about it makes.
func (s *Service) container() *Container {
	if s.Container == nil {
		s.Container = &Container{}
	}
	return s.Container
}

// imageKeys returns the readers of the keys that need or name an image.
func (s *Service) imageKeys() fields {
	return fields{
		"image": func(v value) { s.container().Image = v.text() },
		"build": func(v value) { s.container().Build = v.build() },
		"user":  func(v value) { s.container().User = v.text() },
		"init":  func(v value) { s.container().Init = v.yes() },
	}
}

func (v value) build() *oci.Build {
	if v.Kind != yaml.MappingNode {
		return &oci.Build{Context: v.text()}
	}
	b := &oci.Build{}
	v.fields("build", fields{
		"context":           func(v value) { b.Context = v.text() },
		"dockerfile":        func(v value) { b.Dockerfile = v.text() },
		"dockerfile_inline": func(v value) { b.Inline = v.text() },
		"target":            func(v value) { b.Target = v.text() },
		"args":              func(v value) { b.Args = serviceEnvironment(v, value{}) },
	})
	return b
}

// readImageCommand keeps entrypoint and command apart, because each replaces its own part of the image.
func (s *Service) readImageCommand(entrypoint, command value) {
	read := func(v value, to *[]string) {
		if v.given() && !v.isNull() {
			part := &Service{Name: s.Name, Port: s.Port, Env: s.Env}
			part.readCommand(value{}, v)
			*to = append([]string{}, part.Command...)
		}
	}
	read(entrypoint, &s.Container.Entrypoint)
	read(command, &s.Command)
	if s.Dir != "" {
		s.Container.WorkingDir, s.Dir = s.Dir, ""
	}
}

// imageVolume adds an entry of volumes to a service with an image.
func (v value) imageVolume(s *Service) {
	c := v.mount()
	if c.Type == types.VolumeTypeBind {
		s.Container.Mounts = append(s.Container.Mounts, Mount{Source: expandHome(c.Source), Target: c.Target, ReadOnly: c.ReadOnly})
		return
	}
	s.Volumes = append(s.Volumes, c.Target)
	v.claim(c.Source, s)
}
