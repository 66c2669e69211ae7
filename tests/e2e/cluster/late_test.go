package cluster_test

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/faults"
	"trial/sim/cluster"
)

// Messages arrive after every kind of change, and all guarantees hold.
func TestMessagesArriveAfterEveryChange(t *testing.T) {
	t.Parallel()
	p, err := cluster.Draw(1, cluster.Options{Scenario: "acks-all", Set: []cluster.Setting{{Key: "broker.session.timeout.ms", Value: "2000"}}})
	if err != nil {
		t.Fatal(err)
	}
	p.Faults, err = faults.Parse(`
		3s late produce from clients after kill of sender for 5s
		3.1s late fetch from clients after create-partitions for 5s
		3.2s late fetch-answer from rest after create-topics for 5s
		4s late produce-answer from rest after stop of sender for 5s
		5s late produce from clients after retry by 0.2s for 5s
		5.7s late produce from clients after alter-configs for 5s
		6s late fetch from clients after reset of receiver for 5s
		7s late produce from clients after election of receiver by 0.02s for 5s
		9s late replication from rest after reelection of receiver for 5s
		11s late metadata from clients after reassignment of receiver for 5s
		13s late quorum-fetch from rest after resignation of controller for 8s
		17s late heartbeat from rest after fencing of sender for 6s
		24s late produce from clients after power of receiver for 6s`)
	if err != nil {
		t.Fatal(err)
	}
	told := 0
	r := cluster.Run(p, cluster.RunOptions{OnChange: func(e checks.FaultEvent) {
		if strings.HasSuffix(e.Text, "that arrived late") {
			told++
		}
	}})
	if r.Failed() || told < len(p.Faults) {
		t.Errorf("%d of %d late messages; %s", told, len(p.Faults), r.Sentence())
	}
	for _, f := range p.Faults {
		if probe := "late." + f.Class + "." + string(f.After.Kind); !r.Reached(probe) {
			t.Errorf("%v: the message did not arrive after the change", f)
		}
	}
}
