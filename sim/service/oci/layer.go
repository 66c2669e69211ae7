package oci

import (
	"archive/tar"
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"trial/sim/linux/supervisor"
)

// limits bound a layer after decompression.
type limits struct {
	bytes   int64
	entries int
}

const longestPath = 4095

// entry is an element of the index of a layer.
type entry struct {
	Path     string // clean and absolute
	HardLink string // the path of the file that it is another name of
	File     supervisor.RootFile
}

const indexName = "index"

func (s *Store) layerPath(id v1.Hash) string { return filepath.Join(s.dir, "layer-"+id.Hex) }

// readLayer returns the entries of a layer in the cache. It fails if a file is missing or cut off, as after a crash of the host.
func (s *Store) readLayer(id v1.Hash) (entries []entry, err error) {
	dir := s.layerPath(id)
	index, err := os.ReadFile(filepath.Join(dir, indexName))
	if err != nil {
		return nil, err
	}
	err = gob.NewDecoder(bytes.NewReader(index)).Decode(&entries)
	for i := range entries {
		if f := &entries[i].File; f.Mode&kindBits == regular {
			f.Content = filepath.Join(dir, strconv.Itoa(i))
			if info, err := os.Lstat(f.Content); err != nil || info.Size() != f.Size {
				return nil, fmt.Errorf("the cache %s is damaged", dir)
			}
		}
	}
	return entries, err
}

// workDir makes a temporary directory in the cache. It removes those that killed processes have left.
func (s *Store) workDir() (string, error) {
	const prefix = "new-"
	entries, _ := os.ReadDir(s.dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && strings.HasPrefix(e.Name(), prefix) && time.Since(info.ModTime()) > 24*time.Hour {
			_ = os.RemoveAll(filepath.Join(s.dir, e.Name()))
		}
	}
	return os.MkdirTemp(s.dir, prefix)
}

// unpack adds a layer to the cache. Its directory gets its name when it is complete and has the right digest.
func (s *Store) unpack(open opener, id v1.Hash, title string) error {
	fmt.Fprintln(s.Progress, "unpacking", title)
	dir, err := s.workDir()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	raw, err := open()
	if err != nil {
		return err
	}
	defer raw.Close()
	stream, _, err := decompress(raw)
	if err != nil {
		return err
	}
	defer stream.Close()
	sum := sha256.New()
	err = s.extract(bufio.NewReaderSize(io.TeeReader(stream, io.MultiWriter(sum, &meter{s: s, title: title})), 1<<20), dir)
	var ofHost *fs.PathError
	switch {
	case errors.Is(err, errHuge):
		return fmt.Errorf("%w: a layer may have %d MB in %d files", err, s.limits.bytes>>20, s.limits.entries)
	case errors.As(err, &ofHost):
		return err
	case err != nil:
		return fmt.Errorf("it is damaged: %w", err)
	case hex.EncodeToString(sum.Sum(nil)) != id.Hex:
		return fmt.Errorf("it is damaged: its content has the digest sha256:%x", sum.Sum(nil))
	}
	return s.install(dir, id)
}

func (s *Store) install(dir string, id v1.Hash) error {
	err := os.Rename(dir, s.layerPath(id))
	if err != nil {
		_, err = s.readLayer(id) // another process may have been faster
	}
	if err != nil {
		_ = os.RemoveAll(s.layerPath(id))
		err = os.Rename(dir, s.layerPath(id))
	}
	return err
}

var errHuge = errors.New("it is too large")

// meter counts the bytes of a layer, and reports the progress.
type meter struct {
	s     *Store
	title string
	bytes int64
}

func (m *meter) Write(b []byte) (int, error) {
	const step = 100 << 20
	before := m.bytes
	m.bytes += int64(len(b))
	if m.bytes > m.s.limits.bytes {
		return 0, errHuge
	} else if m.bytes/step > before/step {
		fmt.Fprintf(m.s.Progress, "unpacking %s, %d MB\n", m.title, m.bytes>>20)
	}
	return len(b), nil
}

// extract writes the files and the index of a layer.
func (s *Store) extract(r io.Reader, dir string) error {
	var entries []entry
	for archive, room := tar.NewReader(r), s.limits.bytes; ; {
		h, err := archive.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		room -= max(h.Size, 0) // the meter does not see the holes of sparse files
		if room < 0 || len(entries) == s.limits.entries {
			return errHuge
		}
		e, err := entryOf(h)
		if err == nil && e.File.Mode&kindBits == regular {
			err = writeFile(filepath.Join(dir, strconv.Itoa(len(entries))), archive)
		}
		if err != nil {
			return err
		}
		entries = append(entries, e)
	}
	_, err := io.Copy(io.Discard, r) // the digest covers the padding
	var index bytes.Buffer
	return errors.Join(err, gob.NewEncoder(&index).Encode(entries), writeFile(filepath.Join(dir, indexName), &index))
}

// kinds has the kinds of files that machines get. Devices and pipes are left out.
var kinds = map[byte]uint32{tar.TypeReg: regular, tar.TypeGNUSparse: regular, tar.TypeDir: directory, tar.TypeSymlink: symlink | 0o777}

func entryOf(h *tar.Header) (entry, error) {
	if max(len(h.Name), len(h.Linkname)) > longestPath {
		return entry{}, fmt.Errorf("the path or link %.60q is too long", h.Name)
	} else if strings.HasPrefix(path.Clean(h.Name)+"/", "../") {
		return entry{}, fmt.Errorf("the path %q leads out of the image", h.Name)
	}
	e := entry{Path: path.Join("/", h.Name), File: supervisor.RootFile{Mode: kinds[h.Typeflag] | uint32(h.Mode&0o7777),
		UID: uint32(h.Uid), GID: uint32(h.Gid), Modified: h.ModTime.UnixNano(), Size: h.Size}}
	if h.Typeflag == tar.TypeLink {
		e.HardLink = path.Join("/", h.Linkname)
	} else {
		e.File.Target = h.Linkname
	}
	return e, nil
}

// writeFile makes a file that is executable, because a machine may give any file that mode.
func writeFile(name string, r io.Reader) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o700)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, r)
	return errors.Join(err, f.Close())
}
