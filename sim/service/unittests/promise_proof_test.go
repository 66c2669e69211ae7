package unittests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// cites requires the cause of a failure, and that the short report shows events of some kinds as its proof.
func cites(t *testing.T, f *promise.Failure, code promise.Code, kinds ...ledger.Kind) {
	t.Helper()
	proof := xslices.Filter(briefEvents(f), func(e promise.Event) bool { return e.Proves })
	if got := xslices.Map(proof, func(e promise.Event) ledger.Kind { return e.Kind }); f.Code != code || !slices.Equal(got, kinds) {
		t.Errorf("the cause is %q with the proof %q, want %q with %q:\n%s", f.Code, got, code, kinds, f.Text())
	}
}

func TestARetryThatAKillCutShortNeedsARerun(t *testing.T) {
	s := newScene(t, "a", "b")
	s.fetch("app-1", 0)
	s.unanswered("app-1", 0)
	s.disconnect("app-1")
	s.goesOn("app-1")
	s.fault("kill app-1 for 1s", time.Second)
	unsure := s.broken(promise.AtLeastOnce)
	cites(t, unsure, "")
	if kill := unsure.FirstLoss().Kill; !unsure.FirstLoss().NeedsRerun() || !kill.Is(s.faults[0]) {
		t.Errorf("the interruption is %v", kill)
	}
	s.w.Rerun = ledger.RerunLost
	cites(t, s.broken(promise.AtLeastOnce), causes.SendDropped, ledger.Produced, ledger.Committed)
	s.w.Rerun = ledger.RerunProcessed
	f := s.broken(promise.AtLeastOnce)
	cites(t, f, causes.EarlyCommit, ledger.Consumed, ledger.Committed, ledger.FaultInjected)
	omits(t, f, string(ledger.NotRetried))
	if f.Loss != causes.CommittedEarly {
		t.Errorf("the loss is %s", f.Loss)
	}
}

func TestARerunThatLosesTheRecordAgainShowsThatItWasDropped(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	s.fault("stop app-1 for 1s", time.Second)
	s.w.Rerun = ledger.RerunLost
	cites(t, s.broken(promise.AtLeastOnce), causes.NoOutput, ledger.Consumed, ledger.Committed)
}

func TestAMarkerIsBlamedAlthoughTheLastStatementOnlyReadsIt(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.redis("app-1", "+OK", "SET", "b", "1")
	s.fault("kill app-1 for 1s", time.Second)
	s.fetch("app-2", 1)
	s.redis("app-2", ":1", "EXISTS", "b")
	s.commit("app-2", 2, 0)
	cites(t, s.broken(promise.AtLeastOnce), causes.MarkedEarly, ledger.Statement, ledger.FaultInjected)
}

func TestAMarkerInTheSimulatedDatabaseIsBlamed(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.check.Transactions = []*wiretap.Statement{{Machine: "app-1", Sent: s.now + 2*latency, Writes: true, Args: []string{"b", "seen"}}}
	s.fault("kill app-1 for 1s", time.Second)
	s.fetch("app-2", 1)
	s.commit("app-2", 2, 0)
	cites(t, s.broken(promise.AtLeastOnce), causes.MarkedEarly, ledger.Statement, ledger.FaultInjected)
}

func TestAFailedOffsetFetchIsNotCalledAMissingOffset(t *testing.T) {
	latest := func(s *scene, offset int64) {
		s.exchange("app-1", 4, &kmsg.ListOffsetsRequest{Topics: []kmsg.ListOffsetsRequestTopic{{Topic: "in", Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: -1}}}}},
			&kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{Topic: "in", Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: offset}}}}})
	}
	for _, fails := range []bool{true, false} {
		s := newScene(t, "a", "b")
		s.resets("app-1")
		s.fetch("app-1", 0)
		s.write("app-1", 0)
		s.commit("app-1", 1, 0)
		if fails {
			s.exchange("app-1", 7, &kmsg.OffsetFetchRequest{Group: "g"}, &kmsg.OffsetFetchResponse{ErrorCode: kerr.CoordinatorLoadInProgress.Code})
		}
		latest(s, 2)
		s.fetchWith("app-1", 2, kmsg.FetchResponseTopicPartition{})
		if f := s.broken(promise.AtLeastOnce); fails {
			cites(t, f, causes.LookupFailed, ledger.BrokerError, ledger.Positioned)
		} else { // the lookup without a result came before the commit, so it does not explain this jump
			cites(t, f, "")
		}
	}
}

