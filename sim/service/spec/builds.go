package spec

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"trial/internal/data/xslices"
	"trial/internal/text/secret"
	"trial/sim/kafkadist"
	"trial/sim/service/oci"
	"trial/sim/service/project"
)

// composedBuild returns the build of a service of a project. known has the builds so far, and nil for those in progress.
func composedBuild(p *project.Project, service string, known map[string]*oci.Build) (_ *oci.Build, err error) {
	if b, begun := known[service]; b != nil {
		return b, nil
	} else if begun {
		return nil, fmt.Errorf("the build of %s depends on its own image; remove a service from additional_contexts", service)
	}
	known[service] = nil
	c := p.Build(service)
	b := &oci.Build{Context: c.Context, Dockerfile: c.Dockerfile, Inline: c.DockerfileInline, Target: c.Target, Args: assignments(c.Args.ToMapping())}
	c.Context, c.Dockerfile, c.DockerfileInline, c.Target, c.Args = "", "", "", "", nil
	if !reflect.ValueOf(c).IsZero() {
		b.More = &oci.MoreKeys{BuildConfig: c, Sources: types.Secrets{}, Services: map[string]*oci.Build{}}
	}
	for _, secret := range c.Secrets {
		b.More.Sources[secret.Source] = p.Secrets()[secret.Source]
	}
	for _, context := range c.AdditionalContexts {
		base, isService := strings.CutPrefix(context, types.ServicePrefix)
		if !isService {
			continue
		} else if !p.Builds(base) {
			return nil, fmt.Errorf("the additional context %s of %s must name a service with a build", context, service)
		}
		b.More.Services[base], err = composedBuild(p, base, known)
		if err != nil {
			return nil, err
		}
	}
	known[service] = b
	return b, nil
}

// inBuildOrder puts each service after those that it depends on, because its Dockerfile may begin with their images.
func inBuildOrder(services []*Service) (sorted []*Service) {
	seen := map[*Service]bool{}
	var add func(v *Service)
	add = func(v *Service) {
		if seen[v] {
			return
		}
		seen[v] = true
		for _, other := range services {
			if slices.ContainsFunc(v.DependsOn, func(d Dependency) bool { return d.Name == other.Name }) {
				add(other)
			}
		}
		sorted = append(sorted, v)
	}
	for _, v := range services {
		add(v)
	}
	return sorted
}

func (s *Spec) build(store *oci.Store, v *Service) (*oci.Image, error) {
	b := *v.Container.Build
	if oci.IsFolder(b.Context) {
		b.Context = s.path(b.Context)
	}
	cache, _ := kafkadist.CacheDir() // the store is in it
	outputs := xslices.Map(append([]string{DefaultArtifacts, s.path(DefaultArtifacts), cache}, s.outputs...), func(name string) string {
		name, _ = filepath.Abs(name)
		return name
	})
	im, err := store.Build(context.Background(), b, v.ReleaseName(), v.Container.Image, outputs)
	if err != nil { // it quotes the output of the build
		return nil, errors.New(secret.Find(secret.Sources{Declared: s.declaredSecrets()}).Text(err.Error()))
	}
	return im, nil
}

// HideFromBuilds names files and folders that Trial writes. With them COPY . . would give the replay of a failure another image.
func (s *Spec) HideFromBuilds(outputs ...string) {
	dir, _ := os.Getwd()
	for _, name := range outputs {
		if relative, err := filepath.Rel(dir, name); err == nil {
			name = relative
		}
		if name != "" && filepath.Clean(name) != "." {
			s.outputs = xslices.AppendNew(s.outputs, filepath.ToSlash(name))
		}
	}
}

// HiddenFromBuilds returns the paths of HideFromBuilds for a record, if the spec has a build.
func (s *Spec) HiddenFromBuilds() []string {
	if !slices.ContainsFunc(s.withImages(), func(v *Service) bool { return v.Container.Build != nil }) {
		return nil
	}
	return s.outputs
}
