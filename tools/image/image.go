package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"path"
	"slices"
	"strconv"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// newImage returns the image for one architecture. As the well-known images, it has a command and no entry
// point, because Testcontainers modules replace only the command.
func newImage(p *programs, arch string) (v1.Image, error) {
	img := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	img, err := mutate.ConfigFile(img, &v1.ConfigFile{
		OS: "linux", Architecture: arch, Created: v1.Time{Time: p.time}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Cmd:          []string{"/etc/kafka/docker/run"},
			Env:          []string{"PATH=/usr/local/bin:/usr/sbin:/usr/bin:/opt/kafka/bin", "SIMRUN_DATA=" + dataDir},
			User:         strconv.Itoa(user),
			WorkingDir:   "/home/appuser",
			ExposedPorts: map[string]struct{}{"9092/tcp": {}},
			Volumes:      map[string]struct{}{dataDir: {}},
			Labels: map[string]string{
				"org.opencontainers.image.title":       "Trial",
				"org.opencontainers.image.description": "A light Kafka broker for tests",
				"org.opencontainers.image.licenses":    "Apache-2.0",
				"org.opencontainers.image.version":     p.version,
				"org.opencontainers.image.revision":    p.commit,
			},
		},
	})
	if err != nil {
		return nil, err
	}
	for _, l := range []struct {
		name  string
		files []entry
	}{{"shell, commands and start scripts", systemFiles(p.toolbox)}, {"simrun", trialFiles(p)}} {
		layer, err := newLayer(l.files)
		if err != nil {
			return nil, err
		}
		if img, err = mutate.Append(img, mutate.Addendum{Layer: layer, History: v1.History{Created: v1.Time{Time: p.time}, CreatedBy: l.name}}); err != nil {
			return nil, err
		}
	}
	return img, nil
}

// newLayer packs the entries and their parent directories, sorted and with a fixed time.
func newLayer(entries []entry) (v1.Layer, error) {
	byPath := map[string]entry{}
	for _, e := range entries {
		byPath[e.path] = e
		for dir := path.Dir(e.path); dir != "/"; dir = path.Dir(dir) {
			if _, ok := byPath[dir]; !ok {
				byPath[dir] = entry{path: dir, kind: tar.TypeDir, mode: 0o755}
			}
		}
	}
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	for _, p := range slices.Sorted(maps.Keys(byPath)) {
		e := byPath[p]
		h := &tar.Header{Name: p[1:], Typeflag: e.kind, Mode: e.mode, Uid: e.owner, Linkname: e.link, Size: int64(len(e.data)), ModTime: time.Unix(0, 0)}
		if e.kind == tar.TypeDir {
			h.Name += "/"
		}
		if err := w.WriteHeader(h); err != nil {
			return nil, err
		}
		if _, err := w.Write(e.data); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(packed.Bytes())), nil }
	return tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressionLevel(gzip.DefaultCompression), tarball.WithCompressedCaching)
}

// newIndex returns the image for all platforms.
func newIndex(images []v1.Image) (v1.ImageIndex, error) {
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, img := range images {
		config, err := img.ConfigFile()
		if err != nil {
			return nil, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Descriptor: v1.Descriptor{Platform: config.Platform()}})
	}
	return index, nil
}
