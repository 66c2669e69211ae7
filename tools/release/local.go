package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"golang.org/x/mod/semver"

	"trial/tools/release/pack"
)

// localTime is the time of the files in local packages, which belong to no commit.
var localTime = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// prepareLocal checks and completes the options of -local.
func (r *release) prepareLocal(platforms string) (err error) {
	if r.module+r.image+platforms != "" {
		return errors.New("-local builds packages only for this machine: leave out -module, -image and -platforms")
	}
	r.version = cmp.Or(r.version, "v0.0.0")
	if semver.Canonical(r.version) != r.version {
		return fmt.Errorf("-version %s: write one such as v0.2.0", r.version)
	}
	r.dir, err = filepath.Abs(cmp.Or(r.dir, "dist"))
	if err != nil {
		return err
	}
	r.names.MavenGroup = cmp.Or(r.names.MavenGroup, "trial")
	r.names.Downloads = cmp.Or(r.names.Downloads, fileURL(filepath.Join(r.dir, "archives")))
	r.platforms, err = parsePlatforms(runtime.GOOS + "/" + runtime.GOARCH)
	return err
}

// fileURL returns the address of an absolute path, without characters that a shell or XML would read.
func fileURL(path string) string {
	u := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(path), "/")}
	return strings.NewReplacer("$", "%24", "&", "%26", ";", "%3B").Replace(u.String())
}

// writeLocal packs the working tree. It keeps the user's compiler flags, so it shares the build cache with go install.
func (r *release) writeLocal(stdout io.Writer) error {
	mod, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	root := filepath.Dir(strings.TrimSpace(string(mod)))
	tmp, err := os.MkdirTemp("", "release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	fmt.Fprintln(r.log, "release: building simrun; the first build takes some minutes")
	bin, platform := filepath.Join(tmp, "simrun"), r.platforms[0]
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", bin, "./cmd/simrun")
	build.Dir, build.Stderr = root, r.log
	build.Env = append(os.Environ(), "GOOS="+platform.OS, "GOARCH="+platform.Arch)
	err = build.Run()
	if err != nil {
		return fmt.Errorf("building simrun in %s, which must be a clone of Trial: %w", root, err)
	}
	program, err := readProgram(platform, root, bin)
	if err != nil {
		return err
	}
	return r.writePackages(stdout, &pack.Release{Time: localTime, Source: os.DirFS(filepath.Join(root, "packages")), Programs: []pack.Program{program}})
}
