package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"trial/internal/release/binary"
)

// taggedClone clones the commit of the release into dir, and tags it. The go command adds version and
// commit to a binary from there.
func (r *release) taggedClone(dir, repo string) error {
	if _, err := git(repo, nil, "clone", "--quiet", repo, dir); err != nil {
		return err
	}
	_, err := git(dir, nil, "tag", "--force", "--no-sign", r.version)
	return err
}

// writeArchives builds simrun for each platform from the clone. The binaries are written to tmp.
func (r *release) writeArchives(dir, clone, tmp string, at time.Time) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	var sums strings.Builder
	for _, platform := range r.platforms {
		fmt.Fprintf(r.log, "release: building simrun for %s\n", platform)
		goos, goarch, _ := strings.Cut(platform, "/")
		bin := filepath.Join(tmp, "simrun")
		if goos == "windows" {
			bin += ".exe"
		}
		if err := binary.Build(clone, "./cmd/simrun", bin, goos, goarch, "-buildvcs=true"); err != nil {
			return err
		}
		files, err := contents(clone, bin)
		if err != nil {
			return err
		}
		name, pack := fmt.Sprintf("simrun-%s-%s-%s.tar.gz", r.version, goos, goarch), writeTar
		if goos == "windows" {
			name, pack = strings.TrimSuffix(name, ".tar.gz")+".zip", writeZip
		}
		sum, err := writeArchive(filepath.Join(dir, name), files, at, pack)
		if err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%x  %s\n", sum, name)
	}
	return os.WriteFile(filepath.Join(dir, "simrun-"+r.version+".sha256"), []byte(sums.String()), 0o666)
}

// contents returns the files of an archive: the program, the license of Trial, and those of
// everything that is compiled in.
func contents(clone, bin string) ([]file, error) {
	program, err := os.ReadFile(bin)
	if err != nil {
		return nil, err
	}
	files := []file{{filepath.Base(bin), program, true}}
	for _, name := range []string{"LICENSE", "NOTICE"} {
		text, err := os.ReadFile(filepath.Join(clone, name))
		if err != nil {
			return nil, err
		}
		files = append(files, file{name, text, false})
	}
	others, err := binary.Licenses(clone, bin)
	return append(files, file{"LICENSES-OF-DEPENDENCIES", others, false}), err
}

// writeArchive writes the files and returns the checksum of the archive.
func writeArchive(name string, files []file, at time.Time, pack func(io.Writer, []file, time.Time) error) ([]byte, error) {
	f, err := os.Create(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	sum := sha256.New()
	if err := pack(io.MultiWriter(f, sum), files, at); err != nil {
		return nil, err
	}
	return sum.Sum(nil), f.Close()
}

func (f *file) mode() int64 {
	if f.exec {
		return 0o755
	}
	return 0o644
}

func writeTar(w io.Writer, files []file, at time.Time) error {
	z := gzip.NewWriter(w)
	t := tar.NewWriter(z)
	for _, f := range files {
		h := &tar.Header{Name: f.path, Mode: f.mode(), Size: int64(len(f.data)), ModTime: at, Format: tar.FormatPAX}
		if err := t.WriteHeader(h); err != nil {
			return err
		}
		if _, err := t.Write(f.data); err != nil {
			return err
		}
	}
	if err := t.Close(); err != nil {
		return err
	}
	return z.Close()
}

func writeZip(w io.Writer, files []file, at time.Time) error {
	z := zip.NewWriter(w)
	for _, f := range files {
		h := &zip.FileHeader{Name: f.path, Method: zip.Deflate, Modified: at}
		h.SetMode(os.FileMode(f.mode()))
		out, err := z.CreateHeader(h)
		if err != nil {
			return err
		}
		if _, err := out.Write(f.data); err != nil {
			return err
		}
	}
	return z.Close()
}
