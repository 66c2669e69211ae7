package replica

import (
	"testing"

	"trial/clock"
	"trial/internal/mutant"
	"trial/sim/testhost"
	"trial/sim/testkit/sweep"
)

// The checker of the property test must find each mutant within a few thousand
// random schedules, which are not made for any of them.
func TestMutantsAreFound(t *testing.T) {
	for _, id := range []string{
		"REP-01", "REP-02", "REP-03", "REP-04", "REP-06", "REP-09", "REP-11",
		"REP-18", "REP-21", "REP-25", "REP-27", "REP-28", "REP-31", "IDM-04",
		"REP-05", "REP-12", "REP-13", "REP-14",
	} {
		t.Run(id, func(t *testing.T) {
			mutant.Use(t, id)
			for seed := range uint64(max(4000, sweep.Runs(t, 4000))) {
				if j := findMutant(t, seed); j != "" {
					t.Logf("seed %d: %s", seed, j)
					return
				}
			}
			t.Errorf("nothing noticed")
		})
	}
}

// findMutant runs one schedule. A violated invariant counts, too.
func findMutant(t *testing.T, seed uint64) (failed string) {
	defer func() {
		if r := recover(); r != nil {
			if err, ok := r.(error); ok {
				failed = err.Error()
				return
			}
			panic(r)
		}
	}()
	return chaos(testhost.Recoverable{TB: t}, seed).failed
}

// With LOG-10 a consumer that waited at the end of the log gets records above
// the high watermark.
func TestLOG10ServesWhatIsNotCommitted(t *testing.T) {
	for _, id := range []string{"", "LOG-10"} {
		mutant.Use(t, id)
		c := soloLeader(t)
		n := c.leader()
		a := FetchArgs{MaxBytes: 1 << 20, MinOne: true, CurrentEpoch: -1, LastFetchedEpoch: -1, Follower: -1, FollowerEpoch: -1}
		first := n.p.Fetch(a)
		if !first.AtEnd {
			t.Fatalf("an empty log: %+v", first)
		}
		n.produce(c.batch("a", 2), 1)
		c.w.Run(clock.Millisecond)
		a.ToEnd, a.ReadOnly = first.AtEnd, true
		if r := n.p.Fetch(a); r.HW != 0 || (r.Bytes > 0) != (id != "") {
			t.Errorf("mutant %q: %+v", id, r)
		}
	}
}
