// Package oci (internal) gets container images from registries, container engines and files, and unpacks them into a cache.
//
// The cache has a directory for each layer. Its files have numbers for names, and an index has their paths, links, owners and
// modes. So no name in a layer ever reaches the file system of the host, and unpacking needs no privileges.
//
// Not here: running an image (sim/linux).
package oci

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"

	"trial/sim/linux/supervisor"
	"trial/sim/verdict"
)

// Image is an unpacked image.
type Image struct {
	// ID is the digest of the configuration. It covers all files, and is the same from every source.
	ID string
	// Digest is that of the manifest in a registry, or "".
	Digest string
	Config v1.Config
	Files  *supervisor.RootFile

	note note
}

// Options say where a Store gets images.
type Options struct {
	// Mirror, unless it is empty, is the registry that is asked in place of all others.
	Mirror string
	// Engine is docker, podman, buildah or none. "" stands for each that is installed.
	Engine string
	// Pull is "always" to ask the registry also for a tag that the cache or an engine has. The default is "missing".
	Pull string
	// Progress gets a line for each slow step.
	Progress io.Writer
}

// Store is a cache of images. Several processes may use one directory at a time.
type Store struct {
	Options
	// Doubts say why an image that was returned may not be the one that the user means.
	Doubts []verdict.Shortfall

	built   map[string]*Image // by the full names of their tags
	dir     string
	engines []engine
	limits  limits
}

const pullAlways, noEngine = "always", "none"

// Open makes the directory of a store.
func Open(dir string, o Options) (*Store, error) {
	chosen, err := chosenEngines(o.Engine)
	if err != nil {
		return nil, err
	} else if !slices.Contains([]string{"", "missing", pullAlways}, o.Pull) {
		return nil, fmt.Errorf("there is no pull policy %q; write missing or always", o.Pull)
	}
	err = os.MkdirAll(dir, 0o700) // images may be private
	if err != nil {
		return nil, err
	}
	dir, err = filepath.EvalSymlinks(dir)
	return &Store{Options: o, built: map[string]*Image{}, dir: dir, engines: chosen, limits: limits{bytes: 16 << 30, entries: 1 << 20}}, err
}

// platform is the only one that machines can run.
var platform = v1.Platform{OS: "linux", Architecture: runtime.GOARCH}

var errPlatform = fmt.Errorf("get or build it with --platform %s", platform)

func checkPlatform(system, architecture string) error {
	if system != platform.OS || architecture != platform.Architecture {
		return fmt.Errorf("it is for %q; %w", system+"/"+architecture, errPlatform)
	}
	return nil
}

// Get returns the image with a reference. It looks in the container engines, in the cache and in the registry, in this order. The
// paths of oci:, oci-archive: and docker-archive: are relative to dir.
func (s *Store) Get(ctx context.Context, reference, dir string) (*Image, error) {
	if f, ok := ParseFile(reference); ok {
		title := f.Path
		if !filepath.IsAbs(f.Path) {
			f.Path = filepath.Join(dir, f.Path)
		}
		return s.fromFile(f, title, "")
	}
	ref, err := s.locate(reference)
	if err != nil {
		return nil, err
	}
	if im := s.built[fullName(reference)]; im != nil {
		return im, nil
	} else if s.Pull == pullAlways {
		return s.pull(ctx, reference, ref, nil)
	}
	im, passed, err := s.fromEngines(ctx, reference, ref)
	if im == nil && err == nil {
		im = s.recall(ref.Name())
	}
	if im == nil && err == nil {
		im, err = s.pull(ctx, reference, ref, nil)
	}
	if err != nil {
		return nil, err
	}
	s.doubtStopped(ctx, passed, reference, im)
	return im, nil
}

