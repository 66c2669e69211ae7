package oci

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/klauspost/compress/zstd"
)

// decompress tells the compression by the first bytes. Each layer has its own, and Docker's list of layers names none.
func decompress(r io.Reader) (plain io.ReadCloser, compressed bool, err error) {
	buffered := bufio.NewReaderSize(r, 64<<10)
	head, _ := buffered.Peek(10) // a shorter stream fails as a tar file
	has := func(at int, magic string) bool { return len(head) > at && bytes.HasPrefix(head[at:], []byte(magic)) }
	switch skippableFrame := has(1, "\x2a\x4d\x18"); {
	case has(0, "\x1f\x8b"):
		plain, err = gzip.NewReader(buffered)
		return plain, true, err
	case has(0, "\x28\xb5\x2f\xfd") || skippableFrame:
		d, err := zstd.NewReader(buffered)
		if err != nil {
			return nil, true, err
		}
		return d.IOReadCloser(), true, nil
	case has(0, "BZh") && has(4, "1AY&SY"):
		return io.NopCloser(bzip2.NewReader(buffered)), true, nil
	case has(0, "\xfd7zXZ"):
		return nil, true, errors.New("it is compressed with xz; use gzip, zstd or bzip2")
	}
	return io.NopCloser(buffered), false, nil
}

// archive is a tar file whose members are read in place.
type archive struct {
	file    *os.File
	work    string // the folder of file, if that is a decompressed copy
	members map[string]member
}

type member struct {
	pos, size int64
	link      string
}

func (s *Store) openArchive(name string) (*archive, error) {
	file, err := openRegular(name)
	if err != nil {
		return nil, err
	}
	a := &archive{file: file, members: map[string]member{}}
	err = s.expand(a)
	if err == nil {
		err = a.list(s.limits.entries)
	}
	if err != nil {
		a.close()
		return nil, fmt.Errorf("the archive cannot be read: %w", err)
	}
	return a, nil
}

// expand replaces the file of a compressed archive by a plain copy.
func (s *Store) expand(a *archive) error {
	plain, compressed, err := decompress(a.file)
	if err != nil || !compressed {
		return err
	}
	defer a.file.Close()
	defer plain.Close()
	a.work, err = s.workDir()
	if err == nil {
		a.file, err = os.Create(filepath.Join(a.work, "image.tar"))
	}
	if err != nil {
		return err
	}
	n, err := io.Copy(a.file, io.LimitReader(plain, s.limits.bytes+1))
	if n > s.limits.bytes {
		return fmt.Errorf("%w: a compressed archive may have %d MB", errHuge, s.limits.bytes>>20)
	}
	return err
}

func (a *archive) list(most int) error {
	_, err := a.file.Seek(0, io.SeekStart)
	if err != nil {
		return err
	}
	for r := tar.NewReader(a.file); len(a.members) < most; {
		h, err := r.Next()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		m := member{size: h.Size}
		m.pos, err = a.file.Seek(0, io.SeekCurrent)
		if err != nil {
			return err
		}
		switch h.Typeflag {
		case tar.TypeSymlink: // the classic store saves a repeated layer so
			m.link = path.Join(path.Dir(h.Name), h.Linkname)
		case tar.TypeLink:
			m.link = path.Clean(h.Linkname)
		}
		a.members[path.Clean(h.Name)] = m
	}
	return errHuge
}

func (a *archive) open(name string) (io.ReadCloser, error) {
	const mostLinks = 8
	m, has := a.members[path.Clean(name)]
	for i := 0; m.link != "" && i < mostLinks; i++ {
		m, has = a.members[m.link]
	}
	if !has || m.link != "" {
		return nil, fmt.Errorf("%q in the archive: %w", name, fs.ErrNotExist)
	}
	return io.NopCloser(io.NewSectionReader(a.file, m.pos, m.size)), nil
}

func (a *archive) close() {
	_ = a.file.Close()
	_ = os.RemoveAll(a.work)
}
