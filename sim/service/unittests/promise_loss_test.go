package unittests_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/sim/report/recording"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
)

// resets lets a machine find no committed offset, and ask for the end of the partition.
func (s *scene) resets(machine string) {
	s.exchange(machine, 7, &kmsg.OffsetFetchRequest{Group: "g"},
		&kmsg.OffsetFetchResponse{Topics: []kmsg.OffsetFetchResponseTopic{{Topic: s.topic, Partitions: []kmsg.OffsetFetchResponseTopicPartition{{Offset: -1}}}}})
	s.exchange(machine, 4, &kmsg.ListOffsetsRequest{Topics: []kmsg.ListOffsetsRequestTopic{{Topic: s.topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: -1}}}}},
		&kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{Topic: s.topic, Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: 1}}}}})
}

// goesOn finishes the second record.
func (s *scene) goesOn(machine string) {
	s.fetch(machine, 1)
	s.write(machine, 1)
	s.commit(machine, 2, 0)
}

// losses has a scene for each way to lose a record, with its place and a pattern for its outline.
var losses = map[string]struct {
	play func(*scene)
	want causes.Loss
	why  string
}{
	"an election": {func(s *scene) {
		s.w.Brokers = append(s.w.Brokers, recording.BrokerEvent{Kind: recording.Elected, At: 5 * time.Second, Node: "n2", In: wiretap.Partition{Topic: "in"}})
	}, causes.NotStored, "why broker-lost-record: [^\n]*n2"},
	"the position is committed before the first fetch": {func(s *scene) {
		s.resets("app-1")
		s.commit("app-1", 1, 0)
		s.goesOn("app-1")
	}, causes.Skipped, "why reset-to-latest"},
	"a reset after a kill": {func(s *scene) {
		s.fetch("app-1", 0)
		s.fault("kill app-1 for 1s", time.Second)
		s.resets("app-2")
		s.goesOn("app-2")
	}, causes.Skipped, "why reset-to-latest: [^\n]*app-2"},
	"the offset of another partition": {func(s *scene) { s.commit("app-1", 2, 0) }, causes.Skipped, "why committed-unread"},
	"a commit during the send": {func(s *scene) {
		s.fetch("app-1", 0)
		s.commit("app-1", 1, 0)
		s.unanswered("app-1", 0)
		s.fault("kill app-1 for 1s", time.Second)
	}, causes.CommittedEarly, "why commit-before-work: [^\n]*killed"},
	"a kill without any sign of work": {func(s *scene) {
		s.fetch("app-1", 0)
		s.commit("app-1", 1, 0)
		s.fault("kill app-1 for 1s", time.Second)
	}, causes.CommittedEarly, "no cause.*doubt in-flight-or-dropped"},
	"a commit before a retry": {func(s *scene) {
		s.fetch("app-1", 0)
		s.unanswered("app-1", 0)
		s.disconnect("app-1")
		s.commit("app-1", 1, 0)
		s.fetch("app-1", 0)
		s.fault("kill app-1 for 1s", time.Second)
		s.goesOn("app-2")
	}, causes.CommittedEarly, "why commit-before-work.*no-response.*committed.* again"},
	"a position in a store": {func(s *scene) {
		s.fetch("app-1", 0)
		s.fault("kill app-1 for 1s", time.Second)
		s.goesOn("app-1")
	}, causes.Skipped, "why restarted-past-record"},
	"a filter after the send of a dead replica": {func(s *scene) {
		s.fetch("app-1", 0)
		s.unanswered("app-1", 0)
		s.fault("kill app-1 for 1s", time.Second)
		s.now += time.Minute
		s.fetch("app-2", 0)
		s.commit("app-2", 1, 0)
	}, causes.GivenUp, "why commit-without-output.*fact delivered-late"},
	"a key of another record": {func(s *scene) {
		s.fetch("app-1", 0)
		call := promise.Call{At: s.now + time.Second, Machine: "app-1", Status: 200, Key: "0"}
		s.check.Calls = func(string) []promise.Call { return []promise.Call{call} }
		s.goesOn("app-1")
	}, causes.LostInOutput, "why idempotency-key-reused"},
	"a filter": {func(s *scene) {
		s.fetch("app-1", 0)
		s.goesOn("app-1")
	}, causes.GivenUp, "why commit-without-output"},
	"an ignored delivery": {func(s *scene) {
		s.fetch("app-1", 0)
		s.unanswered("app-1", 0)
		s.disconnect("app-1")
		s.goesOn("app-1")
	}, causes.LostInOutput, "why send-not-retried.*n1 out-0@-1 no-response"},
	"a send that hangs": {func(s *scene) {
		s.assign("app-1", false)
		s.fetch("app-1", 0)
		s.unanswered("app-1", 0)
		s.now += time.Hour
	}, causes.StillWaiting, "fact stalled: app-1[^\n]*no requests"},
	"an owner that does not fetch": {func(s *scene) { s.assign("app-1", false) }, causes.StillWaiting, "why not-fetching"},
	"no consumer":                  {func(*scene) {}, causes.StillWaiting, "why no-consumer: [^\n]*in-0"},
}

func TestEachLossHasItsPlace(t *testing.T) {
	for name, c := range losses {
		s := newScene(t, "a", "b")
		c.play(s)
		f := s.broken(promise.AtLeastOnce)
		waits := f.Explanation().Waits
		tells(t, f, c.why)
		if f.Loss != c.want || waits != (c.want == causes.StillWaiting) || waits == (f.Harm() == promise.SilentLoss) {
			t.Errorf("%s: want %s with %q; the harm is %s:\n%s", name, c.want, c.why, f.Harm().Name(), f.Text())
		}
	}
}

// Stored baselines match these signs, so a better story must leave them alone.
func TestEachLossHasItsSign(t *testing.T) {
	want := map[string]promise.Sign{
		"the position is committed before the first fetch": identity.Reset, "a reset after a kill": identity.Reset, "the offset of another partition": identity.Unread,
		"an election": identity.Pending, "a send that hangs": identity.Pending, "an owner that does not fetch": identity.Pending, "no consumer": identity.Pending,
	}
	for name, c := range losses {
		s := newScene(t, "a", "b")
		c.play(s)
		if got := s.broken(promise.AtLeastOnce).Observed; len(got) != 1 || got[0] != cmp.Or(want[name], identity.Consumed) {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAStoryHasItsOnlyFaultAndNoLateChatter(t *testing.T) {
	s := newScene(t, "a")
	s.fault("kill n3 for 1s", time.Second)
	s.assign("app-1", false)
	s.check.Printed = func(string) []promise.Printed {
		return []promise.Printed{{At: 9 * time.Minute, Text: "Node 3 disconnected."}}
	}
	f := s.broken(promise.AtLeastOnce)
	if text := f.Text(); !strings.Contains(outline(f), "fault kill n3") || strings.Contains(text, "disconnected") || len(f.Suspects()) > 0 {
		t.Error(text)
	}
}
