package command

import (
	"encoding/json"
	"os"
	"runtime"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
	"trial/try/internal/report"
	"trial/try/internal/spec"
)

func TestTryReplaysAFailureFromAnotherProcessorByItsSituation(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	code, output := tryService(t, "--out,invoices,--artifacts,"+dir, "commit-first")
	expect(t, code, output, cli.ExitFail, "found by: app: kill after commit")
	var record report.Record
	fatal(0, json.Unmarshal(fatal(os.ReadFile(dir+"/run.json")), &record))
	if record.Origin.Architecture != runtime.GOARCH {
		t.Errorf("%+v", record.Origin)
	}
	const harmless = "brief: 1s pause app-1 for 0.1s"
	for _, c := range []struct {
		given, found, kind string
		code               int
		want               string
	}{
		{record.Faults, harmless, record.Origin.Kind, cli.ExitFail, `"occurredAgain":true.*has occurred again with the given faults`},
		{harmless, record.Origin.Faults, record.Origin.Kind, cli.ExitFail, `"occurredAgain":true.*in its situation \(app: kill after commit\) with seed 1`},
		{record.Faults, harmless, "fail once", cli.ExitFail, `"occurredAgain":false.*failed in another way`},
		{harmless, harmless, record.Origin.Kind, cli.ExitPass, `cannot be repeated exactly.*"occurredAgain":false.*has not occurred again .* with 4 seeds`},
	} {
		other := record
		other.Faults, other.Origin = c.given, report.Origin{Architecture: "s390x", Kind: c.kind, Situation: record.Origin.Situation, Faults: c.found}
		fatal(0, os.WriteFile(dir+"/run.json", fatal(json.Marshal(other)), 0o666))
		code, output = tryService(t, "--out,invoices,--json,--recorded,"+dir+"/run.json,--faults,"+c.given, "commit-first")
		expect(t, code, output, c.code, c.want)
	}
}

func TestTryStartsItselfInItsImage(t *testing.T) {
	needVirtualTime(t)
	dir, bin, outside := t.TempDir(), t.TempDir(), t.TempDir()
	t.Chdir(dir)
	image := fatal(mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, Config: v1.Config{User: "eve"}}))
	fatal(0, fatal(layout.Write("image", empty.Index)).AppendImage(image))
	fatal(0, os.WriteFile("trial.yaml", []byte("services: {app: {image: 'oci:image', volumes: ['"+outside+":/sql']}}\nload: [topic: a]"), 0o666))
	for name, value := range map[string]string{"PATH": bin, runInVariable: "own:1", "TRIAL_CACHE": t.TempDir(), "TRIAL_CONTAINER_ENGINE": "", "TOKEN": "hunter2"} {
		t.Setenv(name, value)
	}
	code, _, stderr := simrun(t, "try")
	expect(t, code, stderr, cli.ExitUsage, `neither\s+Docker\s+nor\s+Podman`)

	fatal(0, os.WriteFile(bin+"/podman", []byte("#!/bin/sh\necho 4.15.0"), 0o755))
	code, _, stderr = simrun(t, "try")
	expect(t, code, unbroken(stderr), cli.ExitUsage, "the kernel of podman is too old.*this is 4.15.0")
	if cached := fatal(os.ReadDir(os.Getenv("TRIAL_CACHE"))); len(cached) > 0 {
		t.Errorf("before the refusal the cache has got %v", cached)
	}

	fatal(0, os.WriteFile(bin+"/podman", []byte("#!/bin/sh\necho \"$@\"; test $1 != run"), 0o755))
	code, stdout, _ := simrun(t, "try", "--situations", "pairs,likely", "--artifacts", outside+"/files", "trial.yaml")
	handover := "app=" + fatal(image.ConfigName()).String()
	expect(t, code, stdout, cli.ExitFail, "^run ", "target="+dir+" ", "target="+outside+",readonly ", "target="+outside+"/files ", "--env=TOKEN ", handover,
		" own:1 try --situations=pairs --situations=likely --artifacts="+outside+"/files trial.yaml --attached\n")
	if strings.Contains(stdout, "hunter2") {
		t.Error("the command line has a secret")
	}

	code, stdout, _ = simrun(t, "try", "--for", "1m", "--corpus", outside+"/corpus")
	expect(t, code, stdout, cli.ExitFail, "target="+outside+"/corpus ", "--env=TRIAL_HOST_USER=")

	code, stdout, _ = simrun(t, "try", "--at", "end", "--exec", "ls")
	expect(t, code, stdout, cli.ExitFail, " own:1 try --at=end --exec=ls\n")

	// In the container only the cache has the image.
	fatal(0, os.RemoveAll("image"))
	t.Setenv(spec.HandoverVariable, handover)
	code, _, stderr = simrun(t, "try")
	expect(t, code, stderr, cli.ExitUsage, `no\s+user\s+"eve"`)
}
