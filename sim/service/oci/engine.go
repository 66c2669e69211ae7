package oci

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/sim/linux/supervisor"
)

// engine is a command that builds and keeps images. The command knows the user's contexts and sockets.
type engine struct {
	name           string
	inspect, build []string
	// kernel is the field of info with the release of Linux. It is "" if the engine cannot run Trial's image.
	kernel string
	// save returns the arguments that write an archive to a file or to the standard output.
	save func(id, file string) []string
}

var engines = []engine{
	{"docker", []string{"image", "inspect", "--format", "{{.Id}}"}, []string{"build"}, "{{.KernelVersion}}", saveArguments},
	{"podman", []string{"image", "inspect", "--format", "{{.Id}}"}, []string{"build", "--format", "docker"}, "{{.Host.Kernel}}", saveArguments},
	// The format of OCI has no HEALTHCHECK. Without --layers each build would give another image.
	{"buildah", []string{"inspect", "--type", "image", "--format", "{{.FromImageID}}"}, []string{"build", "--format", "docker", "--layers"}, "",
		func(id, file string) []string {
			return []string{"push", "--quiet", hexOf(id), dockerArchive + ":" + file}
		}},
}

// saveArguments names no file, because Docker's snap cannot use the hidden folders of a home, such as the cache.
func saveArguments(id, _ string) []string { return []string{"save", id} }

func hexOf(id string) string { return strings.TrimPrefix(id, "sha256:") }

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
		return "", fmt.Errorf("%q is not an image name", image)
	}
	var reasons []string
	for _, e := range chosen {
		if e.kernel == "" || !e.works(ctx) {
			continue
		}
		why := e.canRun(ctx, image, pull)
		if why == nil {
			return e.name, nil
		}
		reasons = append(reasons, why.Error())
	}
	return "", errors.New(cmp.Or(strings.Join(reasons, ". "), "neither Docker nor Podman works here; start or install one"))
}

func (e engine) canRun(ctx context.Context, image string, pull bool) error {
	release, known := e.ask(ctx, "info", "--format", e.kernel)
	if why := supervisor.CheckRelease(release); known && why != nil {
		return fmt.Errorf("the kernel of %s is too old: %w. Docker Desktop 4.61 has Linux 6.12; in Colima or Podman, upgrade the virtual machine", e.name, why)
	}
	if _, has := e.find(ctx, image); !has && !pull {
		return fmt.Errorf("%s does not have the image %s; build and load it (docs/guide/broker.md)", e.name, image)
	}
	return nil
}

func (e engine) works(ctx context.Context) bool {
	_, ok := e.ask(ctx, "version")
	return ok
}

// ask returns the answer to a quick question. ok is false if the engine is missing, fails or hangs.
func (e engine) ask(ctx context.Context, args ...string) (answer string, ok bool) {
	answer, err := e.query(ctx, args...)
	return answer, err == nil
}

func (e engine) query(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, e.name, args...).Output()
	return strings.TrimSpace(string(out)), cmp.Or(ctx.Err(), err)
}

// find returns the id of an image.
func (e engine) find(ctx context.Context, reference string) (id string, ok bool) {
	return e.ask(ctx, append(slices.Clone(e.inspect), reference)...)
}

// Docker has the exit status 1 for each error, so only the text tells an absent image from a daemon that cannot read its store.
var daemonError, noImage = regexp.MustCompile(`Error response from daemon: .*`), regexp.MustCompile(`(?i)no such image|image not known`)

// lookUp is find with an error for an engine that runs and may have the image. The id is "" if it has none, or does not run.
func (e engine) lookUp(ctx context.Context, reference string) (id string, err error) {
	id, err = e.query(ctx, append(slices.Clone(e.inspect), reference)...)
	switch exit, failed := errors.AsType[*exec.ExitError](err); {
	case err == nil:
		return id, nil
	case errors.Is(err, context.DeadlineExceeded):
		return "", fmt.Errorf("%s may have it, but does not respond", e.name)
	case failed && daemonError.Match(exit.Stderr) && !noImage.Match(exit.Stderr):
		return "", fmt.Errorf("%s may have it, but fails: %s", e.name, daemonError.Find(exit.Stderr))
	}
	return "", nil
}

// call has the optional parts of a command.
type call struct {
	stdin  string
	stdout io.Writer
	env    []string
}

// run returns an error with the end of the output.
func (e engine) run(ctx context.Context, c call, args ...string) error {
	const quotedLines = 20
	var out strings.Builder
	cmd := exec.CommandContext(ctx, e.name, args...)
	cmd.Env = append(os.Environ(), "BUILDX_NO_DEFAULT_ATTESTATIONS=1") // they give each build another id
	cmd.Env = append(cmd.Env, c.env...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(c.stdin), cmp.Or[io.Writer](c.stdout, &out), &out
	err := cmd.Run()
	if err != nil {
		lines := strings.Split(strings.TrimSpace(out.String()), "\n")
		return fmt.Errorf("%s %s: %w\n%s", e.name, args[0], err, strings.Join(lines[max(len(lines)-quotedLines, 0):], "\n"))
	}
	return nil
}

// fromEngine takes the id as the engine has printed it. The containerd store refuses one without its sha256:.
func (s *Store) fromEngine(ctx context.Context, e engine, title, id string) (*Image, error) {
	if im := s.recall(hexOf(id)); im != nil {
		return im, nil
	}
	fmt.Fprintf(s.Progress, "reading %s from %s\n", title, e.name)
	work, err := s.workDir()
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	file, err := os.Create(filepath.Join(work, "image.tar"))
	if err != nil {
		return nil, err
	}
	// With a pipe in place of the file, the snap needs no right to it.
	err = e.run(ctx, call{stdout: struct{ io.Writer }{file}}, e.save(id, file.Name())...)
	err = errors.Join(err, file.Close())
	if err != nil {
		return nil, err
	}
	return s.fromFile(File{Format: dockerArchive, Path: file.Name()}, title, hexOf(id))
}
