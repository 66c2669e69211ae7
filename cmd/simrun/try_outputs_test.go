package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/sim/service/baseline"
	"trial/sim/service/oci"
	"trial/sim/service/spec"
	"trial/try/command"
)

func TestBuildsSeeNothingThatTheCommandWrites(t *testing.T) {
	t.Setenv("TRIAL_SUMMARY", "")
	var c command.TryCommand
	err := c.Command().ParseFlags([]string{"--artifacts", "failed", "--junit", "results.xml", "--corpus", "kept"})
	if err != nil {
		t.Fatal(err)
	}
	trial := &spec.Spec{Services: []*spec.Service{{Container: &spec.Container{Build: &oci.Build{}}}}}
	c.HideOutputs(trial)
	if diff := cmp.Diff([]string{"failed", "results.xml", "kept", baseline.FileName}, trial.HiddenFromBuilds()); diff != "" {
		t.Errorf("hidden from builds (-want +got):\n%s", diff)
	}
}
