package reports

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
)

// The requests of a run agree with what its clients observed, and name clients by member and producer id.
func TestRequestsAgreeWithTheHistory(t *testing.T) {
	p, err := scenario.Draw(4, scenario.Options{Scenario: "groups", For: 3 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	r := recording.Run(p)
	acked := map[int32]map[int64]bool{}
	for _, e := range r.History {
		if e.Kind == history.SendDone && e.Outcome == history.OK && e.Offset >= 0 {
			if acked[e.Client] == nil {
				acked[e.Client] = map[int64]bool{}
			}
			acked[e.Client][e.Offset] = true
		}
	}
	found := 0
	for _, q := range r.Requests(0, clock.Instant(1<<62), kmsg.Produce) {
		if q.Result == "" || q.Code != 0 || q.Offset < 0 {
			continue
		}
		if q.Partition == "" || q.Answered < q.At {
			t.Errorf("%+v", q)
		}
		if acked[q.From][q.Offset] {
			found++
		}
		if q.Producer >= 0 && r.Producer(q.Producer, q.Epoch) != q.From {
			t.Errorf("producer id %d belongs to node %d, not to node %d", q.Producer, q.From, r.Producer(q.Producer, q.Epoch))
		}
	}
	if found == 0 {
		t.Error("no produce request has an offset that a client was told")
	}
	commits := 0
	for _, q := range r.Requests(0, clock.Instant(1<<62), kmsg.OffsetCommit, kmsg.TxnOffsetCommit) {
		if q.Member != "" && r.Member(q.Member) != q.From {
			t.Errorf("member %q belongs to node %d, not to node %d", q.Member, q.From, r.Member(q.Member))
		}
		commits++
	}
	if commits == 0 {
		t.Error("no offset commits")
	}
}
