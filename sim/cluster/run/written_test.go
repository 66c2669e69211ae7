package run

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/clock"
)

func TestARunThatWroteNearlyNothingSaysSo(t *testing.T) {
	for _, c := range []struct {
		name          string
		sent, written int
		acks          int8
		err           int16
		want          string
		refused       bool
	}{
		{"refused for their size", 1000, 6, -1, kerr.MessageTooLarge.Code, "6 of 1000 records were written; 994 of them finally failed with MESSAGE_TOO_LARGE", true},
		{"refused by a broken cluster", 1000, 6, -1, kerr.NotEnoughReplicas.Code, "994 of them finally failed with NOT_ENOUGH_REPLICAS", false},
		{"enough were written", 1000, 50, -1, kerr.MessageTooLarge.Code, "", false},
		{"too few to say", 40, 0, -1, kerr.MessageTooLarge.Code, "", false},
		{"acks=0, and nobody has seen them", 1000, 0, 0, 0, "0 of 1000 records were written", false},
	} {
		h, acked := &history.History{}, int64(0)
		for i := range c.sent {
			op, id := h.NewOp(), history.MakeID(1, uint64(i+1))
			h.Add(history.Event{Kind: history.SendInvoked, Op: op, Record: id, Acks: c.acks})
			e := history.Event{Kind: history.SendDone, Op: op, Outcome: history.OK}
			if i >= c.written && c.acks != 0 {
				e.Outcome, e.Err = history.Fail, c.err
			} else if c.acks != 0 {
				acked++
			}
			h.Add(e)
		}
		got := checkWritten(h, c.sent, acked, clock.Instant(c.sent))
		if !strings.Contains(got.note, c.want) || (got.note == "") != (c.want == "") || got.refused != c.refused {
			t.Errorf("%s: %q, by the configs: %v", c.name, got.note, got.refused)
		}
	}
}

// After a long outage one producer succeeds at once, while the records that others have queued still expire.
func TestRecordsThatWaitedForTheRecoveryDoNotCount(t *testing.T) {
	h := &history.History{}
	var first int64
	for i := range 1000 {
		op := h.NewOp()
		h.Add(history.Event{Kind: history.SendInvoked, At: clock.Instant(i), Op: op, Record: history.MakeID(1, uint64(i+1)), Acks: -1})
		switch {
		case i == 900:
			first = op
		case i == 989:
			h.Add(history.Event{Kind: history.SendDone, Op: first, Outcome: history.OK})
		case i < 10 || i >= 990:
			h.Add(history.Event{Kind: history.SendDone, Op: op, Outcome: history.OK})
		}
	}
	if got := checkWritten(h, 1000, 21, 800); got.note != "" {
		t.Error(got.note)
	}
}

func TestARunThatRecoversFromLongFaultsIsNotEmpty(t *testing.T) {
	for _, recovers := range []bool{true, false} {
		h := &history.History{}
		for i := range 1000 {
			op := h.NewOp()
			h.Add(history.Event{Kind: history.SendInvoked, At: clock.Instant(i), Op: op, Record: history.MakeID(1, uint64(i+1)), Acks: -1})
			if i < 10 || recovers && i >= 990 {
				h.Add(history.Event{Kind: history.SendDone, Op: op, Outcome: history.OK})
			}
		}
		if got := checkWritten(h, 1000, 20, 990); (got.note == "") != recovers {
			t.Errorf("the last records are written: %v, but the note is %q", recovers, got.note)
		}
	}
}
