// Command image builds the container image of Trial. It needs no container engine and no base image.
//
//	go -C tools/image run . -o /tmp/image
//
// The image has simrun, the toolbox (a shell and small commands), and the start scripts of the well-known Kafka
// images. This is a module of its own, so that users of Trial do not need its dependencies.
//
// # Invariants
//
//   - the same source and Go release give the same digest
//   - the command connects to a registry only with -push
//
// Not here: the translation of variables to configs (host/kafkaenv).
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// defaultTag stays the same, because users' Compose files and tests name it. It does not tell which release of Kafka
// the broker follows. Testcontainers for Node rejects a tag that is not a version, such as latest.
const defaultTag = "trial:4.3.0"

const allPlatforms = "linux/amd64,linux/arm64"

const usage = `Usage: go -C tools/image run . [-o DIR] [-platforms LIST] [-tag NAME] [-push]

builds the container image from the working tree, and writes

  DIR/trial-linux-ARCH.tar  for docker load and podman load
  DIR/oci                   an OCI image layout with all platforms

`

func main() {
	err := run(os.Args[1:], os.Stdout, os.Stderr, buildPrograms)
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

// options are the flags of one call.
type options struct {
	dir    string
	built  string
	tag    name.Tag
	archs  []string
	push   bool
	output io.Writer
}

func parseFlags(args []string, stdout, stderr io.Writer) (o options, err error) {
	o.output = stdout
	f := flag.NewFlagSet("image", flag.ContinueOnError)
	f.SetOutput(stderr)
	f.StringVar(&o.dir, "o", "", "absolute path of the `directory` for the files")
	tag := f.String("tag", defaultTag, "`name` and tag of the image")
	platforms := f.String("platforms", allPlatforms, "`platforms` to build, with commas")
	f.StringVar(&o.built, "built", "", "absolute path of a `directory` with ARCH/simrun and ARCH/toolbox, which are then not compiled")
	f.BoolVar(&o.push, "push", false, "push the image to the registry in -tag, with the credentials of docker login")
	f.Usage = func() {
		fmt.Fprint(stderr, usage)
		f.PrintDefaults()
	}
	if err := f.Parse(args); err != nil {
		return o, err
	}
	switch {
	case f.NArg() > 0:
		return o, fmt.Errorf("unknown argument %q: only flags are taken, see -h", f.Arg(0))
	case o.dir == "" && !o.push:
		return o, errors.New("-o is missing: name a directory for the image, as in -o /tmp/image, or use -push")
	case o.dir != "" && !filepath.IsAbs(o.dir):
		return o, fmt.Errorf("-o %s: write an absolute path, because this command runs in tools/image", o.dir)
	}
	if o.tag, err = name.NewTag(*tag); err != nil {
		return o, fmt.Errorf("-tag %q: write a name in lower case and a version, as in example.test/kafka/trial:0.2.0", *tag)
	}
	if _, err := name.NewTag(*tag, name.StrictValidation); o.push && err != nil {
		return o, errors.New("-push needs a -tag with registry, name and version, as in example.test/kafka/trial:0.2.0")
	}
	for platform := range strings.SplitSeq(*platforms, ",") {
		if platform = strings.TrimSpace(platform); !slices.Contains(strings.Split(allPlatforms, ","), platform) {
			return o, fmt.Errorf("-platforms has %q: the platforms are %s", platform, allPlatforms)
		}
		o.archs = append(o.archs, strings.TrimPrefix(platform, "linux/"))
	}
	slices.Sort(o.archs)
	o.archs = slices.Compact(o.archs)
	return o, nil
}

// run builds and writes the image. build compiles the programs for one architecture.
func run(args []string, stdout, stderr io.Writer, build func(arch string) (*programs, error)) error {
	o, err := parseFlags(args, stdout, stderr)
	if err != nil {
		return err
	}
	if o.dir != "" {
		if err := os.MkdirAll(o.dir, 0o777); err != nil {
			return err
		}
	}
	if o.built != "" {
		build = func(arch string) (*programs, error) { return readPrograms(filepath.Join(o.built, arch)) }
	}
	var images []v1.Image
	for _, arch := range o.archs {
		fmt.Fprintf(stderr, "image: building for linux/%s\n", arch)
		p, err := build(arch)
		if err != nil {
			return err
		}
		img, err := newImage(p, arch)
		if err != nil {
			return err
		}
		images = append(images, img)
	}
	return o.publish(images)
}
