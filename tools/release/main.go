// Command release writes this module with the module path under which it will be published: as a
// commit, as files of a module proxy, as archives of simrun, as packages for other languages, and
// as a container image. With -local it only packs the working tree for this machine.
//
//	go run ./tools/release -module example.test/kafka/trial -version v0.2.0 -o DIR
//
// # Publishing
//
//   - repository: run "git tag v0.2.0", then push the branch and the tag. If the address already has a release, clone
//     it to DIR/repository first; the command adds a commit and never changes a tag. From version 2 on, the module path
//     ends with the major version, as in example.test/kafka/trial/v2.
//   - proxy: serve the files, or set GOPROXY=file://DIR/proxy.
//   - archives: upload them. They cover Linux, macOS and Windows on amd64 and arm64; -platforms builds fewer.
//   - image (with -image): use docker load and docker push for one platform. For both, copy the OCI layout with "skopeo
//     copy --all", or run the builder with -push in the tagged repository.
//   - python (-python-name, default trial-kafka): one wheel per platform; use twine upload.
//   - npm (-npm-name, default trial-kafka): run "npm publish FILE", platform packages first. With one platform there is
//     a single package.
//   - maven (-maven-group): serve the repository, or run "mvn deploy:deploy-file" with each POM. The POM of trial-junit
//     selects trial-simrun-OS-ARCH. Maven Central would also require signatures, Javadoc, and the developers and source
//     address in each POM.
//   - ci (-downloads, default HOMEPAGE/releases/download/VERSION): push the folder "action" as a repository and tag it.
//     It and gitlab-ci.yml contain the addresses and checksums of the archives.
//
// The Maven group and -homepage default to values derived from -module. Whatever the package names, code imports
// trial_kafka in Python and trial.junit in Java. A -local build uses your compiler flags and build cache, so its simrun
// may need your C library.
//
// # Invariants
//
//   - only committed files are released
//   - the commit and the proxy have the same files, so they have the same checksum
//   - the same commit, version, Go release and JDK give the same bytes
//
// Not here: the upload. Only go and mvn use the network, for dependencies.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"trial/tools/release/pack"
)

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
	local           bool
	platforms       []pack.Platform
	packages        []string // of packageKinds
	names           pack.Names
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
	f.BoolVar(&r.local, "local", false, "only pack the working tree for this machine, by default as v0.0.0 into dist")
	platforms := f.String("platforms", "", "`list` of platforms to build simrun for, or none (default "+platformList(pack.Platforms, ",")+")")
	packages := f.String("packages", "", "`list` of packages to write, or none (default python,npm,maven,ci)")
	r.nameFlags(f)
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
	prepare, write := r.prepare, r.write
	if r.local {
		prepare, write = r.prepareLocal, r.writeLocal
	}
	err := prepare(*platforms)
	if err != nil {
		return err
	}
	err = r.choosePackages(*packages)
	if err != nil {
		return err
	}
	return write(stdout)
}

// prepare checks and completes the options of a release that will be published.
func (r *release) prepare(platforms string) (err error) {
	if r.dir == "" {
		return errors.New("-o is missing: name a directory for the release, as in -o /tmp/release, or write -local")
	}
	if err := checkVersion(r.module, r.version); err != nil {
		return err
	}
	r.nameAfterModule()
	r.platforms, err = parsePlatforms(platforms)
	if err != nil {
		return err
	}
	r.dir, err = filepath.Abs(r.dir)
	return err
}

const usage = `Usage: go run ./tools/release -module PATH -version VERSION -o DIR
       go run ./tools/release -local

writes the committed files of this repository, with PATH as the module path, to

  DIR/repository  a git repository with a commit to tag and push. If there is a clone of
                  the address already, the commit is added to its current branch.
  DIR/proxy       files of a module proxy: serve them, or set GOPROXY=file://DIR/proxy
  DIR/archives    archives of simrun with checksums
  DIR/python      wheels with simrun and the pytest plug-in
  DIR/npm         npm packages
  DIR/maven       a Maven repository with the JUnit extension; this needs mvn and a JDK
  DIR/ci          the GitHub Action, and a job for GitLab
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

// writeBinaries writes the archives, the packages and the container image.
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
		programs, err := r.buildPrograms(clone, tmp)
		if err != nil {
			return err
		}
		err = r.writePackages(stdout, &pack.Release{Time: at, Source: os.DirFS(filepath.Join(clone, "packages")), Programs: programs})
		if err != nil {
			return err
		}
	}
	if r.image == "" {
		return nil
	}
	// The builder is a module of its own, so that users of Trial do not need its dependencies.
	cmd := exec.Command("go", "run", ".", "-o", filepath.Join(r.dir, "image"), "-tag", r.image)
	cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Join(clone, "tools", "image"), stdout, r.log
	cmd.Env = append(os.Environ(), "GOWORK=off")
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("building the image: %w", err)
	}
	return nil
}
