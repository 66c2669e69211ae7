package all_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/history"
	"trial/checks/internal/histest"
	"trial/clock"
	"trial/internal/data/xslices"
)

// Each history violates a guarantee on Kafka, except where kafka is "".
func TestADescribedEngineFailsOnlyByGuarantees(t *testing.T) {
	a, b, acksAll := histest.ID(1, 1), histest.ID(1, 2), histest.All
	at := histest.At
	// member adds the assignment of the partition, which the client has asked for just before.
	member := func(h *histest.H, client, generation, session int32) {
		h.Later(clock.Second)
		h.Assign(client, generation, session)
		e := &h.Events[len(h.Events)-1]
		e.Timestamp = int64(e.At) - 1
	}
	dumpCorrupt := func(h *histest.H) {
		h.Dump(at(a, 0))
		e := &h.Events[len(h.Events)-2]
		e.Record, e.Bad = 0, "checksum"
	}
	for _, c := range []struct {
		name, kafka, described string
		events                 func(h *histest.H)
	}{
		{"a gap", "L3", "D1", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 2)
			h.Dump(at(a, 0), histest.Slot{}, at(b, 0))
		}},
		{"a loss behind a gap", "L3", "D1 L3", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 2)
			h.Dump(at(a, 0), histest.Slot{})
		}},
		{"an acknowledgement with a wrong offset", "L3", "L1", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 0)
			h.Dump(at(a, 0), at(b, 0))
		}},
		{"a wrong offset of a record that is deleted later", "L2", "L1 L8", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 0)
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, 1, b, 0)
			h.Sent(histest.ID(1, 3), acksAll, 2)
			h.Dump(histest.Slot{}, histest.Slot{}, at(histest.ID(1, 3), 0))
		}},
		{"a wrong offset, and a loss", "L3", "L1 L3", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 0)
			h.Sent(histest.ID(1, 3), acksAll, 0)
			h.Dump(at(a, 0), at(b, 0))
		}},
		{"a wrong offset, and a loss after a delivery", "L2", "L1 L7", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 0)
			h.Sent(histest.ID(1, 3), acksAll, 0)
			h.Deliver(1, 2, histest.ID(1, 3), 0)
			h.Dump(at(a, 0), at(b, 0))
		}},
		{"a wrong offset, also with acks=1", "L10", "L1", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 0)
			h.Sent(histest.ID(2, 1), histest.One, 0)
			h.Dump(at(a, 0), at(b, 0), at(histest.ID(2, 1), 0))
		}},
		{"a delivery with a wrong offset", "L2", "L1", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 1)
			h.Deliver(1, 0, b, 0)
			h.Dump(at(a, 0), at(b, 0))
		}},
		{"a corrupt batch that is fetched again", "L6", "L9", func(h *histest.H) {
			h.Bad(1, 0, "checksum")
			h.Bad(1, 0, "checksum")
		}},
		{"a corrupt value that is processed", "G7", "L9", func(h *histest.H) {
			member(h, 1, 1, 1)
			h.Position(1, 0, history.WhyPolicy)
			h.Bad(1, 0, "checksum")
			h.Process(1, 0, 0)
		}},
		{"a corrupt value in the final log", "L3", "L9", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			dumpCorrupt(h)
		}},
		{"a corrupt value, and a loss", "L3", "L3 L9", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 1)
			dumpCorrupt(h)
		}},
		{"a wrong earliest offset", "L3", "L8", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Sent(b, acksAll, 1)
			h.Dump(histest.Slot{}, at(b, 0))
		}},
		{"a wrong earliest offset for a moment", "", "L8", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Told(h.Query(-2, false), 1, -1)
			h.Dump(at(a, 0))
		}},
		{"epochs of the current leader", "L1", "D2", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Deliver(1, 0, a, 1)
			h.Dump(at(a, 2))
		}},
		{"a low latest offset of an unknown leader", "LIN", "D3", func(h *histest.H) {
			h.Sent(a, acksAll, 0)
			h.Latest(0, 0)
			h.Dump(at(a, 0))
		}},
		{"generations that start again", "G5", "G4", func(h *histest.H) {
			member(h, 1, 5, 1)
			h.Commit(5, 0, history.OK)
			h.Lose(5, 1)
			member(h, 1, 1, 2)
			h.Commit(1, 0, history.OK)
		}},
		{"a revocation in a generation whose number repeats", "G5", "G4", func(h *histest.H) {
			member(h, 1, 2, 1)
			h.Commit(2, 0, history.OK)
			h.Lose(2, 1)
			member(h, 2, 3, 2)
			h.Lose(3, 2)
			member(h, 1, 1, 3)
			h.Commit(2, 0, history.OK)
			h.Events[len(h.Events)-2].Session = 3
		}},
		{"a zombie with a higher generation", "", "G4 G5", func(h *histest.H) {
			member(h, 1, 5, 1)
			h.Commit(5, 0, history.OK)
			member(h, 2, 1, 2)
			h.Client = 1
			h.Commit(5, 0, history.OK)
		}},
		{"a second owner in one generation", "", "G5", func(h *histest.H) {
			member(h, 1, 1, 1)
			member(h, 2, 1, 2)
			h.Client = 1
			h.Commit(1, 0, history.OK)
		}},
		{"producer epochs that start again", "T5", "", func(h *histest.H) {
			h.Ready(2, "x", 7, 4)
			h.Ready(1, "x", 7, 0)
			txn := h.Begin(1)
			h.Sent(a, histest.In(txn), 0)
			h.End(txn, true, history.OK)
		}},
	} {
		h := histest.New()
		c.events(h)
		violated := func(described bool) []string {
			found := all.CheckHistory(&h.History, checks.Allowances{Described: described}).Violations
			return xslices.Union(xslices.Map(found, func(v checks.Violation) string { return v.Rule }))
		}
		if got := violated(false); c.kafka != "" && !slices.Contains(got, c.kafka) {
			t.Errorf("%s on Kafka: %v, want %s", c.name, got, c.kafka)
		}
		if got := strings.Join(violated(true), " "); got != c.described {
			t.Errorf("%s on a described engine: %q, want %q", c.name, got, c.described)
		}
	}
}

