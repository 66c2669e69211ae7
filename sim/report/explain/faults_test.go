package explain

import (
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/sim/report/recording"
)

// The sentence about a fault names the file with whose operation it began.
func TestAFaultNamesItsFile(t *testing.T) {
	const restart = clock.Instant(3 * clock.Second)
	for want, e := range map[string]checks.FaultEvent{
		" lost power just after the rename of quorum-state and restarted 2s later": {Kind: checks.PowerFail, Hit: "just after the rename of quorum-state"},
		" was killed just before the sync of x.log and restarted 2s later":         {Kind: checks.Kill, Hit: "just before the sync of x.log"},
		" had a disk error during the append to x.index":                           {Kind: checks.DiskFail, Hit: "the append to x.index"},
		" had slow disk operations, first the append to x.index":                   {Kind: checks.Slow, Hit: "the append to x.index"},
		" had a disk error": {Kind: checks.DiskFail},
		"":                  {Kind: checks.Slow},
	} {
		e.Node, e.At = 2, clock.Instant(clock.Second)
		tell := &teller{r: &recording.Recording{Changes: []checks.FaultEvent{e, {Kind: checks.Restart, Node: 2, At: restart}}}, at: restart}
		if got := tell.words(&e, 2); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
