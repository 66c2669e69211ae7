package shares

import (
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// script writes the history of one share partition with one record. Each event takes 100 ms.
type script struct {
	Run
	now clock.Instant
}

var (
	part  = checks.Part{Topic: history.TopicID{1}}
	first = history.ShareRecord{Offset: 0}
)

const lock = 5 * clock.Second

func (s *script) add(kind history.ShareKind, e history.ShareEvent) {
	e.Kind, e.Group, e.Client, e.Broker, e.Outcome = kind, "g", 1, 1, history.OK
	if e.Member != "" {
		e.Client = 101
	}
	if kind != history.ShareDeletionAsked {
		e.Topic = part.Topic
	}
	if e.Code != 0 {
		e.Outcome = history.Fail
	}
	e.At, e.Done = s.now.Add(clock.Millisecond), s.now.Add(100*clock.Millisecond)
	s.Events, s.now = append(s.Events, e), e.Done
}

func (s *script) initialize(code int16) {
	s.add(history.ShareStateInitialized, history.ShareEvent{Code: code})
}
func (s *script) ask()            { s.add(history.ShareDeletionAsked, history.ShareEvent{}) }
func (s *script) remove()         { s.add(history.ShareStateDeleted, history.ShareEvent{}) }
func (s *script) read(code int16) { s.add(history.ShareStateRead, history.ShareEvent{Code: code}) }
func (s *script) begin()          { s.initialize(0); s.read(0) }

func (s *script) acquire(member string, count int16) {
	s.add(history.ShareAcquired, history.ShareEvent{Member: member, Deliveries: count, Lock: lock, Records: []history.ShareRecord{first}})
}

func (s *script) store() {
	s.add(history.ShareStateWritten, history.ShareEvent{States: []history.ShareState{{Status: 2, Deliveries: 1}}})
}

func (s *script) accept(member string) {
	s.add(history.ShareAcked, history.ShareEvent{Member: member, Ack: history.AckAccept})
	s.store()
}

func TestRules(t *testing.T) {
	const absent, fenced = invalidRequest, fencedStateEpoch
	for _, c := range []struct {
		name, violated string
		play           func(s *script)
	}{
		{"accepted", "", func(s *script) { s.begin(); s.acquire("a", 1); s.accept("a") }},
		{"final without an acknowledgement", "S1", func(s *script) { s.begin(); s.acquire("a", 1); s.store() }},
		{"delivered after its accept", "S2", func(s *script) { s.begin(); s.acquire("a", 1); s.accept("a"); s.now += 9e9; s.acquire("b", 2) }},
		{"delivered during a lock", "S3", func(s *script) { s.begin(); s.acquire("a", 1); s.acquire("b", 2); s.accept("b") }},
		{"delivered after a lock", "", func(s *script) { s.begin(); s.acquire("a", 1); s.now += 9e9; s.acquire("b", 2); s.accept("b") }},
		{"a count is skipped", "S4", func(s *script) { s.begin(); s.acquire("a", 2); s.accept("a") }},
		{"a read lacks a write", "S5 S9", func(s *script) { s.begin(); s.acquire("a", 1); s.accept("a"); s.read(0) }},
		{"after retention", "", func(s *script) { s.begin(); s.acquire("a", 1); s.accept("a"); s.read(0); s.StateExpired = true }},
		{"never delivered", "S9", func(s *script) { s.begin() }},
		{"a missed assignment", "", func(s *script) { s.begin(); s.Missed = s.Due }},
		{"a missed assignment in another group", "S9", func(s *script) { s.begin(); s.Missed = []Key{{"h", part}} }},
		{"a late deletion", "", func(s *script) { s.initialize(0); s.ask(); s.initialize(0); s.remove(); s.read(absent) }},
		{"no initialization after a deletion", "S9", func(s *script) { s.initialize(0); s.ask(); s.remove(); s.read(absent) }},
		{"no state without a deletion", "S9", func(s *script) { s.initialize(0); s.read(absent) }},
		{"the epoch of a deleted group", "", func(s *script) { s.ask(); s.initialize(fenced); s.initialize(fenced); s.initialize(fenced) }},
		{"fenced without a deletion", "S9", func(s *script) { s.initialize(fenced); s.initialize(fenced); s.initialize(fenced) }},
	} {
		s := &script{Run: Run{
			Brokers: 1, Due: []Key{{"g", part}}, Settings: []Settings{{Broker: 1, Group: "g", Limit: 5, Lock: lock, Earliest: true}},
			Logs: map[checks.Part]*Log{part: {Records: []Record{{ShareRecord: first}}, HW: 1, End: 1, Stable: 1}},
		}}
		c.play(s)
		s.At = s.now
		var got []string
		for _, e := range Check(&s.Run, &checks.Allowances{Recovered: 1}).Evaluations() {
			if e.Failed > 0 {
				got = append(got, e.Rule)
			}
		}
		if !slices.Equal(got, strings.Fields(c.violated)) {
			t.Errorf("%s: violated %v, want %q", c.name, got, c.violated)
		}
	}
}

func TestOnlyCorruptionExplainsAStateThatNobodyStored(t *testing.T) {
	for damaged, want := range map[string]bool{"t-0": true, checks.ShareTopic + "-0": false} {
		s := script{Run: Run{Brokers: 1, Settings: []Settings{{Broker: 1, Group: "g", Limit: 5, Lock: lock}}}}
		s.initialize(0)
		s.add(history.ShareStateRead, history.ShareEvent{Start: 77})
		found := Check(&s.Run, &checks.Allowances{Damage: []checks.Damage{{Partition: damaged}}})
		if got := found.Rule("S5").Failed > 0; got != want {
			t.Errorf("damage in %s: %v", damaged, found.Violations())
		}
	}
}

// A transaction without a marker (case T) blocks read_committed members, even after retention has deleted its records.
func TestADeletedOpenTransactionExplainsMissingProgress(t *testing.T) {
	for _, open := range []bool{false, true} {
		s := script{Run: Run{
			Brokers: 1, Due: []Key{{"g", part}}, Settings: []Settings{{Broker: 1, Group: "g", Limit: 5, Lock: lock, Earliest: true, Committed: true}},
			Logs: map[checks.Part]*Log{part: {Records: []Record{{ShareRecord: history.ShareRecord{Offset: 1}}}, Start: 1, HW: 2, End: 2, Stable: 2}},
		}}
		s.begin()
		s.At = s.now
		deleted := checks.Weakness{Kind: weakness.MissingMarker, Part: part, Ranges: []checks.Range{{From: 0, To: 1}}, Open: open}
		found := Check(&s.Run, &checks.Allowances{Recovered: 1, Unmarked: []checks.Weakness{deleted}})
		if explained := found.Rule("S9").Failed == 0; explained != open {
			t.Errorf("the transaction is open: %v; violations %v", open, found.Violations())
		}
	}
}

func TestADeletedRecordOnDiskSaysNothingAboutADelivery(t *testing.T) {
	other := first
	other.LeaderEpoch++
	for start, failures := range []int{1, 0} {
		s := script{Run: Run{
			Brokers: 1, Settings: []Settings{{Broker: 1, Group: "g", Limit: 5, Lock: lock, Earliest: true}},
			Logs: map[checks.Part]*Log{part: {Records: []Record{{ShareRecord: other}}, Start: int64(start), HW: 1, End: 1, Stable: 1}},
		}}
		s.begin()
		s.acquire("m", 1)
		if found := Check(&s.Run, &checks.Allowances{}); int(found.Rule("S6").Failed) != failures {
			t.Errorf("log start offset %d: violations %v", start, found.Violations())
		}
	}
}
