// Command release writes this module with the module path under which it will be published: as a
// commit, as files of a module proxy, as archives of simrun, and as a container image.
//
//	go run ./internal/release -module example.test/kafka/trial -version v0.2.0 -o DIR
//
// # Invariants
//
//   - only committed files are released
//   - the commit and the proxy have the same files, so they have the same checksum
//   - the same commit, version and Go release give the same bytes
//
// Not here: the upload. The command sends nothing over the network.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// All platforms for which an archive of simrun can be built.
const platforms = "linux/amd64,linux/arm64,darwin/amd64,darwin/arm64,windows/amd64,windows/arm64"

func main() {
	err := run(os.Args[1:], os.Stdout, os.Stderr)
	switch {
	case errors.Is(err, flag.ErrHelp):
	case err != nil:
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// release has the options of one call.
type release struct {
	module, version string
	dir             string
	platforms       []string
	image           string // name and tag of the container image; empty: none
	log             io.Writer
}

func run(args []string, stdout, stderr io.Writer) error {
	r := &release{log: stderr}
	f := flag.NewFlagSet("release", flag.ContinueOnError)
	f.SetOutput(stderr)
	f.StringVar(&r.module, "module", "", "`path` under which users import the release, such as example.test/kafka/trial")
	f.StringVar(&r.version, "version", "", "`version` of the release, such as v0.2.0")
	f.StringVar(&r.dir, "o", "", "`directory` for the release")
	list := f.String("platforms", platforms, "archives of simrun to build, GOOS/GOARCH with commas; \"none\" builds none")
	f.StringVar(&r.image, "image", "", "also build the container image, with this `name`, such as example.test/kafka/trial:0.2.0")
	f.Usage = func() {
		fmt.Fprint(stderr, usage)
		f.PrintDefaults()
	}
	if err := f.Parse(args); err != nil {
		return err
	}
	if f.NArg() > 0 {
		return fmt.Errorf("unknown argument %q: only flags are taken, see -h", f.Arg(0))
	}
	if r.dir == "" {
		return errors.New("-o is missing: name a directory for the release, as in -o /tmp/release")
	}
	if err := checkVersion(r.module, r.version); err != nil {
		return err
	}
	var err error
	if r.platforms, err = parsePlatforms(*list); err != nil {
		return err
	}
	if r.dir, err = filepath.Abs(r.dir); err != nil {
		return err
	}
	return r.write(stdout)
}

const usage = `Usage: go run ./internal/release -module PATH -version VERSION -o DIR

writes the committed files of this repository, with PATH as the module path, to

  DIR/repository  a git repository with a commit to tag and push. If there is a clone of
                  the address already, the commit is added to its current branch.
  DIR/proxy       files of a module proxy: serve them, or set GOPROXY=file://DIR/proxy
  DIR/archives    archives of simrun with checksums
  DIR/image       the container image, with -image

`

func (r *release) write(stdout io.Writer) error {
	from, err := readCommit(".")
	if err != nil {
		return err
	}
	if from.changed {
		fmt.Fprintln(r.log, "release: the working tree has changes; only committed files are released")
	}
	name, err := newRenamer(from.files, r.module, r.version)
	if err != nil {
		return err
	}
	for i := range from.files {
		from.files[i].data = name.rename(from.files[i].path, from.files[i].data)
	}
	repo := filepath.Join(r.dir, "repository")
	branch, err := r.commit(repo, from)
	if err != nil {
		return err
	}
	proxy := filepath.Join(r.dir, "proxy")
	if err := r.writeProxy(proxy, repo, from.time); err != nil {
		return err
	}
	fmt.Fprintf(stdout, "%s %s, from commit %s\n\n", r.module, r.version, from.hash)
	fmt.Fprintf(stdout, "publish the commit:   git -C %[1]s tag %[2]s && git -C %[1]s push ADDRESS %[3]s %[2]s\n", repo, r.version, branch)
	fmt.Fprintf(stdout, "or try it from files: GOPROXY=file://%s,$(go env GOPROXY) GONOSUMDB=%s go install %s/cmd/simrun@%s\n",
		filepath.ToSlash(proxy), r.module, r.module, r.version)
	return r.writeBinaries(stdout, repo, from.time)
}

// writeBinaries writes the archives and the container image.
func (r *release) writeBinaries(stdout io.Writer, repo string, at time.Time) error {
	if len(r.platforms) == 0 && r.image == "" {
		return nil
	}
	tmp, err := os.MkdirTemp("", "release-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	clone := filepath.Join(tmp, "clone")
	if err := r.taggedClone(clone, repo); err != nil {
		return err
	}
	if len(r.platforms) > 0 {
		archives := filepath.Join(r.dir, "archives")
		if err := r.writeArchives(archives, clone, tmp, at); err != nil {
			return err
		}
		fmt.Fprintf(stdout, "archives of simrun:   %s (%s)\n", archives, strings.Join(r.platforms, ", "))
	}
	if r.image == "" {
		return nil
	}
	// The builder is a module of its own, so that users of Trial do not need its dependencies.
	cmd := exec.Command("go", "run", ".", "-o", filepath.Join(r.dir, "image"), "-tag", r.image)
	cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Join(clone, "internal", "image"), stdout, r.log
	cmd.Env = append(os.Environ(), "GOWORK=off")
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("building the image: %w", err)
	}
	return nil
}
