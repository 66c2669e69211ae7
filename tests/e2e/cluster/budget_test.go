package cluster_test

import (
	"testing"

	"trial/faults"
	"trial/sim/cluster"
)

// n1 and n3 are running again, but their old sessions have not expired. The metadata still describe
// their previous incarnations, and their new registrations will remove them from ISR and ELR. If n2
// lost data now, no replica with all records could be elected.
func TestBudgetCountsOnlyThoseThatServe(t *testing.T) {
	for _, elr := range []bool{false, true} {
		p, err := cluster.Draw(1, cluster.Options{Mode: cluster.Budget, Set: []cluster.Setting{{Key: "broker.session.timeout.ms", Value: "9000"}}})
		if err != nil {
			t.Fatal(err)
		}
		p.ELR = elr
		p.Faults, err = faults.Parse("8s kill n1 for 0.05s\n8.1s kill n3 for 0.05s\n9s power n2 for 1s\n")
		if err != nil {
			t.Fatal(err)
		}
		if r := cluster.Run(p, cluster.RunOptions{}); r.Failed() || r.Faults != 2 || r.Skipped != 1 {
			t.Errorf("elr %v: %s; %d faults struck and %d were skipped, want 2 and the power failure", elr, r.Sentence(), r.Faults, r.Skipped)
		}
	}
}

func TestPowerMayFailDuringADelayOnlyOnASafeConfiguration(t *testing.T) {
	for _, c := range []struct {
		elr, minISR, earlier string
		skipped              int64
	}{{"true", "2", "", 0}, {"true", "1", "", 1}, {"false", "2", "", 1}, {"true", "2", "3.5s kill n3 for 0.1s\n", 1}} {
		p, err := cluster.ParsePlan("plan 1\nseed 1\nmode budget\nfor 10s\nbrokers 3\nelr " + c.elr + `
net latency=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=1ms bytes.per.ms=500000
set broker.session.timeout.ms=2000
set broker.heartbeat.interval.ms=500
topic t partitions=1 replicas=3 min.insync.replicas=` + c.minISR + `
client c1 producer rate=5 request.ms=2000
faults
3s hold replication from rest for 6s
` + c.earlier + "8s power n2 for 0.5s\n")
		if err != nil {
			t.Fatal(err)
		}
		if r := cluster.Run(p, cluster.RunOptions{}); r.Failed() || r.Skipped != c.skipped {
			t.Errorf("%+v: %s; %d faults were skipped", c, r.Sentence(), r.Skipped)
		}
	}
}
