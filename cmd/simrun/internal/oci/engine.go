package oci

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// engine is a command that builds and keeps images. The command knows the user's contexts and sockets.
type engine struct {
	name           string
	inspect, build []string
	save           func(id, file string) []string
}

var engines = []engine{
	{"docker", []string{"image", "inspect", "--format", "{{.Id}}"}, []string{"build"}, saveArguments},
	{"podman", []string{"image", "inspect", "--format", "{{.Id}}"}, []string{"build", "--format", "docker"}, saveArguments},
	// The format of OCI has no HEALTHCHECK. Without --layers each build would give another image.
	{"buildah", []string{"inspect", "--type", "image", "--format", "{{.FromImageID}}"}, []string{"build", "--format", "docker", "--layers"},
		func(id, file string) []string { return []string{"push", id, dockerArchive + ":" + file} }},
}

func saveArguments(id, file string) []string { return []string{"save", "--output", file, id} }

// chosenEngines returns the engines for a value of Options.Engine.
func chosenEngines(choice string) ([]engine, error) {
	chosen := slices.DeleteFunc(slices.Clone(engines), func(e engine) bool { return choice != "" && e.name != choice })
	if len(chosen) == 0 && choice != noEngine {
		return nil, fmt.Errorf("there is no container engine %q; write docker, podman, buildah or none", choice)
	}
	return chosen, nil
}

// FindEngine returns the first engine that can run an image. choice is as Options.Engine. With pull the engine need not have the image.
func FindEngine(ctx context.Context, choice, image string, pull bool) (string, error) {
	chosen, err := chosenEngines(choice)
	if err != nil {
		return "", err
	} else if strings.HasPrefix(image, "-") {
		return "", fmt.Errorf("%q is no name of an image", image)
	}
	why := errors.New("neither Docker nor Podman works here; start or install one")
	for _, e := range chosen {
		if e.name == "buildah" || !e.works(ctx) {
			continue
		}
		if _, has := e.find(ctx, image); has || pull {
			return e.name, nil
		}
		why = fmt.Errorf("%s does not have the image %s; build and load it (docs/guide/broker.md)", e.name, image)
	}
	return "", why
}

func (e engine) works(ctx context.Context) bool {
	_, ok := e.ask(ctx, "version")
	return ok
}

// ask returns the answer to a quick question. ok is false if the engine is missing, fails or hangs.
func (e engine) ask(ctx context.Context, args ...string) (answer string, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, e.name, args...).Output()
	return strings.TrimSpace(string(out)), err == nil
}

// find returns the id of an image.
func (e engine) find(ctx context.Context, reference string) (id string, ok bool) {
	return e.ask(ctx, append(slices.Clone(e.inspect), reference)...)
}

// run returns an error with the end of the output.
func (e engine) run(ctx context.Context, args ...string) error {
	const quotedLines = 20
	cmd := exec.CommandContext(ctx, e.name, args...)
	cmd.Env = append(os.Environ(), "BUILDX_NO_DEFAULT_ATTESTATIONS=1") // they give each build another id
	out, err := cmd.CombinedOutput()
	if err != nil {
		lines := strings.Split(strings.TrimSpace(string(out)), "\n")
		return fmt.Errorf("%s %s: %w\n%s", e.name, args[0], err, strings.Join(lines[max(len(lines)-quotedLines, 0):], "\n"))
	}
	return nil
}

func (s *Store) fromEngine(ctx context.Context, e engine, title, id string) (*Image, error) {
	id = strings.TrimPrefix(id, "sha256:")
	if im := s.recall(id); im != nil {
		return im, nil
	}
	fmt.Fprintf(s.Progress, "reading %s from %s\n", title, e.name)
	work, err := s.workDir()
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	file := filepath.Join(work, "image.tar")
	err = e.run(ctx, e.save(id, file)...)
	if err != nil {
		return nil, err
	}
	source, err := tarball.ImageFromPath(file, nil)
	if err != nil {
		return nil, err
	}
	return s.add(source, title, id, "")
}

// Build is the key build of Compose.
type Build struct {
	Context    string
	Dockerfile string // relative to Context
	Inline     string // the text of the Dockerfile
	Target     string
	Args       []string // NAME=value
	// Without is a folder that the build does not see, although the context may have it.
	Without string
}

// Build lets the first engine that works build an image. Without an engine it gets tag, which may be "".
// The context must be absolute.
func (s *Store) Build(ctx context.Context, b Build, title, tag string) (*Image, error) {
	i := slices.IndexFunc(s.engines, func(e engine) bool { return e.works(ctx) })
	if i < 0 && tag != "" {
		fmt.Fprintf(s.Progress, "no container engine can build %s, so it runs %s\n", title, tag)
		return s.Get(ctx, tag, "")
	} else if i < 0 {
		return nil, errors.New("build needs Docker, Podman or Buildah, and none works here; start or install one, or name a built image")
	}
	if info, err := os.Stat(b.Context); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("the context %s of its build is no directory", b.Context)
	}
	e := s.engines[i]
	work, err := s.workDir()
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	flags, err := b.prepare(e, work)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(s.Progress, "building %s with %s\n", title, e.name)
	idFile := filepath.Join(work, "id")
	err = e.run(ctx, slices.Concat(e.build, flags, b.arguments(tag, idFile))...)
	if err != nil {
		return nil, err
	}
	id, err := os.ReadFile(idFile)
	if err != nil {
		return nil, err
	}
	return s.fromEngine(ctx, e, title, strings.TrimSpace(string(id)))
}

func (b Build) arguments(tag, idFile string) (args []string) {
	add := func(flag, value string) {
		if value != "" {
			args = append(args, "--"+flag+"="+value)
		}
	}
	add("iidfile", idFile)
	add("file", b.Dockerfile)
	add("target", b.Target)
	add("tag", tag)
	for _, arg := range b.Args {
		add("build-arg", arg)
	}
	return append(args, b.Context)
}
