package pack

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

// Archive is a written archive of simrun.
type Archive struct {
	Platform Platform
	Name     string
	SHA256   string
}

// WriteArchives writes an archive for each program, and a file with their checksums.
func (r *Release) WriteArchives(dir string) ([]Archive, error) {
	var archives []Archive
	var sums strings.Builder
	for _, p := range r.Programs {
		extension, format := ".tar.gz", writeTar
		if p.OS == "windows" {
			extension, format = ".zip", writeZip
		}
		name := fmt.Sprintf("simrun-%s-%s%s", r.Version, p.id(), extension)
		file, err := r.archive(name, format, append([]File{p.file()}, p.Licenses...))
		if err != nil {
			return nil, err
		}
		err = save(dir, file)
		if err != nil {
			return nil, err
		}
		sum := fmt.Sprintf("%x", sha256.Sum256(file.Data))
		fmt.Fprintf(&sums, "%s  %s\n", sum, name)
		archives = append(archives, Archive{p.Platform, name, sum})
	}
	return archives, save(dir, text("simrun-"+r.Version+".sha256", sums.String()))
}

// archive returns one file that contains others.
func (r *Release) archive(name string, format func(io.Writer, []File, time.Time) error, files []File) (File, error) {
	var b bytes.Buffer
	err := format(&b, files, r.Time.UTC())
	return File{Path: name, Data: b.Bytes()}, err
}

func (f *File) mode() int64 {
	if f.Exec {
		return 0o755
	}
	return 0o644
}

func writeTar(w io.Writer, files []File, at time.Time) error {
	z := gzip.NewWriter(w)
	t := tar.NewWriter(z)
	for _, f := range files {
		h := &tar.Header{Name: f.Path, Mode: f.mode(), Size: int64(len(f.Data)), ModTime: at, Format: tar.FormatPAX}
		if err := t.WriteHeader(h); err != nil {
			return err
		}
		if _, err := t.Write(f.Data); err != nil {
			return err
		}
	}
	if err := t.Close(); err != nil {
		return err
	}
	return z.Close()
}

func writeZip(w io.Writer, files []File, at time.Time) error {
	z := zip.NewWriter(w)
	for _, f := range files {
		h := &zip.FileHeader{Name: f.Path, Method: zip.Deflate, Modified: at}
		h.SetMode(os.FileMode(f.mode()))
		out, err := z.CreateHeader(h)
		if err != nil {
			return err
		}
		if _, err := out.Write(f.Data); err != nil {
			return err
		}
	}
	return z.Close()
}
