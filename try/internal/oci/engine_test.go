//go:build unix

package oci

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// install hides the engines of this computer behind scripts, which run in the returned folder.
func install(t *testing.T, docker, podman string) (dir string) {
	dir = t.TempDir()
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for name, script := range map[string]string{"docker": docker, "podman": podman, "buildah": "exit 1"} {
		ok(0, os.WriteFile(dir+"/"+name, []byte("#!/bin/sh\ncd "+dir+` && echo "$@" >>calls`+"\n"+script), 0o700))
	}
	return dir
}

func TestAnEngineMustWorkAndHaveTheImage(t *testing.T) {
	const stopped, bare, ready, old = "exit 1", "test $1 = version", "", "echo 4.15.0-20-generic"
	for _, c := range []struct {
		docker, podman, choice string
		pull                   bool
		want                   string
	}{
		{bare, ready, "", false, "podman <nil>"},
		{stopped, bare, "", true, "podman <nil>"},
		{bare, stopped, "", false, "docker does not have the image trial:1"},
		{stopped, ready, "docker", true, "neither Docker nor Podman"},
		{old, stopped, "", true, "the kernel of docker is too old: virtual time on " + platform.Architecture},
		{old, "echo 6.12.5-linuxkit", "", true, "podman <nil>"},
		{ready, ready, "colima", true, "write docker, podman"},
	} {
		if c.docker == old && !strings.HasSuffix(platform.Architecture, "64") {
			continue // only amd64 and arm64 have an oldest kernel
		}
		install(t, c.docker, c.podman)
		if got := fmt.Sprintln(FindEngine(t.Context(), c.choice, "trial:1", c.pull)); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// snapOfDocker has the containerd store, which knows an image only by its tags and its manifest. It cannot use a hidden folder.
const snapOfDocker = `
case "$*" in */.cache/* | *wrong*) echo no such stage or file; exit 1 ;; esac
case $1 in
build) for x; do case $x in --tag=*) echo "${x#*=}" >>tags ;; --file=-) cat >>calls ;; --file=*) cat "${x#*=}" >>calls ;; esac; done ;;
image) grep -qxF "$5" tags && echo sha256:abc ;;
save) test "$2" = sha256:abc && cat image.tar ;;
esac
`

func TestAnEngineBuildsAndSavesOnce(t *testing.T) {
	dir := install(t, snapOfDocker, "exit 1")
	s := ok(Open(dir+"/.cache", Options{Mirror: "127.0.0.1:0", Progress: io.Discard}))
	ok(0, os.Mkdir(dir+"/out", 0o700))
	ok(0, os.WriteFile(dir+"/D", []byte("FROM file\n"), 0o600))
	ok(0, tarball.WriteToFile(dir+"/image.tar", ok(name.NewTag("app")), imageOf(tarOf("a=1"))))
	built := ok(s.Build(t.Context(), Build{Context: dir, Dockerfile: "D", Args: []string{"A=b"}}, "", "app"))
	found := ok(s.Get(t.Context(), "app", ""))
	ok(s.Build(t.Context(), Build{Context: dir, Inline: "FROM inline\n"}, "", ""))
	ok(s.Build(t.Context(), Build{Context: dir, Dockerfile: "D", Without: dir + "/out"}, "", ""))
	calls := strings.ReplaceAll(string(ok(os.ReadFile(dir+"/calls"))), dir, ".")
	for text, n := range map[string]int{"\nsave": 1, "--file=./D --tag=app --build-arg=A=b .\n": 1, "FROM inline": 1, "FROM file": 2} {
		if strings.Count(calls, text) != n {
			t.Errorf("want %d of %q in\n%s", n, text, calls)
		}
	}
	if left := ok(os.ReadDir(dir + "/out")); built.text("a") != "1" || found.ID != built.ID || len(left) > 0 {
		t.Error(built, found, left)
	}
	_, err := s.Build(t.Context(), Build{Context: dir, Target: "wrong"}, "", "")
	expectError(t, err, "no such stage")
	_, err = newStore(t, noEngine).Build(t.Context(), Build{Context: dir}, "", "")
	expectError(t, err, "needs Docker, Podman or Buildah")
}
