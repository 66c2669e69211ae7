package control

import (
	"fmt"
	"testing"

	"trial/clock"
	"trial/sim/testkit/sweep"
)

func brokerStorm(t *testing.T, seed uint64, opts ...option) *testWorld {
	w := newWorld(t, seed, 3, 4, true, opts...)
	w.segmentBytes = 1000
	w.start()
	w.ready(2 * clock.Second)
	w.create("t", 6, 3, "min.insync.replicas", "2")
	w.create("u", 2, 1)
	w.create("v", 4, 2, "unclean.leader.election.enable", "true")
	storm(w, 60)
	w.calm()
	return w
}

func TestBrokersRecoverAfterFaults(t *testing.T) {
	seeds := sweep.Seeds(t, 0, 6)
	changes, fetched, cleaned := 0, 0, 0
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := brokerStorm(t, seed, func(c *Config) {
				c.ELR = seed%2 == 1
				if seed%4 > 1 { // a snapshot after every few changes, and no log below it
					c.SnapshotBytes, c.RetentionBytes = 3000, 2000
				}
			})
			// V2 and V3: an election, the expiration of the old sessions, a registration, a
			// heartbeat.
			w.Run(22*clock.Second + 9*clock.Second + 4*clock.Second)
			w.ready(0)
			for _, top := range w.image().Topics() {
				for id, p := range top.Partitions {
					if p.Leader < 0 || len(p.ISR) != len(p.Replicas) || len(p.ELR) != 0 {
						t.Errorf("%s-%d has not recovered: %+v", top.Name, id, *p)
					}
				}
			}
			for _, id := range w.nodes {
				if a, b := w.prog(id).node.Image(), w.image(); a.Offset() == b.Offset() && a.Hash() != b.Hash() {
					t.Errorf("node %d has another image", id)
				}
			}
			w.rules.check()
			changes += w.rules.seen["isr"]
			fetched += w.Probe("quorum.snapshot.fetched")
			cleaned += w.Probe("quorum.log.cleaned")
		})
	}
	if !sweep.Fixed() {
		return
	}
	if changes < len(seeds)*5 {
		t.Errorf("%d ISR changes in %d storms: the test shows little", changes, len(seeds))
	}
	if fetched == 0 || cleaned < len(seeds) {
		t.Errorf("%d snapshots were fetched, and logs were cleaned %d times in %d storms", fetched, cleaned, len(seeds))
	}
}
