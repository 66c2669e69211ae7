package partlog_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
	. "trial/checks/internal/histest"
)

// A broker sends batches from the disk without checking them, so corrupt batches may reach clients,
// which detect the corruption and fetch again. At the end the batch must be repaired if a replica has
// an intact copy.
func TestCorruptBatchesMustBeRepaired(t *testing.T) {
	for _, c := range []struct {
		name           string
		damaged, stuck bool
		final          string // the corruption that stopped the final read
		want           int
	}{
		{name: "damaged by a fault", damaged: true},
		{name: "corrupt without a fault", want: 1},
		{name: "not repaired, but an intact copy exists", damaged: true, final: "checksum is wrong", want: 1},
		{name: "not repaired, and no intact copy exists", damaged: true, stuck: true, final: "checksum is wrong"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := New()
			h.Sent(a, All, 0)
			h.Bad(1, 0, "checksum is wrong")
			if c.damaged {
				h.Bad(1, 0, "checksum is wrong") // again: the client has the same position
			}
			if c.final == "" {
				h.Dump(At(a, 0))
			} else {
				h.History.Add(history.Event{Kind: history.DumpEnd, Topic: Topic, Why: "no progress", Bad: c.final})
			}
			in := with(checks.KnownPartition{Stuck: c.stuck})
			if c.damaged {
				in.Damage = []checks.Damage{{Partition: in.Name(checks.Part{Topic: Topic}), Seq: 2, Offsets: checks.Range{To: 1}}}
			}
			r := partlog.Check(&h.History, in)
			if v := r.Findings.Violations(); len(v) != c.want || c.want > 0 && v[0].Rule != "L9" {
				t.Errorf("%d violations, want %d of L9: %v", len(v), c.want, v)
			}
		})
	}
}
