package unittests_test

import (
	"strings"
	"testing"
	"time"

	"trial/sim/service/promise"
)

func omits(t *testing.T, b *promise.Failure, text string) {
	t.Helper()
	if strings.Contains(outline(b), text) {
		t.Errorf("%q is in:\n%s", text, outline(b))
	}
}

func TestAProducerThatGoesOnHasGivenItsOutputUp(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		s := newScene(t, "a", "b")
		s.fetch("app-1", 0)
		for range 4 {
			s.unanswered("app-1", 0)
			s.disconnect("app-1")
		}
		if restarts {
			s.fault("kill app-1 for 1s", time.Second)
		}
		s.fetch("app-1", 1)
		s.write("app-1", 1)
		if b := s.broken(promise.AtLeastOnce); restarts {
			omits(t, b, "not-retried")
		} else {
			tells(t, b, "out-0@-1 no-response", "repeats produced x2", "out-0@-1 no-response", "\nnot-retried app-1 out-0@")
		}
	}
}

func TestAnOutputThatWaitsBehindAnotherIsTold(t *testing.T) {
	s := newScene(t, "a", "b")
	s.unanswered("app-1", 1)
	s.fetch("app-1", 0)
	tells(t, s.broken(promise.AtLeastOnce), "produced app-1 n1 out-0@-1 no-response", "fact no-output")
}

func TestAReplicaThatLivesButStandsStillIsTold(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	omits(t, s.broken(promise.AtLeastOnce), "no-progress")
	s.now += time.Minute
	s.commit("app-1", 1, 0)
	tells(t, s.broken(promise.AtLeastOnce), "fact no-progress: app-1 [^\n]*67.000s[^\n]* 5.000s")
	s.produce("app-1", "out", "other")
	s.now += time.Minute
	omits(t, s.broken(promise.AtLeastOnce), "no-progress")
}

func TestTheLateCommitOfAZombieIsTold(t *testing.T) {
	for want, stable := range map[string]bool{"fix no-fencing app-2: [^\n]*stable offsets": false, noFix: true} {
		s := started(t)
		s.assign("app-1", stable)
		s.fetch("app-1", 1)
		s.epoch = 1
		s.write("app-1", 1)
		s.addOffset("app-1", 2)
		s.fault("pause app-1 for 9s", 9*time.Second)
		s.assign("app-2", stable)
		s.fetch("app-2", 1)
		s.epoch = 2
		s.write("app-2", 1)
		s.endTxn("app-2", 2)
		s.epoch = 1
		s.endTxn("app-1", -1)
		tells(t, s.broken(promise.Once), "why commit-after-reassignment: app-1 [^\n]*group g[^\n]* app-2", "committed app-1 in-0@2 g ok committed", "fault pause app-1", "positioned app-2 in-0@1",
			"transaction app-2 out-0@2 committed", "transaction app-1 out-0@1 committed", "fact redelivered-transaction-open", want)
	}
}

func TestAMemberThatGotAnOutdatedOffsetIsNotBlamed(t *testing.T) {
	s := started(t)
	s.anonymous = true
	s.assign("app-1", false)
	s.fetch("app-1", 1)
	s.assign("app-2", false)
	s.epoch = 1
	s.write("app-1", 1)
	s.endTxn("app-1", 2)
	committed := promise.When(s.now + time.Millisecond)
	s.assign("app-2", false) // the response lacks that commit
	s.fetch("app-2", 1)
	s.epoch = 2
	s.write("app-2", 1)
	s.endTxn("app-2", 2)
	tells(t, s.broken(promise.Once), "redelivered-despite-commit: [^\n]*app-1 [^\n]*offset 2 at "+committed, "fix no-fencing app-1: [^\n]*member id")
}

func TestAZombieThatWritesLastIsToldFirst(t *testing.T) {
	s := started(t)
	s.anonymous = true
	s.assign("app-1", false)
	s.fetch("app-1", 1)
	s.fault("pause app-1 for 9s", 9*time.Second)
	s.assign("app-2", false)
	s.fetch("app-2", 1)
	for i, machine := range []string{"app-2", "app-1"} {
		s.epoch = int16(i + 1)
		s.write(machine, 1)
		s.endTxn(machine, 2)
	}
	tells(t, s.broken(promise.Once), "consumed app-1 in-0@1 g\n", "fault pause app-1", "consumed app-2 in-0@\\d( g)? again", "fix no-fencing app-1: [^\n]*member id")
}

func TestTwoOutputsOfOneDeliveryNeedNoTransaction(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.write("app-1", 1)
	s.write("app-1", 1)
	tells(t, s.broken(promise.Once), "why processed-twice", "consumed-once app-1", noFix)
}

func TestAProducerThatStillTriesHasNotGivenUp(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	for range 2 {
		s.unanswered("app-1", 1)
		s.disconnect("app-1")
	}
	omits(t, s.broken(promise.AtLeastOnce), "not-retried")
	s.now += time.Minute
	tells(t, s.broken(promise.AtLeastOnce), "\nnot-retried app-1\n")
}
