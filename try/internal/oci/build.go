package oci

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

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
	// With the containerd store, Docker does not know an image by the id that the build reports. So each build has a tag.
	tag = cmp.Or(tag, b.ownTag())
	work, err := s.workDirFor(e, b)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	flags, err := b.prepare(e, work)
	if err != nil {
		return nil, err
	}
	if e.name == "docker" && os.Getenv("BUILDX_BUILDER") != "" { // else the tag may stay with an older image
		flags = append(flags, "--load")
	}
	fmt.Fprintf(s.Progress, "building %s with %s\n", title, e.name)
	err = e.run(ctx, b.Inline, nil, slices.Concat(e.build, flags, b.arguments(tag))...)
	if err != nil {
		return nil, err
	}
	id, has := e.find(ctx, tag)
	if !has {
		return nil, fmt.Errorf("%s has built %s, but does not have it; choose a builder that loads its images", e.name, tag)
	}
	return s.fromEngine(ctx, e, title, id)
}

// ownTag is the same for each build of a service, so that the engine does not collect tags.
func (b Build) ownTag() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", []string{b.Context, b.Dockerfile, b.Inline, b.Target}, b.Args))
	return fmt.Sprintf("localhost/trial-build:%x", sum[:6])
}

// workDirFor returns a new folder for prepare. Docker's snap can read the context, but not the cache.
func (s *Store) workDirFor(e engine, b Build) (string, error) {
	if e.name == "docker" && b.hidden() != "" {
		dir, err := os.MkdirTemp(b.Without, "build")
		if err == nil {
			return dir, nil
		}
	}
	return s.workDir()
}

func (b Build) arguments(tag string) (args []string) {
	add := func(flag, value string) {
		if value != "" {
			args = append(args, "--"+flag+"="+value)
		}
	}
	add("file", b.Dockerfile)
	add("target", b.Target)
	add("tag", tag)
	for _, arg := range b.Args {
		add("build-arg", arg)
	}
	return append(args, b.Context)
}

// prepare writes the files of a build that are not in its context to the folder work. It returns further flags for the engine.
func (b *Build) prepare(e engine, work string) (flags []string, err error) {
	if b.Dockerfile != "" && !filepath.IsAbs(b.Dockerfile) {
		b.Dockerfile = filepath.Join(b.Context, b.Dockerfile)
	}
	original, own := cmp.Or(b.Dockerfile, filepath.Join(b.Context, "Dockerfile")), filepath.Join(work, "Dockerfile")
	text, hidden := []byte(b.Inline), b.hidden()
	if hidden == "" && b.Inline != "" && e.name == "docker" {
		b.Dockerfile = "-"
		return nil, nil
	}
	if hidden != "" {
		lists := []string{original + ".dockerignore", filepath.Join(b.Context, ".dockerignore")}
		if e.name != "docker" {
			lists = []string{original + ".containerignore", lists[0], filepath.Join(b.Context, ".containerignore"), lists[1]}
			flags = []string{"--ignorefile=" + own + ".dockerignore"}
		} else if b.Inline == "" { // Docker has no such flag, but reads the list beside the Dockerfile
			text = firstFile(original)
		}
		err = os.WriteFile(own+".dockerignore", fmt.Appendf(firstFile(lists...), "\n%s\n", hidden), 0o600)
	}
	if err != nil || len(text) == 0 {
		return flags, err
	}
	b.Dockerfile = own
	return flags, os.WriteFile(own, text, 0o600)
}

// hidden returns the path of Without in the context, or "" if it is not there.
func (b *Build) hidden() string {
	_, missing := os.Stat(b.Without)
	path, err := filepath.Rel(b.Context, b.Without)
	if missing != nil || err != nil || !filepath.IsLocal(path) || path == "." {
		return ""
	}
	return filepath.ToSlash(path)
}

// firstFile returns the content of the first file that can be read, or nil.
func firstFile(names ...string) []byte {
	for _, name := range names {
		content, err := os.ReadFile(name)
		if err == nil {
			return content
		}
	}
	return nil
}