func TestOnlyAnErrorOfTheRequestIsACertainRefusal(t *testing.T) {
	for err, certain := range map[*kerr.Error]bool{
		kerr.CorruptMessage: false, kerr.NotEnoughReplicas: true, kerr.UnknownServerError: false, kerr.ProducerFenced: true,
	} {
		s, refused := newScene(), histest.ID(1, 3)
		s.p.FromOutside(all.Outside{Described: true})
		s.h.Done(s.h.Send(refused, histest.All), history.Fail, -1)
		s.h.Events[len(s.h.Events)-1].Err = err.Code
		s.h.Dump(histest.At(histest.ID(1, 1), 0), histest.At(histest.ID(1, 2), 0), histest.At(refused, 0))
		if got := rules(t, s.end()); slices.Contains(got, "L5") != certain {
			t.Errorf("a record is in the log after %s: broken rules %v", err.Message, got)
		}
	}
}

func TestALowLatestOffsetFailsUnlessItsLeaderMayBeDeposed(t *testing.T) {
	h, id := histest.New(), histest.ID(1, 1)
	h.Sent(id, histest.All, 0)
	h.Latest(0, -1)
	h.Dump(histest.At(id, 0))
	for next, want := range map[int32]bool{1: true, 2: false} {
		known := checks.KnownPartition{Epochs: []checks.LeaderEpoch{{Leader: 1}, {Epoch: 1, Leader: next}}}
		found := all.CheckHistory(&h.History, checks.Allowances{Described: true, Partitions: map[checks.Part]checks.KnownPartition{histest.Part: known}}).Violations
		if slices.ContainsFunc(found, func(v checks.Violation) bool { return v.Rule == "L8" }) != want {
			t.Errorf("with the next leader %d: %v", next, found)
		}
	}
}
