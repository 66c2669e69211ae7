package project

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
)

// Build returns the keys that the engine gets for the build of a service, which need not be active. Summary names the others: a trial
// publishes no cache, reads no attestation, and runs only the platform of this computer.
func (p *Project) Build(service string) types.BuildConfig {
	s := p.model.AllServices()[service]
	b := *s.Build
	b.CacheTo, b.Provenance, b.SBOM, b.Platforms, b.Isolation, b.Extensions = nil, "", "", nil, "", nil
	b.Secrets = slices.DeleteFunc(slices.Clone(b.Secrets), p.isExternal)
	for i, use := range b.Secrets { // a build ignores the owner and the mode, and versions of Compose differ in the type of the mode
		b.Secrets[i] = types.ServiceSecretConfig{Source: use.Source, Target: use.Target}
	}
	// Another service may run the image by the name that Compose gives it. Without the tag it would get an older build.
	tag := p.composeName() + "-" + service
	isNamed := slices.ContainsFunc(p.Services, func(other *Service) bool { return strings.TrimSuffix(other.Image, ":latest") == tag })
	if s.Image == "" && isNamed {
		b.Tags = append(slices.Clone(b.Tags), tag)
	}
	return b
}

// composeName returns the name that Compose gives the project.
func (p *Project) composeName() string {
	if p.model.Name != defaultName {
		return p.model.Name
	}
	return loader.NormalizeProjectName(filepath.Base(p.model.WorkingDir))
}

func (p *Project) isExternal(use types.ServiceSecretConfig) bool {
	secret := p.model.Secrets[use.Source]
	return secret.File == "" && secret.Environment == ""
}

// unreadOfBuild returns the keys that Build leaves out.
func (p *Project) unreadOfBuild(s *Service) []string {
	if s.Build == nil {
		return nil
	}
	written, passed := *s.Build, p.Build(s.Name)
	written.SSH, passed.SSH = nil, nil // compose-go writes no valid JSON for a key with a path
	if slices.Contains(written.Platforms, "linux/"+runtime.GOARCH) {
		written.Platforms = nil
	}
	if len(passed.Secrets) < len(written.Secrets) {
		passed.Secrets = nil
	}
	passedKeys := keysOf("build.", passed)
	return slices.DeleteFunc(keysOf("build.", written), func(key string) bool { return slices.Contains(passedKeys, key) })
}

// Builds reports whether a service has a build.
func (p *Project) Builds(service string) bool { return p.model.AllServices()[service].Build != nil }