func TestARecordThatExpiredAfterAFetchIsNotBlamedOnTheConsumer(t *testing.T) {
	for code, removal := range map[promise.Code]engine.Fact{causes.Deleted: view.LogStartMoved{TP: view.TP{Topic: "in"}, To: 1}, causes.NotInLog: view.LogCleaned{TP: view.TP{Topic: "in"}, To: 3}} {
		s := newScene(t, "a", "b")
		s.assign("app-1", false)
		s.fault("stop app-1 for 3m", 3*time.Minute)
		s.fetch("app-1", 0) // during the shutdown
		s.now += 3 * time.Minute
		s.produce("load", "in", "a")
		s.fact("n1", removal)
		s.assign("app-1", false)
		s.fetchWith("app-1", 0, s.holding(1, "b"))
		s.write("app-1", 1)
		s.commit("app-1", 2, 0)
		if f := s.broken(promise.AtLeastOnce); f.Code != code || f.Loss != causes.NotStored || !slices.Equal(f.Observed, []promise.Sign{identity.Consumed}) {
			t.Errorf("want %s, with the sign that baselines store; got %v:\n%s", code, f.Observed, outline(f))
		}
	}
}

func TestADuplicateStartsFromTheEviction(t *testing.T) {
	for name, c := range map[string]struct {
		why     string
		wait    time.Duration
		fault   string
		timeout string // "" if there is no eviction
	}{
		"a session timeout":   {"expired", 0, "", "10s (session.timeout.ms)"},
		"a rebalance timeout": {"late", 0, "", "20s (its rebalance timeout"},
		"a poll timeout":      {"left", 20 * time.Second, "", "20s (max.poll.interval.ms)"},
		"an ordinary leave":   {"left", 0, "", ""},
		"a dead member":       {"expired", 0, "kill app-1 for 1s", ""},
	} {
		s := started(t)
		s.exchange("app-1", 5, &kmsg.JoinGroupRequest{Group: "g", SessionTimeoutMillis: 10_000, RebalanceTimeoutMillis: 20_000}, &kmsg.JoinGroupResponse{})
		s.assign("app-1", false)
		s.fetch("app-1", 1)
		if s.now += c.wait + time.Second; c.fault != "" {
			s.fault(c.fault, time.Second)
		}
		s.fact("n1", view.GroupMemberRemoved{Group: "g", ID: "app-1", Why: c.why})
		s.write("app-1", 1)
		s.assign("app-2", false)
		s.fetch("app-2", 1)
		s.write("app-2", 1)
		f := s.broken(promise.Once)
		if c.timeout == "" {
			cites(t, f, causes.Uncommitted, ledger.Consumed, ledger.Consumed)
		} else if cites(t, f, causes.Evicted, ledger.Removed, ledger.Consumed); !strings.Contains(f.Reason, c.timeout) {
			t.Errorf("%s: %s", name, f.Reason)
		}
	}
}

func isStalled(f *promise.Failure) bool {
	return slices.ContainsFunc(f.Facts, func(x promise.Remark) bool { return x.Code == causes.Stalled })
}

func TestAStallStartsFromTheErrorAndTheThreadThatExited(t *testing.T) {
	s := started(t)
	s.assign("app-1", false)
	s.fetch("app-1", 1)
	s.commit("app-1", 1, kerr.UnknownMemberID.Code)
	failed := s.now + time.Second
	s.check.Printed = func(string) []promise.Printed {
		return []promise.Printed{{At: failed, Text: "consumer failed"}, {At: failed + time.Minute, Text: "health check: 0 errors"}}
	}
	s.check.ThreadExit = func(_ string, printed time.Duration) time.Duration {
		return map[time.Duration]time.Duration{failed: failed + 1}[printed]
	}
	s.now += time.Hour
	f := s.broken(promise.AtLeastOnce)
	cites(t, f, causes.ThreadExited, ledger.Consumed, ledger.BrokerError, ledger.Output, ledger.ThreadEnd)
	tells(t, f, "why thread-exited: [^\n]*UNKNOWN_MEMBER_ID", "output app-1 x1 consumer failed\nthread-end")

	s.check.Printed = nil
	if f = s.broken(promise.AtLeastOnce); f.Code != "" || !isStalled(f) {
		t.Errorf("an error alone gave the stall the cause %q", f.Code)
	}

	s.commit("app-1", 1, 0)
	f = s.broken(promise.AtLeastOnce)
	if f.Code != "" || !isStalled(f) || len(f.Facts) == 0 { // it has got over that error
		t.Errorf("the cause is %q, with the facts %v", f.Code, f.Facts)
	}
	retrying := *f
	retrying.Refine((*causes.Explanation).KeepsRetrying)
	cites(t, &retrying, causes.Retrying, ledger.Consumed)
	f.Refine(func(x *causes.Explanation) { x.MetError(false) })
	cites(t, f, causes.ErrorThenSkip, ledger.Consumed)
}

