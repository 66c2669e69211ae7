package command

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/sim/service/baseline"
	"trial/sim/service/oci"
	"trial/sim/service/spec"
)

func TestBuildsSeeNothingThatTheCommandWrites(t *testing.T) {
	t.Setenv(summaryVariable, "")
	var c tryCommand
	err := c.command().ParseFlags([]string{"--artifacts", "failed", "--junit", "results.xml", "--corpus", "kept"})
	if err != nil {
		t.Fatal(err)
	}
	trial := &spec.Spec{Services: []*spec.Service{{Container: &spec.Container{Build: &oci.Build{}}}}}
	c.hideOutputs(trial)
	if diff := cmp.Diff([]string{"failed", "results.xml", "kept", baseline.FileName}, trial.HiddenFromBuilds()); diff != "" {
		t.Errorf("hidden from builds (-want +got):\n%s", diff)
	}
}
