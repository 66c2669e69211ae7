package oci

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// File is a reference to an image in a file or directory: FORMAT:PATH[:TAG], as Podman writes it.
type File struct{ Format, Path, Tag string }

const ociLayout, ociArchive, dockerArchive = "oci", "oci-archive", "docker-archive"

// ParseFile reports whether a reference names a file.
func ParseFile(reference string) (f File, ok bool) {
	f.Format, f.Path, ok = strings.Cut(reference, ":")
	f.Path, f.Tag, _ = strings.Cut(f.Path, ":")
	return f, ok && slices.Contains([]string{ociLayout, ociArchive, dockerArchive}, f.Format)
}

// fromFile keeps the image for a key, unless that is "".
func (s *Store) fromFile(f File, title, key string) (*Image, error) {
	files := saved(func(name string) (io.ReadCloser, error) { return openRegular(filepath.Join(f.Path, name)) })
	if f.Format != ociLayout {
		a, err := s.openArchive(f.Path)
		if err != nil {
			return nil, err
		}
		defer a.close()
		files = a.open
	}
	from, err := files.choose(f)
	if err != nil {
		return nil, err
	}
	return s.addSource(from, title, key, "")
}

func openRegular(name string) (*os.File, error) {
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file; save the archive in one", name)
	}
	return os.Open(name)
}

// saved opens the files of an archive or of a layout.
type saved func(name string) (io.ReadCloser, error)

// choose finds the image. An archive of Docker may have two lists: manifest.json has only the platform of the engine that saved it,
// and index.json, which old engines lack, has all.
func (files saved) choose(f File) (source, error) {
	if f.Format != dockerArchive {
		return files.fromIndex(f.Tag)
	}
	from, err := files.fromManifest(f.Tag)
	if err == nil {
		return from, nil
	}
	from, ofIndex := files.fromIndex(f.Tag)
	if ofIndex != nil {
		return source{}, err
	}
	return from, nil
}

func (files saved) fromManifest(tag string) (source, error) {
	var list tarball.Manifest
	_, err := files.decode("manifest.json", &list)
	if err != nil {
		return source{}, err
	}
	var tags []string
	var fit tarball.Manifest
	for _, d := range list {
		tags = append(tags, d.RepoTags...)
		if selects(tag, d.RepoTags...) {
			fit = append(fit, d)
		}
	}
	if len(fit) != 1 {
		return source{}, notOne(len(fit), tags)
	}
	return files.image(fit[0].Config, fit[0].Layers)
}

func (files saved) fromIndex(tag string) (source, error) {
	var index v1.IndexManifest
	_, err := files.decode("index.json", &index)
	if err != nil {
		return source{}, err
	}
	var tags []string
	var last source
	var unusable error
	configs := map[string]bool{} // an image has an entry for each of its tags
	for _, d := range index.Manifests {
		short, long := d.Annotations["org.opencontainers.image.ref.name"], d.Annotations["io.containerd.image.name"]
		tags = append(tags, cmp.Or(long, short))
		if !selects(tag, short, long) || !mayRun(d) {
			continue
		}
		from, err := files.resolve(d, map[v1.Hash]bool{})
		switch {
		case errors.Is(err, errPlatform):
			unusable = err
		case err != nil:
			return source{}, err
		default:
			last, configs[string(from.config)] = from, true
		}
	}
	if len(configs) == 0 && unusable != nil {
		return source{}, unusable
	} else if len(configs) != 1 {
		return source{}, notOne(len(configs), tags)
	}
	return last, nil
}

func notOne(images int, tags []string) error {
	return fmt.Errorf("it has %d such images for %s; write one of the tags %q after the path and a colon", images, platform, tags)
}

// selects reports whether a tag is one of the names of an image. "" selects each image.
func selects(tag string, names ...string) bool {
	return tag == "" || slices.ContainsFunc(names, func(own string) bool { return fullName(own) == fullName(tag) })
}

// fullName adds the default registry and tag to a reference.
func fullName(reference string) string {
	ref, err := name.ParseReference(reference)
	if err != nil {
		return reference
	}
	return ref.Name()
}

// mayRun is false for other platforms. Attestations have the platform unknown/unknown.
func mayRun(d v1.Descriptor) bool { return d.Platform == nil || d.Platform.Satisfies(platform) }

// resolve returns the image of a manifest, or the one of an index that asks the least of the processor. An index also lists the
// platforms that the engine has not pulled.
func (files saved) resolve(d v1.Descriptor, seen map[v1.Hash]bool) (source, error) {
	const mostManifests = 100
	if seen[d.Digest] || len(seen) == mostManifests {
		return source{}, errors.New("it is damaged: its indexes are nested endlessly")
	}
	seen[d.Digest] = true
	var m struct {
		Config            v1.Descriptor
		Layers, Manifests []v1.Descriptor
	}
	_, err := files.decode(blobPath(d), &m)
	if err != nil {
		return source{}, err
	}
	if !d.MediaType.IsIndex() {
		var layers []string
		for _, layer := range m.Layers {
			layers = append(layers, blobPath(layer))
		}
		return files.image(blobPath(m.Config), layers)
	}
	variant := func(d v1.Descriptor) string { return cmp.Or(d.Platform, &platform).Variant }
	slices.SortStableFunc(m.Manifests, func(a, b v1.Descriptor) int { return cmp.Compare(variant(a), variant(b)) })
	for _, child := range m.Manifests {
		if !mayRun(child) {
			continue
		}
		from, err := files.resolve(child, seen)
		if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errPlatform) {
			return from, err
		}
	}
	return source{}, fmt.Errorf("it has no files for this processor; %w", errPlatform)
}

func blobPath(d v1.Descriptor) string { return path.Join("blobs", d.Digest.Algorithm, d.Digest.Hex) }

// image reads no layer, because the cache may have those that an archive lacks.
func (files saved) image(config string, layers []string) (from source, err error) {
	var own v1.Platform
	from.config, err = files.decode(config, &own)
	if err != nil {
		return source{}, err
	}
	for _, layer := range layers {
		from.layers = append(from.layers, func() (io.ReadCloser, error) { return files(layer) })
	}
	return from, checkPlatform(own.OS, own.Architecture)
}

// decode reads a file of JSON, and also returns its text.
func (files saved) decode(name string, value any) ([]byte, error) {
	const largest = 16 << 20
	f, err := files(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, largest))
	if err == nil {
		err = json.Unmarshal(text, value)
	}
	if err != nil {
		return nil, fmt.Errorf("its file %q is damaged: %w", name, err)
	}
	return text, nil
}