// inOrder returns the failure of InOrderByKey for a scene whose inputs have one key, and whose outputs have their places as keys.
func (s *scene) inOrder(stored ...int) *promise.Failure {
	s.t.Helper()
	sent := s.w.Sent()
	inputs := xslices.Filter(sent, func(r promise.Record) bool { return r.Topic == "in" })
	var log promise.Log
	for _, i := range stored {
		log.AddRecord(sent[len(inputs)+i].Key, sent[len(inputs)+i])
	}
	b := &promise.Check{Kind: promise.InOrderByKey, Records: promise.Records(inputs).By(promise.Record.Place), Effects: log.Effects, Sent: s.w.Sent, Output: "out", IDs: func(r promise.Record) []string { return []string{r.Key} }}
	if !b.Broken() {
		s.t.Fatal("the order is accepted")
	}
	return s.explain(b)
}

func TestAFrozenInstanceIsNotToldToStopWorking(t *testing.T) {
	for late, isToldToStop := range map[int]bool{1: false, 2: true} {
		s := newScene(t, "k", "k", "k")
		s.assign("app-1", false)
		s.fetch("app-1", 0)
		s.fetch("app-1", 1)
		s.assign("app-2", false)
		s.fetch("app-2", 2)
		s.produce("app-2", "out", "in-0@2")
		for _, id := range []string{"in-0@0", "in-0@1"}[:late] {
			s.produce("app-1", "out", id)
		}
		f := s.inOrder([]int{0, 1, 2}[:1+late]...)
		cites(t, f, causes.LateWork, ledger.Assigned, ledger.Processed)
		if strings.Contains(f.Advice.Text, "stop processing") != isToldToStop || !strings.Contains(f.Advice.Text, "transaction") {
			t.Errorf("after %d late outputs: %s", late, f.Advice.Text)
		}
	}
}

func TestAnOutputIsTimedByItsAppend(t *testing.T) {
	s := newScene(t, "k", "k")
	s.fetch("app-1", 0)
	s.fetch("app-1", 1)
	for _, x := range []struct {
		id     string
		offset int64
	}{{"in-0@0", 1}, {"in-0@1", 0}} {
		s.ends["out"] = x.offset
		s.produce("app-1", "out", x.id)
	}
	s.now += time.Minute
	s.fact("n1", view.Appended{TP: view.TP{Topic: "out"}, Batch: view.Batch{Base: 1, Last: 1}, AsLeader: true})
	cites(t, s.inOrder(1, 0), causes.StoredLate, ledger.Processed, ledger.Processed, ledger.Appended)
}

func TestARecordIsConsumedWhenPollReturnsIt(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	fetchedAt := s.now + latency
	s.commit("app-1", 2, 0)
	delivery := func() promise.Event {
		return *xslices.Find(s.broken(promise.AtLeastOnce).Events, func(e *promise.Event) bool { return e.Kind == ledger.Consumed })
	}
	if e := delivery(); e.At != fetchedAt || !strings.Contains(e.Text, "fetched") {
		t.Errorf("without polls: %+v", e)
	}
	s.w.Polled(ledger.Consumer{Machine: "app-1"}, promise.Record{Topic: "in"}, fetchedAt+7)
	if e := delivery(); e.Outcome != ledger.Discarded || s.broken(promise.AtLeastOnce).Code != "" {
		t.Errorf("after a poll of another record: %+v", e)
	}
	s.w.Polled(ledger.Consumer{Machine: "app-1"}, promise.Record{Topic: "in", Offset: 1}, fetchedAt+7)
	if e := delivery(); e.At != fetchedAt+7 || !strings.Contains(e.Text, "consumed") {
		t.Errorf("after its poll: %+v", e)
	}
}

func TestARerunCountsOnlyForItsRecord(t *testing.T) {
	lost := promise.FirstLoss{Place: "in-0@5", Acked: 5, Kill: &promise.Fault{}}
	for control, want := range map[promise.FirstLoss]promise.Rerun{
		{Place: "in-0@9", Acked: 9}:                         ledger.RerunProcessed,
		{Place: "in-0@5", Acked: 5}:                         ledger.RerunLost,
		{Place: "in-0@5", Acked: 5, Kill: &promise.Fault{}}: 0, // the next kill has cut it short
		{Place: "in-1@2", Acked: 2}:                         0, // it hides all later ones
	} {
		if got := lost.After(control); got != want {
			t.Errorf("after %+v: got %v, want %v", control, got, want)
		}
	}
}

