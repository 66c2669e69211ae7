package main

import (
	"os"
	"runtime"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"trial/internal/cli"
	"trial/sim/service/spec"
	"trial/sim/testkit/trytest"
)

func TestTryStartsItselfInItsImage(t *testing.T) {
	trytest.NeedVirtualTime(t)
	dir, bin, outside := t.TempDir(), t.TempDir(), t.TempDir()
	t.Chdir(dir)
	image := trytest.Must(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{User: "eve"}}))
	trytest.Must(0, trytest.Must(layout.Write("image", empty.Index)).AppendImage(image))
	trytest.Must(0, os.WriteFile("trial.yaml", []byte("services: {app: {image: 'oci:image', volumes: ['"+outside+":/sql']}}\nload: [topic: a]"), 0o666))
	for name, value := range map[string]string{"PATH": bin, "TRIAL_RUN_IN": "own:1", "TRIAL_CACHE": t.TempDir(), "TRIAL_CONTAINER_ENGINE": "", "TOKEN": "hunter2"} {
		t.Setenv(name, value)
	}
	code, _, stderr := simrun(t, "try")
	trytest.Expect(t, code, stderr, cli.ExitUsage, `neither\s+Docker\s+nor\s+Podman`)

	trytest.Must(0, os.WriteFile(bin+"/podman", []byte("#!/bin/sh\necho 4.15.0"), 0o755))
	code, _, stderr = simrun(t, "try")
	trytest.Expect(t, code, trytest.Unbroken(stderr), cli.ExitUsage, "the kernel of podman is too old.*this is 4.15.0")
	if cached := trytest.Must(os.ReadDir(os.Getenv("TRIAL_CACHE"))); len(cached) > 0 {
		t.Errorf("before the refusal the cache has got %v", cached)
	}

	trytest.Must(0, os.WriteFile(bin+"/podman", []byte("#!/bin/sh\necho \"$@\"; test $1 != run"), 0o755))
	code, stdout, _ := simrun(t, "try", "--situations", "pairs,likely", "--artifacts", outside+"/files", "trial.yaml")
	handover := "app=" + trytest.Must(image.ConfigName()).String()
	trytest.Expect(t, code, stdout, cli.ExitFail, "^run ", "target="+dir+" ", "target="+outside+",readonly ", "target="+outside+"/files ", "--env=TOKEN ", handover,
		" own:1 try --situations=pairs --situations=likely --artifacts="+outside+"/files trial.yaml --attached\n")
	if strings.Contains(stdout, "hunter2") {
		t.Error("the command line has a secret")
	}

	code, stdout, _ = simrun(t, "try", "--for", "1m", "--corpus", outside+"/corpus")
	trytest.Expect(t, code, stdout, cli.ExitFail, "target="+outside+"/corpus ", "--env=TRIAL_HOST_USER=")

	code, stdout, _ = simrun(t, "try", "--at", "end", "--exec", "ls")
	trytest.Expect(t, code, stdout, cli.ExitFail, " own:1 try --at=end --exec=ls\n")

	// In the container only the cache has the image.
	trytest.Must(0, os.RemoveAll("image"))
	t.Setenv(spec.HandoverVariable, handover)
	code, _, stderr = simrun(t, "try")
	trytest.Expect(t, code, stderr, cli.ExitUsage, `no\s+user\s+"eve"`)
}
