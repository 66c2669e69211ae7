package unittests_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/service/causes"
	"trial/sim/service/promise"
)

// elect makes a broker the leader of in-0, with a log that ends at an offset.
func (s *scene) elect(node string, end int64) {
	s.fact(node, view.BecameLeader{TP: view.TP{Topic: "in"}, Start: end})
}

func TestALossByBrokersIsNotBlamedOnACorrectConsumer(t *testing.T) {
	for name, play := range map[string]func(*scene){
		"killed before its work, and the offset is reused": func(s *scene) {
			s.fetch("app-1", 1)
			s.elect("n2", 1)
			s.fault("kill app-1 for 1s", time.Second)
			s.fetchWith("app-2", 1, s.holding(1, "later"))
			s.commit("app-2", 2, 0)
		},
		"the same leader comes back without it": func(s *scene) {
			s.elect("n1", 1)
			s.fetchWith("app-1", 1, s.holding(1, "later"))
			s.commit("app-1", 2, 0)
		},
		"the new leader has another record there": func(s *scene) {
			s.elect("n2", 5)
			s.fact("n1", view.Truncated{TP: view.TP{Topic: "in"}, To: 1, End: 2})
			s.fetchWith("app-1", 1, s.holding(1, "later"))
			s.commit("app-1", 2, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := started(t)
			play(s)
			f := s.broken(promise.AtLeastOnce)
			tells(t, f, "why broker-lost-record", noFix)
			if f.Loss != causes.NotStored {
				t.Error(f.Loss)
			}
		})
	}
}

func TestACommitWithoutWorkIsBlamedDespiteALaterLoss(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	s.elect("n2", 1)
	if f := s.broken(promise.AtLeastOnce); f.Loss == causes.NotStored {
		t.Error(f.Text())
	}
}

func TestARecordAtAReusedOffsetIsNotBlamedOnTheNextOwner(t *testing.T) {
	s := newScene(t, "a")
	s.fetch("app-1", 0)
	s.fetchWith("app-1", 1, s.holding(1, "lost"))
	s.commit("app-1", 2, 0)
	s.elect("n1", 1)
	s.keys = append(s.keys, "b")
	s.produce("load", "in", "b")
	s.write("app-1", 0)
	tells(t, s.broken(promise.AtLeastOnce), "why offset-reused: [^\n]*in-0 from offset 1", noFix)
	s.assign("app-2", false)
	s.fetchWith("app-2", 2, s.holding(2, "later"))
	tells(t, s.broken(promise.AtLeastOnce), "why offset-reused", "positioned app-2 in-0@2", noFix)
}

func TestALostOutputIsALossOfTheBrokersAlthoughItWasRead(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.produce("app-1", "out", "b")
	s.commit("app-1", 2, 0)
	s.topic = "out"
	s.fetchWith("app-1", 1, s.holding(1, "b"))
	s.fact("n2", view.BecameLeader{TP: view.TP{Topic: "out"}, Start: 1})
	f := s.broken(promise.AtLeastOnce)
	tells(t, f, "why broker-lost-record", noFix)
	if f.Loss != causes.LostInOutput {
		t.Error(f.Loss)
	}
}

func TestOnlyABlackoutSuggestsFlushing(t *testing.T) {
	for other, want := range map[checks.FaultKind]bool{checks.PowerFail: true, checks.Wipe: false} {
		s := newScene(t, "a")
		s.elect("n2", 0)
		s.losses = []checks.Loss{{Name: "in-0", At: clock.Instant(s.w.Brokers[len(s.w.Brokers)-1].At), Committed: 1, Copies: []checks.Copy{{By: checks.PowerFail}, {By: other}}}}
		if f := s.broken(promise.AtLeastOnce); strings.Contains(f.Advice.Text, "flush.messages=1") != want {
			t.Errorf("with %v: %q in %s", other, f.Advice.Text, f.Text())
		}
	}
}

func TestALostCommitIsNotBlamedOnTheProcessor(t *testing.T) {
	s := started(t)
	s.epoch = 1
	s.fetch("app-1", 1)
	s.write("app-1", 1)
	s.endTxn("app-1", 2)
	s.now += time.Second
	s.losses = []checks.Loss{{Name: checks.GroupTopic + "-0", At: clock.Instant(s.now), Leader: 2, Committed: 9}}
	s.epoch = 2
	s.assign("app-2", true)
	s.fetch("app-2", 1)
	s.write("app-2", 1)
	s.endTxn("app-2", 2)
	tells(t, s.broken(promise.Once), "why broker-lost-commit", "leader-elected n2 __consumer_offsets", "offset-fetch app-2 in-0@0", noFix)
}

func TestAResetAfterALossIsNotBlamedOnTheProcessor(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.write("app-1", 1)
	s.fetchWith("app-1", 2, s.holding(2, "lost"))
	s.commit("app-1", 3, 0)
	s.elect("n2", 2)
	s.fetchWith("app-1", 3, kmsg.FetchResponseTopicPartition{ErrorCode: kerr.OffsetOutOfRange.Code})
	s.fetch("app-1", 1)
	s.write("app-1", 1)
	tells(t, s.broken(promise.Once), "why broker-lost-position: [^\n]*in-0 from offset 2", "positioned app-1 in-0@1 OFFSET_OUT_OF_RANGE", noFix)
}
