package simrun

import (
	"testing"

	"trial/internal/cli"
	"trial/tests/internal/simruntest"
)

// tests/detection/commands has further surroundings.
func TestRedStaysRed(t *testing.T) {
	t.Setenv("TRIAL_CACHE", t.TempDir())
	list := []simruntest.Surrounding{
		{Name: "shards of one situation", Line: simruntest.Shards(simruntest.KillOnly)},
		{Name: "a paused hunt", Line: simruntest.Hunt + "--for 1s & sleep 0.3; kill -STOP $!; sleep 1; kill -CONT $!; wait $!", MayLack: cli.ExitStuck},
	}
	for _, s := range append(list, simruntest.Within("1s")...) {
		t.Run(s.Name, s.Check)
	}
}
