//go:build unix

package oci

import (
	"fmt"
	"os"
	"runtime"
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
	recordedDocker(t)
	const ready = `. "$RECORDED/docker.sh"`
	const stopped, old = "STOPPED=1; " + ready, "KERNEL=4.15.0-20-generic; " + ready
	for _, c := range []struct {
		docker, podman, choice, image string
		pull                          bool
		want                          string
	}{
		{ready, stopped, "", "plain:1", false, "docker <nil>"},
		{ready, "echo trial:1 >tags; " + ready, "", "trial:1", false, "podman <nil>"},
		{stopped, ready, "", "trial:1", true, "podman <nil>"},
		{ready, stopped, "", "trial:1", false, "docker does not have the image trial:1"},
		{stopped, ready, "docker", "trial:1", true, "neither Docker nor Podman"},
		{old, stopped, "", "trial:1", true, "the kernel of docker is too old: virtual time on " + runtime.GOARCH},
		{old, ready, "", "trial:1", true, "podman <nil>"},
		{ready, ready, "colima", "trial:1", true, "write docker, podman"},
	} {
		if c.docker == old && !strings.HasSuffix(runtime.GOARCH, "64") {
			continue // only amd64 and arm64 have an oldest kernel
		}
		install(t, c.docker, c.podman)
		if got := fmt.Sprintln(FindEngine(t.Context(), c.choice, c.image, c.pull)); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