func TestAProcessThatWasHeldUpOrShuttingDownIsNotSaidToKeepRunning(t *testing.T) {
	for name, play := range map[string]func(*scene){
		"a long outage, then a kill": func(s *scene) {
			s.fault("cut app-1 | endpoint for 5m", 5*time.Minute)
			s.fetch("app-1", 1)
			s.commit("app-1", 2, 0)
			s.now += 4 * time.Minute
			s.fault("kill app-1 for 1s", time.Second)
		},
		"a fetch and a commit during the shutdown": func(s *scene) {
			s.fault("stop app-1 for 9s", 9*time.Second)
			s.fetch("app-1", 1)
			s.commit("app-1", 2, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := started(t)
			s.assign("app-1", false)
			play(s)
			if f := s.broken(promise.AtLeastOnce); !f.FirstLoss().NeedsRerun() {
				t.Error(f.Text())
			}
			s.w.Rerun = ledger.RerunProcessed
			tells(t, s.broken(promise.AtLeastOnce), "why commit-before-work: [^\n]*(shutting down|was killed)")
		})
	}
}

func TestAnOutputAtAReusedOffsetIsALossOfTheBrokers(t *testing.T) {
	s := started(t)
	s.now += time.Second
	s.fact("n2", view.BecameLeader{TP: view.TP{Topic: "out"}})
	s.ends["out"] = 0
	s.fetch("app-1", 1)
	s.produce("app-1", "out", "b")
	s.commit("app-1", 2, 0)
	cites(t, s.broken(promise.AtLeastOnce), causes.BrokerLoss, ledger.Elected)
}

// A cause whose events the timeline never shows would be withdrawn without anybody noticing.
func TestTheTimelineShowsTheProofOfEachCause(t *testing.T) {
	again := func(s *scene) { s.assign("app-2", false); s.fetch("app-2", 1); s.write("app-2", 1) }
	for code, play := range map[promise.Code]func(*scene){
		causes.Jump: func(s *scene) { s.fetchWith("app-2", 2, s.holding(2, "c")); s.commit("app-2", 3, 0) },
		causes.CommitBeforeAck: func(s *scene) {
			s.fetch("app-1", 1)
			s.unanswered("app-1", 1)
			s.commit("app-1", 2, 0)
			s.disconnect("app-1")
		},
		causes.NoRewind: func(s *scene) {
			s.fetch("app-1", 1)
			s.epoch = 1
			s.produce("app-1", "out", "b")
			s.exchange("app-1", 3, &kmsg.EndTxnRequest{ProducerID: 5, ProducerEpoch: 1}, &kmsg.EndTxnResponse{})
			s.endTxn("app-1", 2)
		},
		causes.Exits: func(s *scene) {
			s.fetch("app-1", 1)
			s.check.Crashes = []promise.Crash{{At: s.now + time.Second, Machine: "app-1", Why: "exit status 1"}}
		},
		causes.Retrying: func(s *scene) { s.fetch("app-1", 1); s.unanswered("app-1", 1) },
		causes.CommitUnanswered: func(s *scene) {
			s.fetch("app-1", 1)
			s.write("app-1", 1)
			s.silent = true
			s.commit("app-1", 2, 0)
			s.silent = false
			again(s)
		},
		causes.TransactionFailed: func(s *scene) {
			s.fetch("app-1", 1)
			s.write("app-1", 1)
			s.addOffset("app-1", 2)
			again(s)
		},
		causes.Rewound: func(s *scene) {
			s.assign("app-1", false)
			for range 2 {
				s.fetch("app-1", 1)
				s.write("app-1", 1)
			}
		},
		causes.SeparateGroups: func(s *scene) {
			for _, machine := range []string{"app-1", "app-2"} {
				s.fetch(machine, 1)
				s.write(machine, 1)
			}
		},
		causes.TwoCopies: func(s *scene) {
			s.produce("load", "in", "b")
			for offset := range int64(2) {
				s.fetchWith("app-1", offset+1, s.holding(offset+1, "b"))
				s.write("app-1", 1)
			}
		},
		causes.NoIdempotence: func(s *scene) {
			s.fetch("app-1", 1)
			s.unanswered("app-1", 1)
			s.disconnect("app-1")
			s.write("app-1", 1)
			first := *s.out.Effects[1].Record
			first.Offset--
			s.out.AddRecord("b", first)
		},
	} {
		s := started(t)
		play(s)
		if f := s.broken(promise.Once); f.Code != code || !slices.ContainsFunc(briefEvents(f), func(e promise.Event) bool { return e.Proves }) {
			t.Errorf("want %s, got %q:\n%s", code, f.Code, f.Text())
		}
	}
}
