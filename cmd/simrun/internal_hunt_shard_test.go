package main_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"trial/cmd/simrun/internal/hunt"
)

// tests/platforms/projects/hunts gives these files to Kubernetes.
func TestManifestsAreThoseThatKubernetesChecks(t *testing.T) {
	for name, job := range map[string]hunt.Job{
		"smallest": {Completions: 1},
		"largest":  {Completions: 100_000, Parallelism: 100, Jobs: 8, Keep: true, Claim: "corpus", Args: []string{`--set=a="$(b)"`}},
		"services": {Completions: 20, Programs: true, Args: []string{"--try=compose.yaml"}, Images: "a=x@sha256:0,b=y@sha256:1", PullSecret: "registry"},
	} {
		var text bytes.Buffer
		file := filepath.Join("internal", "hunt", "testdata", name+".yaml")
		job.Image = "simrun:1"
		err := job.Write(&text)
		if err == nil && os.Getenv("UPDATE_GOLDEN") != "" {
			err = os.WriteFile(file, text.Bytes(), 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
		want, err := os.ReadFile(file)
		if err != nil || string(want) != text.String() {
			t.Errorf("%s differs (%v); write it with UPDATE_GOLDEN=1, and run .ci/full projects:\n%s", file, err, &text)
		}
	}
}