// fromEngines returns the image of the first engine that has one, or nil, and the engines before that one.
func (s *Store) fromEngines(ctx context.Context, reference string, ref name.Reference) (_ *Image, passed []engine, _ error) {
	for i, e := range s.engines {
		id, err := e.lookUp(ctx, reference)
		if err != nil {
			return nil, nil, fmt.Errorf("%w\n%s", err, takeFromRegistry)
		} else if id == "" {
			continue
		}
		im, unusable := s.fromEngine(ctx, e, reference, id)
		if unusable != nil {
			im, err = s.replace(ctx, reference, ref, e.identify(ctx, id), s.engines[i+1:])
			if err != nil {
				return nil, nil, fmt.Errorf("the copy in %s cannot be used: %w\n%w\n%s", e.name, unusable, err, takeFromRegistry)
			}
			fmt.Fprintf(s.Progress, "%s: the copy in %s cannot be used, and one with the same digest replaces it: %v\n", reference, e.name, unusable)
		}
		_ = os.WriteFile(s.lastSeenPath(e, reference), []byte(im.ID), 0o600) // a full cache may be read-only
		return im, s.engines[:i], nil
	}
	return nil, s.engines, nil
}

const takeFromRegistry = "if you mean the image in the registry, set TRIAL_PULL=always"

// note is what the cache keeps of an image beside its layers.
type note struct {
	Config []byte
	Digest string
}

func (s *Store) notePath(key string) string {
	return filepath.Join(s.dir, fmt.Sprintf("%x.json", sha256.Sum256([]byte(key))))
}

// recall returns the image that add has kept for a key, or nil if a part of it is missing or damaged.
func (s *Store) recall(key string) *Image {
	var n note
	text, _ := os.ReadFile(s.notePath(key))
	err := json.Unmarshal(text, &n)
	if err != nil {
		return nil
	}
	im, _ := s.assemble(n, func(int, v1.Hash) error { return os.ErrNotExist })
	return im
}

// source is an image outside the cache.
type source struct {
	config []byte
	layers []opener
}

// opener opens a layer, which may be compressed.
type opener func() (io.ReadCloser, error)

// add is addSource for an image of a registry.
func (s *Store) add(im v1.Image, title, key, digest string) (*Image, error) {
	config, err := im.RawConfigFile()
	if err != nil {
		return nil, err
	}
	layers, err := im.Layers()
	if err != nil {
		return nil, err
	}
	from := source{config: config}
	for _, layer := range layers {
		from.layers = append(from.layers, layer.Compressed)
	}
	return s.addSource(from, title, key, digest)
}

// addSource unpacks the layers that the cache lacks. It keeps the image for a key, unless that is "".
func (s *Store) addSource(from source, title, key, digest string) (*Image, error) {
	n := note{Config: from.config, Digest: digest}
	im, err := s.assemble(n, func(i int, id v1.Hash) error {
		if i >= len(from.layers) {
			return errors.New("the manifest does not have it")
		}
		return s.unpack(from.layers[i], id, fmt.Sprintf("%s: layer %d of %d", title, i+1, len(from.layers)))
	})
	if err == nil && key != "" {
		text, _ := json.Marshal(n)
		err = os.WriteFile(s.notePath(key), text, 0o600) // recall ignores a part of it
	}
	return im, err
}

// assemble stacks the layers of an image. It calls fetch for those that the cache lacks.
func (s *Store) assemble(n note, fetch func(index int, id v1.Hash) error) (*Image, error) {
	config, err := v1.ParseConfigFile(bytes.NewReader(n.Config))
	if err != nil {
		return nil, fmt.Errorf("its configuration is damaged: %w", err)
	} else if err := checkPlatform(config.OS, config.Architecture); err != nil {
		return nil, err
	}
	im := &Image{ID: fmt.Sprintf("sha256:%x", sha256.Sum256(n.Config)), Digest: n.Digest, Config: config.Config, Files: newDirectory(), note: n}
	for i, id := range config.RootFS.DiffIDs {
		entries, err := s.readLayer(id)
		if err != nil {
			err = fetch(i, id)
			if err == nil {
				entries, err = s.readLayer(id)
			}
		}
		if err == nil {
			err = im.apply(entries)
		}
		if err != nil {
			return nil, fmt.Errorf("layer %d (%.19s): %w", i+1, id, err)
		}
	}
	return im, nil
}
