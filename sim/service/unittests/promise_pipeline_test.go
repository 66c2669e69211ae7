package unittests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// transaction adds one of Cluster.Transaction, which reads some values or writes others.
func (s *scene) transaction(machine string, read, written []string) {
	s.now += time.Second
	x := &wiretap.Statement{Machine: machine, Sent: s.now, Values: read, Args: written, Writes: written != nil, Changed: -1}
	if x.Writes {
		x.Txn = &wiretap.StoreTxn{Ended: s.now, Committed: true}
	}
	s.check.Transactions = append(s.check.Transactions, x)
}

func TestALossBehindAnOutboxBlamesTheLastServiceThatHadTheRecord(t *testing.T) {
	for _, isRead := range []bool{true, false} {
		s := newScene(t, "a", "b")
		for offset, id := range s.keys {
			s.fetch("app-1", int64(offset))
			s.transaction("app-1", nil, []string{"outbox", id})
			s.commit("app-1", int64(offset)+1, 0)
		}
		s.transaction("relay-1", []string{"outbox", "a"}, nil)
		s.write("relay-1", 0)
		if isRead {
			s.transaction("relay-1", []string{"outbox", "b"}, nil)
			s.transaction("relay-1", nil, []string{"tail", "2"})
			s.fault("kill relay-1 for 1s", time.Second)
		}
		f := s.broken(promise.AtLeastOnce)
		if m := f.Mistake(nil); m.Service != map[bool]string{true: "relay"}[isRead] || slices.Contains(f.Observed, identity.Stored) == isRead || !f.InPipeline() {
			t.Errorf("the entry has %+v and %v:\n%s", m, f.Observed, f.Text())
		}
		if isRead {
			cites(t, f, causes.MarkedEarly, ledger.Statement, ledger.Statement, ledger.FaultInjected)
		} else {
			cites(t, f, "")
		}
	}
}

func TestALossBeforeTheOutboxIsInThePipelineToo(t *testing.T) {
	for _, sender := range []string{"app-1", "relay-1"} {
		s := newScene(t, "a", "b")
		s.check.Machines = []string{"app-1", "relay-1"}
		s.fetch("app-1", 0)
		s.write(sender, 0)
		s.fetch("app-1", 1)
		s.commit("app-1", 2, 0)
		if f := s.broken(promise.AtLeastOnce); f.InPipeline() != (sender == "relay-1") {
			t.Errorf("if %s sends the outputs, InPipeline is %t", sender, f.InPipeline())
		}
	}
}

func TestARolledBackTransactionCountsAsAnAttempt(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*scene)
		want causes.Code
	}{
		"it goes on":           {func(s *scene) { s.fetch("app-1", 1); s.write("app-1", 1) }, causes.AttemptDropped},
		"it commits":           {func(s *scene) { s.goesOn("app-1") }, causes.AttemptDropped},
		"it does nothing more": {func(*scene) {}, causes.Stalled},
		"it is killed":         {func(s *scene) { s.goesOn("app-1"); s.fault("kill app-1 for 1s", time.Second) }, ""},
		"it tries again":       {func(s *scene) { s.check.RolledBack[0].Redone = true; s.goesOn("app-1") }, causes.NoOutput},
	} {
		s := newScene(t, "a", "b")
		s.assign("app-1", false)
		s.fetch("app-1", 0)
		s.now += time.Second
		s.check.RolledBack = []promise.Rollback{{At: s.now, Machine: "app-1", Words: []string{"a"}}}
		c.then(s)
		s.now += time.Hour
		f := s.broken(promise.AtLeastOnce)
		if (f.Code == causes.AttemptDropped) != (c.want == causes.AttemptDropped) || (f.Loss == causes.StillWaiting) != (c.want == causes.Stalled) ||
			strings.Contains(f.Text(), "connection broke") == (c.want == causes.NoOutput) || strings.Contains(f.Text(), "no attempt") {
			t.Errorf("%s: got %s, want %s:\n%s", name, f.Code, c.want, f.Text())
		}
	}
}

func TestACommitByAnotherMemberIsShown(t *testing.T) {
	s := started(t)
	s.assign("app-2", false)
	s.fetch("app-2", 1)
	s.commit("app-1", 2, 0)
	cites(t, s.broken(promise.AtLeastOnce), causes.OtherMember, ledger.Assigned, ledger.Committed)

	s.write("app-2", 1)
	s.commit("app-2", 2, 0)
	s.commit("app-1", 1, 0)
	s.stored = 1
	s.assign("app-2", false)
	s.fetch("app-2", 1)
	s.write("app-2", 1)
	tells(t, s.broken(promise.Once), "why redelivered-commit-moved-back: [^\n]*app-1 committed offset 1 after app-2 had committed offset 2")
}

func TestAnOwnerThatLeavesAPartitionOutOfItsFetchesIsNamed(t *testing.T) {
	for _, topic := range []string{"in", "out"} {
		s := started(t)
		s.assign("app-1", false)
		s.fetch("app-1", 1)
		s.now, s.topic = s.now+time.Minute, topic
		s.fetchWith("app-1", 2, kmsg.FetchResponseTopicPartition{})
		if f := s.broken(promise.AtLeastOnce); (f.Code == causes.NotFetching) != (topic == "out") {
			t.Errorf("with fetches of %s:\n%s", topic, f.Text())
		}
	}
}

func TestAProducerThatSendsNothingAfterAnErrorIsNamed(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.exchange("app-1", 7, &kmsg.ProduceRequest{Acks: -1, Topics: []kmsg.ProduceRequestTopic{{Topic: "out", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: s.batch(0, "b", 0)}}}}},
		&kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{{Topic: "out", Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: kerr.TopicAuthorizationFailed.Code}}}}})
	tells(t, s.broken(promise.AtLeastOnce), "why still-retrying")
	s.now += time.Hour
	tells(t, s.broken(promise.AtLeastOnce), "why silent-after-send-error: [^\n]*TOPIC_AUTHORIZATION_FAILED")
}

func TestACauseNamesNoKillThatCameLongAfterTheWork(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	s.fetch("app-1", 1)
	s.now += time.Hour
	s.fault("kill app-1 for 1s", time.Second)
	cites(t, s.broken(promise.AtLeastOnce), causes.EarlyCommit, ledger.Consumed, ledger.Committed)
}

func TestAKillOfABrokerAtASendIsNoKillOfTheService(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.unanswered("app-1", 1)
	s.commit("app-1", 2, 0)
	s.fault("kill n1 before send of app-1 for 1s", time.Second)
	s.disconnect("app-1")
	cites(t, s.broken(promise.AtLeastOnce), causes.CommitBeforeAck, ledger.Consumed, ledger.Produced, ledger.Committed)
}
