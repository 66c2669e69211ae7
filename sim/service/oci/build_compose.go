package oci

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// withoutServiceContexts matches the versions of Compose before 2.33.
var withoutServiceContexts = regexp.MustCompile(`version v?2\.([12]?\d|3[0-2])\.`)

func (e engine) hasComposeFor(ctx context.Context, m *MoreKeys) bool {
	if e.name != "docker" {
		return false
	}
	version, has := e.ask(ctx, "compose", "version")
	return has && (len(m.Services) == 0 || !withoutServiceContexts.MatchString(version))
}

// withCompose gives Compose a project that has only the steps. The user's files would not do: they have neither the tags nor the
// contexts without Trial's output, and Compose would expand the variables of x-trial.
func (x *builder) withCompose(ctx context.Context, steps []step) error {
	type build struct {
		types.BuildConfig
		SSH []string `json:"ssh,omitempty"` // compose-go writes no valid JSON for a key with a path
	}
	services, secrets, names := map[string]any{}, map[string]any{}, map[string]string{}
	var env []string
	var last string
	version, _ := x.ask(ctx, "compose", "version")
	for i, s := range steps {
		last = fmt.Sprint("image-", i+1)
		names[s.tag] = last
		s.linkServices(func(tag string) string { return types.ServicePrefix + names[tag] })
		b := build{s.More.BuildConfig, s.More.sshKeys()}
		b.Context, b.Dockerfile, b.DockerfileInline = s.Context, s.Dockerfile, s.Inline
		b.Target, b.Args = s.Target, types.NewMappingWithEquals(s.Args)
		if dir := filepath.Dir(s.Dockerfile); slices.Contains(x.folders, dir) && !withoutServiceContexts.MatchString(version) {
			// These versions may build with Bake, and allow it to read only the contexts.
			b.AdditionalContexts = types.Mapping{"trial-dockerfile": realPath(dir)}.Merge(b.AdditionalContexts)
		}
		services[last] = map[string]any{"image": s.tag, "build": b}
		for name, source := range s.More.Sources {
			if source.File != "" {
				secrets[name] = map[string]string{"file": source.File}
			} else {
				secrets[name] = map[string]string{"environment": secretVariable(name)}
			}
		}
		env = append(env, s.More.secretValues()...)
	}
	project, err := json.Marshal(map[string]any{"services": services, "secrets": secrets})
	if err != nil {
		return err
	}
	literal := strings.ReplaceAll(string(project), "$", "$$")
	return x.run(ctx, call{stdin: literal, env: env}, "compose", "--project-name=trial-build", "--file=-", "build", last)
}
