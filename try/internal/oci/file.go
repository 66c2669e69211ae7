package oci

import (
	"archive/tar"
	"compress/gzip"
	"fmt"
	"io"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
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

// open returns an archive, which may be compressed with gzip.
func (f File) open() (io.ReadCloser, error) {
	if info, err := os.Stat(f.Path); err == nil && !info.Mode().IsRegular() { // it is read several times
		return nil, fmt.Errorf("%s is no regular file; save the archive in one", f.Path)
	}
	file, err := os.Open(f.Path)
	if err != nil {
		return nil, err
	}
	plain, err := gzip.NewReader(io.NewSectionReader(file, 0, math.MaxInt64))
	if err != nil {
		return file, nil
	}
	return struct {
		io.Reader
		io.Closer
	}{plain, file}, nil
}

func (s *Store) fromFile(f File, dir string) (*Image, error) {
	title := f.Path
	if !filepath.IsAbs(f.Path) {
		f.Path = filepath.Join(dir, f.Path)
	}
	work, err := s.workDir()
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	source, err := s.openFile(f, work)
	if err != nil {
		return nil, err
	}
	return s.add(source, title, "", "")
}

func (s *Store) openFile(f File, work string) (v1.Image, error) {
	switch {
	case f.Format == dockerArchive && f.Tag == "":
		return tarball.Image(f.open, nil)
	case f.Format == dockerArchive:
		tag, err := name.NewTag(f.Tag)
		if err != nil {
			return nil, err
		}
		return tarball.Image(f.open, &tag)
	case f.Format == ociArchive:
		err := s.extractLayout(f, work)
		if err != nil {
			return nil, err
		}
		f.Path = work
	}
	index, err := layout.ImageIndexFromPath(f.Path)
	if err != nil {
		return nil, err
	}
	return choose(index, f.Tag)
}

// choose returns the only image of an index that has the platform, and the tag unless that is "".
func choose(index v1.ImageIndex, tag string) (v1.Image, error) {
	const deepest = 4
	for range deepest {
		manifest, err := index.IndexManifest()
		if err != nil {
			return nil, err
		}
		var fit []v1.Descriptor
		var tags []string
		for _, d := range manifest.Manifests {
			own := d.Annotations["org.opencontainers.image.ref.name"]
			tags = append(tags, own)
			if (tag == "" || tag == own) && (d.Platform == nil || d.Platform.Satisfies(platform)) {
				fit = append(fit, d)
			}
		}
		if len(fit) != 1 {
			return nil, fmt.Errorf("it has %d such images for %s; write one of the tags %q after the path and a colon", len(fit), platform, tags)
		} else if !fit[0].MediaType.IsIndex() {
			return index.Image(fit[0].Digest)
		}
		tag = ""
		index, err = index.ImageIndex(fit[0].Digest)
		if err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("it has more than %d indexes inside each other", deepest)
}

// layoutFile matches the only names that are taken from the archive of a layout.
var layoutFile = regexp.MustCompile(`^(index\.json|blobs/sha256/[0-9a-f]{64})$`)

func (s *Store) extractLayout(file File, dir string) error {
	f, err := file.open()
	if err != nil {
		return err
	}
	defer f.Close()
	err = os.MkdirAll(filepath.Join(dir, "blobs", "sha256"), 0o700)
	for archive, room := tar.NewReader(f), s.limits.bytes; err == nil; {
		var h *tar.Header
		h, err = archive.Next()
		if err == io.EOF {
			return nil
		} else if err != nil || !layoutFile.MatchString(path.Clean(h.Name)) {
			continue
		}
		room -= max(h.Size, 0)
		if room < 0 {
			return fmt.Errorf("%w: an archive may have %d MB", errHuge, s.limits.bytes>>20)
		}
		err = writeFile(filepath.Join(dir, path.Clean(h.Name)), archive)
	}
	return err
}
