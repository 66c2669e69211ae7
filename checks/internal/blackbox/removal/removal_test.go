package removal_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/removal"
	"trial/clock"
)

// No record was sent to this partition: it has only records that were sent to a deleted topic with the same name.
func TestRecordsForADeletedTopicExpire(t *testing.T) {
	a := removal.New(&history.History{}, 0, 0)
	key, keep := checks.Part{Topic: history.TopicID{8}}, checks.Retention{ByTime: true, Time: 10 * clock.Second}
	for age, want := range map[clock.Duration]bool{9 * clock.Second: false, 11 * clock.Second: true} {
		if got := a.MayBeGone(key, keep, 0, removal.Sent{}, clock.Instant(age)); got != want {
			t.Errorf("a record of age %v may be gone: %v, want %v", age, got, want)
		}
	}
}

func TestRecordsForADeletedTopicCountForTheSizeOfTheNewOne(t *testing.T) {
	a := removal.New(&history.History{}, 0, 0)
	key, keep := checks.Part{Topic: history.TopicID{8}}, checks.Retention{BySize: true, Bytes: 1000}
	a.Allow(key, 10)
	for offset, want := range map[int64]bool{5: true, 15: false} {
		if got := a.MayBeGone(key, keep, offset, removal.Sent{}, 0); got != want {
			t.Errorf("the record at offset %d may be gone: %v, want %v", offset, got, want)
		}
	}
}

// After a loss in __transaction_state, a new producer can get an old epoch, and so the offset of an old record as a duplicate.
func TestAnAcknowledgementDoesNotMakeAnOldRecordYounger(t *testing.T) {
	h := &history.History{}
	for op, at := range []clock.Duration{clock.Second, 15 * clock.Second} {
		h.Add(history.Event{Kind: history.SendInvoked, Op: int64(op + 1), At: clock.Instant(at), Timestamp: at.Ms(), Acks: -1})
		h.Add(history.Event{Kind: history.SendDone, Op: int64(op + 1), Outcome: history.OK})
	}
	keep := checks.Retention{ByTime: true, Time: 10 * clock.Second}
	for at, want := range map[clock.Duration]bool{5 * clock.Second: true, 16 * clock.Second: false} {
		if _, got := removal.New(h, 0, 0).RequiredBelow(checks.Part{}, keep, 1, clock.Instant(at)); got != want {
			t.Errorf("at %v the record is required: %v", at, got)
		}
	}
}
