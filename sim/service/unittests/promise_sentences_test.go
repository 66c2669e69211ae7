package unittests_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/sim/report/recording"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

func TestEachSideEffectOfOneDeliveryIsCounted(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.write("app-1", 1)
	s.write("app-1", 1)
	tells(t, s.broken(promise.Once), "why processed-twice: [^\n]*processed it twice")
	s.write("app-1", 1)
	tells(t, s.broken(promise.Once), "why processed-twice: [^\n]*processed it 3 times", "repeats processed x1")
}

func TestTwoCopiesInOneBatchExplainADuplicate(t *testing.T) {
	s := newScene(t, "a")
	s.produce("load", "in", "a")
	s.fetch("app-1", 0)
	s.fetchWith("app-1", 1, s.holding(1, "a"))
	s.write("app-1", 0)
	s.write("app-1", 0)
	tells(t, s.broken(promise.Once), "why duplicate-in-log")
}

func TestRecordsInAnOutboxAreNotCalledUnprocessed(t *testing.T) {
	s := newScene(t, "a", "b", "c")
	for offset, id := range s.keys {
		s.fetch("app-1", int64(offset))
		s.transaction("app-1", nil, []string{"outbox", id})
	}
	s.commit("app-1", 3, 0)
	s.transaction("relay-1", []string{"outbox", "a"}, nil)
	s.write("relay-1", 0)
	if text := s.broken(promise.AtLeastOnce).Text(); strings.Contains(text, "none of") || !strings.Contains(text, "committed offset 3") {
		t.Error(text)
	}
}

func TestAnOutputAtAReusedOffsetIsNotCalledMissingFromItsTopic(t *testing.T) {
	s := newScene(t, "a", "b", "c")
	s.fetch("app-1", 0)
	s.write("app-1", 0)
	s.commit("app-1", 1, 0)
	s.fetch("app-1", 1)
	s.fetch("app-1", 2)
	s.w.Brokers = append(s.w.Brokers, recording.BrokerEvent{Kind: recording.Elected, At: s.now, Node: "n1", In: wiretap.Partition{Topic: "out"}})
	s.ends["out"] = 0
	s.produce("app-1", "out", "b")
	s.commit("app-1", 3, 0)
	b := s.checkOf(promise.AtLeastOnce)
	b.Broken()
	l := s.ledger(b)
	l.Replicas = func(string, int32) []string { return []string{"n1"} }
	f := b.ExplainIn(l)
	if tells(t, f, "did not reach a consumer of out", "why broker-lost-record", "topic out has only one replica"); strings.Contains(f.Text(), "none of") {
		t.Error(f.Text())
	}
}

func TestSkippedRecordsAreNotCalledWaiting(t *testing.T) {
	s := newScene(t, "a", "b", "c")
	s.assign("app-1", false)
	s.fetchWith("app-1", 2, kmsg.FetchResponseTopicPartition{})
	tells(t, s.broken(promise.AtLeastOnce), `2 of 3 records were lost \(and 1 more not processed yet\)`)
}

func TestASeekPastAFetchedRecordIsNoStall(t *testing.T) {
	for polled, want := range map[int64]causes.Code{0: "", 1: causes.Jump} {
		s := newScene(t, "a", "b")
		s.assign("app-1", false)
		s.fetch("app-1", 0)
		s.fetch("app-1", 1)
		s.w.Polled(ledger.Consumer{Machine: "app-1"}, promise.Record{Topic: "in", Offset: polled}, s.now+time.Second)
		s.write("app-1", 1)
		if f := s.broken(promise.AtLeastOnce); f.Code != want || strings.Contains(f.Headline, "stalled") != (want == "") {
			t.Errorf("after a poll of offset %d:\n%s", polled, f.Text())
		}
	}
}

func TestAMemberThatPollsAndFetchesNothingHasPaused(t *testing.T) {
	for library, want := range map[string]causes.Code{"librdkafka": causes.NotFetching, "kgo": ""} { // kgo stays a member while its caller hangs
		s := started(t)
		s.exchange("app-1", 3, &kmsg.ApiVersionsRequest{ClientSoftwareName: library}, &kmsg.ApiVersionsResponse{})
		s.exchange("app-1", 3, &kmsg.JoinGroupRequest{Group: "g", RebalanceTimeoutMillis: 300_000}, &kmsg.JoinGroupResponse{MemberID: "app-1"})
		s.assign("app-1", false)
		s.fetch("app-1", 1)
		failed := promise.Call{At: s.now + time.Second, Machine: "app-1", Status: 503}
		s.check.Calls = func(string) []promise.Call { return []promise.Call{failed} }
		s.now += time.Hour
		s.exchange("app-1", 1, &kmsg.HeartbeatRequest{Group: "g", MemberID: "app-1"}, &kmsg.HeartbeatResponse{})
		if f := s.broken(promise.AtLeastOnce); f.Code != want || want != "" && !strings.Contains(f.Reason, "HTTP 503") {
			t.Errorf("with %s:\n%s", library, f.Text())
		}
	}
}

func TestARedeliveryWithoutANewAttemptIsNamed(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	failed := promise.Call{At: s.now + 2*latency, Machine: "app-1", Status: 503}
	s.check.Calls = func(id string) []promise.Call { return map[string][]promise.Call{"b": {failed}}[id] }
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	tells(t, s.broken(promise.AtLeastOnce), "why attempt-not-retried: [^\n]*redelivery")
}
