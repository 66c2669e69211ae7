package control

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
	"trial/sim/testhost"
)

// Each mutant of the quorum must violate its rule within a few storms, and the same storms must
// pass without it (TestQuorumUnderFaults).
func TestQuorumMutantsBreakTheirRules(t *testing.T) {
	for id, want := range map[string][]string{
		"CTL-01": {"synced holders", "below its high watermark", "committed batch"},
		"CTL-02": {"twice", "names two batches"},
		"CTL-04": {"votes for", "two leaders"},
		"CTL-09": {"applies metadata", "another image"},
	} {
		t.Run(id, func(t *testing.T) {
			for seed := range uint64(2000) {
				if hit := brokenBy(t, seed, id, want); hit != "" {
					t.Logf("seed %d: %s", seed, hit)
					return
				}
			}
			t.Errorf("no storm shows %s", id)
		})
	}
}

func brokenBy(t *testing.T, seed uint64, id string, want []string) (hit string) {
	defer func() {
		if v := recover(); v != nil {
			hit = "assertion" // must.Hold, after the fact was emitted
		}
	}()
	mutant.Use(t, id)
	w := newWorld(testhost.Recoverable{TB: t}, seed, 3, 4, false).start()
	defer func() {
		for _, b := range w.rules.broken {
			for _, s := range want {
				if strings.Contains(b, s) {
					hit = b
				}
			}
		}
	}()
	if id == "CTL-04" {
		w.failAfterVotes()
	}
	storm(w, 60)
	w.calm()
	w.Run(10 * clock.Second)
	return hit
}

func TestWithoutCheckQuorumAnIsolatedLeaderDoesNotResign(t *testing.T) {
	mutant.Use(t, "CTL-05")
	w := newWorld(t, 3, 3, 3, false).start()
	first := w.awaitLeader(clock.Second)
	w.Isolate(first)
	w.Run(30 * clock.Second)
	if !w.prog(first).node.Active() {
		t.Error("the mutant resigned")
	}
}

func TestControllerMutantsDecideWrongly(t *testing.T) {
	alter := func(id string, change func(*controller, *kmsg.AlterPartitionRequest)) int16 {
		mutant.Use(t, id)
		w, ctl := office(t)
		cluster(ctl, 4, 4)
		partition(ctl, image.Partition{Replicas: ints(1, 2, 4), ISR: ints(1), Leader: 1, PartitionEpoch: 9})
		req := alterReq(1, ctl.workingImage.Broker(1).Epoch, 0, 9, 1, 2)
		change(ctl, req)
		return w.ask(ctl, req).(*kmsg.AlterPartitionResponse).Topics[0].Partitions[0].ErrorCode
	}
	stale := func(_ *controller, r *kmsg.AlterPartitionRequest) { r.Topics[0].Partitions[0].PartitionEpoch = 3 }
	fenced := func(_ *controller, r *kmsg.AlterPartitionRequest) {
		r.Topics[0].Partitions[0].NewEpochISR[1].BrokerID = 4
	}
	if code := alter("REP-07", stale); code != 0 {
		t.Errorf("REP-07 refuses an old partition epoch with %d", code)
	}
	if code := alter("REP-09", fenced); code != 0 {
		t.Errorf("REP-09 refuses a fenced member with %d", code)
	}
	if alter("", stale) == 0 || alter("", fenced) == 0 {
		t.Error("the honest controller accepts what the mutants accept")
	}
	mutant.Use(t, "REP-22")
	_, ctl := office(t)
	cluster(ctl, 3)
	partition(ctl, image.Partition{Replicas: ints(1, 2, 3), ISR: ints(1), Leader: 1})
	d := ctl.decide()
	ctl.removeFromAllISRs(d, removedReplica{remove: 1, unclean: image.NoLeader})
	if p := d.image().Partition("t", 0); p.Leader != 2 {
		t.Errorf("REP-22 elects %d", p.Leader)
	}
}
