package oci

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// Build is the key build of Compose.
type Build struct {
	Context    string
	Dockerfile string // relative to Context
	Inline     string // the text of the Dockerfile
	Target     string
	Args       []string // NAME=value
	// More is nil if the build has no other keys.
	More *MoreKeys `json:"-"`
}

// MoreKeys are the keys of a build that only a Compose file has, with the parts of the project that they name.
type MoreKeys struct {
	types.BuildConfig
	// Sources has the secrets by their names. One from a variable has its value as Content.
	Sources types.Secrets
	// Services has the builds of the additional contexts service:NAME. They have no cycle.
	Services map[string]*Build
}

var remoteContext = regexp.MustCompile(`://|^(git@|github\.com/|` + types.ServicePrefix + `)`)

// IsFolder tells the path of a context from a URL, an image and a service.
func IsFolder(context string) bool { return !remoteContext.MatchString(context) }

// Build lets the first engine that works build an image. Without an engine it gets tag, which may be "". The build does not see the
// cache, nor the files and folders in outputs. All paths but that of the Dockerfile must be absolute.
func (s *Store) Build(ctx context.Context, b Build, title, tag string, outputs []string) (*Image, error) {
	i := slices.IndexFunc(s.engines, func(e engine) bool { return e.works(ctx) })
	if i < 0 && tag != "" {
		fmt.Fprintf(s.Progress, "no container engine can build %s, so Trial runs %s\n", title, tag)
		if s.Engine != noEngine {
			s.doubt("build of "+title, "%s was not built, and %s may contain different code", title, tag)
		}
		return s.Get(ctx, tag, "")
	} else if i < 0 {
		return nil, errors.New("build needs Docker, Podman or Buildah, and none works here; start or install one, or name a built image")
	}
	e := s.engines[i]
	// With the containerd store, Docker does not know an image by the id that the build reports. So each build has a tag.
	tag = cmp.Or(tag, b.ownTag())
	fmt.Fprintf(s.Progress, "building %s with %s\n", title, e.name)
	x := &builder{engine: e, store: s, outputs: append(slices.Clone(outputs), s.dir), legacy: e.mayUseLegacyBuilder(ctx)}
	err := x.make(ctx, b, tag)
	if err != nil {
		return nil, err
	}
	id, has := e.find(ctx, tag)
	if !has {
		return nil, fmt.Errorf("%s built %s, but did not store the image; choose a builder that loads its images", e.name, tag)
	}
	im, err := s.fromEngine(ctx, e, title, id)
	for _, name := range append([]string{tag}, b.more().Tags...) {
		s.built[fullName(name)] = im
	}
	return im, err
}

func (b Build) more() *MoreKeys { return cmp.Or(b.More, &MoreKeys{}) }

// ownTag is the same for each build of a service, so that the engine does not collect tags.
func (b Build) ownTag() string {
	text := fmt.Appendf(nil, "%q %q", []string{b.Context, b.Dockerfile, b.Inline, b.Target}, b.Args)
	if b.More != nil {
		text = fmt.Appendf(text, "%q", b.More.flags())
	}
	return fmt.Sprintf("localhost/trial-build:%.6x", sha256.Sum256(text))
}

// builder makes one image, and those that are its contexts.
type builder struct {
	engine
	store   *Store
	outputs []string
	legacy  bool
	hidden  []string // the outputs that a context had
	folders []string // temporary ones
}

// step is a build as the engine gets it.
type step struct {
	Build
	tag        string
	ignoreFile string // for Podman and Buildah
}

// make hands a build with MoreKeys to Compose. Flags serve the other builds, and the engines without Compose.
func (x *builder) make(ctx context.Context, b Build, tag string) error {
	defer x.removeFolders()
	steps, err := x.addSteps(nil, b, tag)
	if err != nil {
		return err
	}
	if b.More != nil && x.hasComposeFor(ctx, b.More) {
		err = x.withCompose(ctx, steps)
	} else {
		err = x.withFlags(ctx, steps)
	}
	if err != nil && x.hidden != nil {
		slices.Sort(x.hidden)
		return fmt.Errorf("%w\nthe build does not see Trial's output: %s", err, strings.Join(slices.Compact(x.hidden), ", "))
	}
	return err
}

// addSteps appends a build after those that it needs.
func (x *builder) addSteps(steps []step, b Build, tag string) (_ []step, err error) {
	if info, err := os.Stat(b.Context); IsFolder(b.Context) && (err != nil || !info.IsDir()) {
		return nil, fmt.Errorf("the context %s of its build is not a directory", b.Context)
	}
	for _, name := range slices.Sorted(maps.Keys(b.more().Services)) {
		base := *b.More.Services[name]
		if slices.ContainsFunc(steps, func(s step) bool { return s.tag == base.ownTag() }) {
			continue
		}
		steps, err = x.addSteps(steps, base, base.ownTag())
		if err != nil {
			return nil, err
		}
	}
	s := step{Build: b, tag: tag}
	s.More = new(*b.more())
	s.More.AdditionalContexts = s.More.AdditionalContexts.Clone()
	err = x.hideOutputs(&s)
	return append(steps, s), err
}

// linkServices replaces each context service:NAME by the result of a function for the tag of its step.
func (s step) linkServices(link func(tag string) string) {
	for key, context := range s.More.AdditionalContexts {
		if name, is := strings.CutPrefix(context, types.ServicePrefix); is {
			s.More.AdditionalContexts[key] = link(s.More.Services[name].ownTag())
		}
	}
}

// secretVariable gives the engine the value of a secret, which so is in no command line and no file. The user's own variable may be
// only in a .env.
func secretVariable(name string) string { return fmt.Sprintf("TRIAL_SECRET_%X", name) }

func (m *MoreKeys) secretValues() (env []string) {
	for name, source := range m.Sources {
		if source.File == "" {
			env = append(env, secretVariable(name)+"="+source.Content)
		}
	}
	return env
}

// sshKeys returns the entries of build.ssh as "default" or ID=PATH. Both Compose and --ssh accept that form.
func (m *MoreKeys) sshKeys() (list []string) {
	for _, key := range m.SSH {
		if key.ID == "default" && key.Path == "" {
			list = append(list, key.ID)
		} else {
			list = append(list, key.ID+"="+key.Path)
		}
	}
	slices.Sort(list)
	return list
}
