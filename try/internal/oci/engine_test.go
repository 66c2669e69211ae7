//go:build unix

package oci

import (
	"fmt"
	"os"
	"strings"
	"testing"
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
