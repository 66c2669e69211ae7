package control

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
)

// Each of these mutants changes the behaviour of a cluster in a way that does not occur without
// it.
func TestSynthesizedMutantsChangeWhatAClusterDoes(t *testing.T) {
	for id, shows := range map[string]func(w *testWorld) bool{
		"CTL-10": func(w *testWorld) bool { // a new process gets the broker epoch of the old one
			old := w.image().Broker(2)
			w.PowerFail(2)
			w.Run(12 * clock.Second)
			w.Start(2)
			w.Run(5 * clock.Second)
			b := w.image().Broker(2)
			return b.Incarnation != old.Incarnation && b.Epoch == old.Epoch
		},
		"SYN-V2": func(w *testWorld) bool { // a broker stays fenced after a network partition
			w.Isolate(4)
			w.Run(15 * clock.Second)
			w.HealAll()
			w.Run(15 * clock.Second)
			return !w.image().Broker(4).Active()
		},
		"SYN-V3": func(w *testWorld) bool { // a partition without a leader gets none
			only := w.create("t", 1, 1).Partitions[0].Leader
			w.PowerFail(engine.NodeID(only))
			w.Run(15 * clock.Second)
			w.Start(engine.NodeID(only))
			w.Run(15 * clock.Second)
			return w.image().Broker(only).Active() && w.image().Partition("t", 0).Leader == image.NoLeader
		},
		"SYN-V10": func(w *testWorld) bool { // no node leads the quorum for long
			_, epoch := w.prog(1).node.Leader()
			w.Run(30 * clock.Second)
			_, now := w.prog(1).node.Leader()
			return now > epoch+2
		},
		"SYN-C3": func(w *testWorld) bool { // the listeners of standby controllers get old metadata
			var seen [4]int64
			for _, id := range w.nodes {
				w.prog(id).node.OnImage(func(_, im *image.Image, _ image.Delta) { seen[id-1] = im.Offset() })
			}
			w.Run(10 * clock.Second)
			return slices.Max(seen[:]) > slices.Min(seen[:])+8
		},
	} {
		t.Run(id, func(t *testing.T) {
			run := func(id string) (*testWorld, bool) {
				mutant.Use(t, id)
				w := newWorld(t, 3, 3, 4, true).start()
				w.ready(5 * clock.Second)
				return w, shows(w)
			}
			if _, bad := run(""); bad {
				t.Fatal("the honest cluster does it, too")
			}
			w, bad := run(id)
			if !bad || w.Probe("mutant.reached") == 0 {
				t.Errorf("shown %v, probes %v", bad, w.Probes())
			}
		})
	}
}

// With CTL-03 a leader commits records in some storm before one of its own epoch is committed.
func TestCTL03CommitsRecordsOfEarlierEpochs(t *testing.T) {
	for seed := range uint64(200) {
		if hit := brokenBy(t, seed, "CTL-03", []string{"before its epoch's start"}); hit != "" {
			t.Logf("seed %d: %s", seed, hit)
			return
		}
	}
	t.Error("no storm shows it")
}

// After an unclean shutdown a broker is removed from every ELR. With REP-23 it stays.
func TestREP23KeepsAReplicaInTheELRAfterAnUncleanShutdown(t *testing.T) {
	for id, want := range map[string][]int32{"": {}, "REP-23": {2}} {
		mutant.Use(t, id)
		w, ctl := office(t)
		cluster(ctl, 3, 2)
		partition(ctl, image.Partition{Replicas: ints(1, 2, 3), ISR: ints(1), ELR: ints(2), Leader: 1})
		ctl.sess.remove(2)
		req := registerReq(2, [16]byte{9: 9}, -1)
		req.LogDirs = [][16]byte{{0: 9, 15: 2}}
		if resp := w.ask(ctl, req).(*kmsg.BrokerRegistrationResponse); resp.ErrorCode != 0 {
			t.Fatalf("code %d", resp.ErrorCode)
		}
		if p := ctl.workingImage.Partition("t", 0); !slices.Equal(p.ELR, want) {
			t.Errorf("mutant %q: eligible are %v, want %v", id, p.ELR, want)
		}
		if id != "" && (w.Probe("mutant.reached") == 0) {
			t.Errorf("probes %v", w.Probes())
		}
	}
}
