package unittests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// started returns a scene in which app-1 has processed record a, and b is next.
func started(t *testing.T) *scene {
	s := newScene(t, "a", "b")
	s.fetch("app-1", 0)
	s.write("app-1", 0)
	s.commit("app-1", 1, 0)
	return s
}

func suspects(t *testing.T, b *promise.Failure, want ...string) {
	t.Helper()
	if got := xslices.Map(b.Suspects(), promise.Fault.String); !slices.Equal(got, want) {
		t.Errorf("the suspects are %q, want %q:\n%s", got, want, b.Text())
	}
}

func TestARedeliveryThatIsSkippedShowsTheFirstAttempt(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.fault("kill app-1 before send for 1s", time.Second)
	s.fetch("app-2", 1)
	s.commit("app-2", 2, 0)
	b := s.broken(promise.AtLeastOnce)
	tells(t, b, "consumed app-1 in-0@1 g\n", "fault kill app-1 before send", "consumed app-2 in-0@\\d( g)? again", "committed app-2 in-0@2",
		"fact no-output", "doubt in-flight-or-dropped: whether app-2", noFix)
	suspects(t, b, "kill app-1 before send for 1s")
}

func TestManyDeliveriesAreCounted(t *testing.T) {
	s := started(t)
	for range 20 {
		s.fetch("app-1", 1)
		s.check.Crashes = append(s.check.Crashes, promise.Crash{At: s.now + time.Second/2, Machine: "app-1", Why: "exit status 1"})
	}
	b := s.broken(promise.AtLeastOnce)
	tells(t, b, "consumed app-1 in-0@1 g\n", "exited app-1 exit status 1", "consumed app-1 in-0@1 g again", "repeats consumed x14", "consumed app-1 in-0@1 g again", "not-committed in-0@1")
	if n := strings.Count(outline(b), "\nconsumed "); n+14 != 20 {
		t.Errorf("%d deliveries are told:\n%s", n, b.Text())
	}
}

func TestALossShowsTheDependencyAndWhatTheServiceSaid(t *testing.T) {
	s := started(t)
	s.fault("kill db for 1s", time.Second)
	s.now += time.Minute
	s.fault("stop db for 30s", 30*time.Second)
	s.fault("stop cache for 30s", 30*time.Second)
	s.now += 20 * time.Second
	s.fetch("app-1", 1)
	lines := []promise.Printed{{At: 0, Text: "polled 1 record"}, {At: s.now + 5e6, Text: "polled 7 record"}, {At: s.now + 6e6, Text: "not stored: hunter2 is refused"}, {At: s.now + time.Hour, Text: "error: later"}}
	s.commit("app-1", 2, 0)
	s.fault("power db for 1s", time.Second)
	s.check.Dependencies = func(string) []string { return []string{"db"} }
	s.check.Printed = func(string) []promise.Printed { return lines }
	s.check.Hide = strings.NewReplacer("hunter2", "[hidden]").Replace
	b := s.broken(promise.AtLeastOnce)
	tells(t, b, "fault stop db for 30s", "consumed app-1 in-0@1", `output app-1 x1 not stored: \[hidden\] is refused\ncommitted app-1 in-0@2`)
	suspects(t, b, "stop db for 30s")
	if n := strings.Count(b.Text(), "printed"); n != 1 {
		t.Errorf("%d lines of output:\n%s", n, b.Text())
	}
}

func TestAStopMayOutlastItsTime(t *testing.T) {
	for wait, want := range map[time.Duration][]string{40 * time.Second: {"stop db for 2s"}, 2 * ledger.Lingering: nil} {
		s := started(t)
		s.check.Dependencies = func(string) []string { return []string{"db"} }
		s.fault("kill db for 1s", time.Second)
		s.fault("stop db for 2s", 2*time.Second)
		s.now += wait
		s.fetch("app-1", 1)
		s.commit("app-1", 2, 0)
		suspects(t, s.broken(promise.AtLeastOnce), want...)
	}
}

func TestAnErrorThatRepeatsIsTold(t *testing.T) {
	s := started(t)
	for i := 1; i <= 30; i++ {
		if text := s.broken(promise.AtLeastOnce).Text(); strings.Contains(text, "got the error") {
			t.Fatalf("after %d errors:\n%s", i-1, text)
		}
		s.fetchWith("app-1", 1, kmsg.FetchResponseTopicPartition{ErrorCode: kerr.FencedLeaderEpoch.Code})
	}
	tells(t, s.broken(promise.AtLeastOnce), "not-consumed", "error app-1 Fetch FENCED_LEADER_EPOCH x30")
	if text := s.w.RepeatedError([]string{"app-2"}, 0) + s.w.RepeatedError([]string{"app-1"}, s.now-time.Second); text != "" {
		t.Errorf("of another machine or time: %s", text)
	}
}

func TestARepetitionShowsWhyTheOffsetWasNotCommitted(t *testing.T) {
	for want, between := range map[string]func(*scene){
		"why redelivered-uncommitted: [^\n]*offset 2":                           func(s *scene) { s.fault("kill app-1 for 1s", time.Second) },
		"why redelivered-commit-rejected.*in-0@2 g rejected ILLEGAL_GENERATION": func(s *scene) { s.commit("app-1", 2, kerr.IllegalGeneration.Code) },
		"why redelivered-despite-commit: [^\n]*app-1 [^\n]*offset 2":            func(s *scene) { s.commit("app-1", 2, 0) },
		"consumed app-1 in-0@1 g again.*fault stop app-1":                       func(s *scene) { s.fetch("app-1", 1); s.fault("stop app-1 for 1s", time.Second) },
		"why redelivered-despite-commit.*committed app-1 in-0@1 g no-response": func(s *scene) {
			s.silent = true
			s.commit("app-1", 1, 0)
			s.silent = false
			s.disconnect("app-1")
			s.commit("app-1", 2, 0)
		},
	} {
		s := started(t)
		s.fetch("app-1", 1)
		s.write("app-1", 1)
		between(s)
		s.fetch("app-2", 1)
		s.write("app-2", 1)
		s.commit("app-2", 2, 0)
		b := s.broken(promise.Once)
		right := "fix no-transaction app-2"
		if strings.Contains(want, "despite") { // a transaction would have committed the same offset
			right = noFix
		}
		tells(t, b, "consumed app-1 in-0@1", "consumed app-2")
		tells(t, b, "more than once", want, "consumed app-2 in-0@\\d( g)? again", "produced app-2 n1 out-0@2", right)
	}
}

func TestAServiceWithTransactionsIsNotToldToUseOne(t *testing.T) {
	for _, c := range []struct {
		first, second int64 // the offsets in the two transactions
		want          string
	}{
		{-1, -1, "offsets-outside-transaction app-1: [^\n]*sendOffsetsToTransaction"},
		{1, 2, "offsets-outside-transaction app-1: commit offset 2"},
		{2, 2, "written-again app-1: [^\n]*in-0@1"},
	} {
		s := started(t)
		for i, offset := range []int64{c.first, c.second} {
			s.epoch = int16(i + 1)
			s.fetch("app-1", 1)
			s.write("app-1", 1)
			s.endTxn("app-1", offset)
		}
		tells(t, s.broken(promise.Once), "fix "+c.want)
	}
	s := started(t)
	s.epoch = 1
	s.fetch("app-1", 1)
	s.write("app-1", 1)
	s.write("app-1", 1)
	s.endTxn("app-1", 2)
	tells(t, s.broken(promise.Once), "why processed-twice", "consumed-once app-1", "fix written-again app-1: [^\n]*same transaction")
}

func TestAnEffectThatAStoreHasLostIsNotBlamedOnTheCommit(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.commit("app-1", 2, 0)
	seen := s.now
	s.check.Stores = []string{"db"}
	s.fault("kill db for 1s", time.Second)
	tells(t, s.broken(promise.AtLeastOnce), "fault kill db", "doubt in-flight-or-dropped: [^\n]*"+noFix)
	s.fault("power db for 1s", time.Second)
	tells(t, s.broken(promise.AtLeastOnce), "fault power db", "doubt lost-in-power-failure: whether db", noFix)
	s.check.LastSeen = map[string]time.Duration{"b": seen}
	tells(t, s.broken(promise.AtLeastOnce), "why store-lost-side-effect", "vanished", "fix not-durable db")
	s.redis("app-2", ":1", "DEL", "row:b")
	tells(t, s.broken(promise.AtLeastOnce), "no cause", "vanished", "statement app-2 db DEL row:b", noFix)
}

func TestARecordThatNobodyGotShowsWhereTheReaderBegan(t *testing.T) {
	s := newScene(t, "a", "b", "c")
	s.fetch("app-1", 0)
	s.write("app-1", 0)
	s.fetch("app-1", 2)
	s.write("app-1", 2)
	s.commit("app-1", 3, 0)
	tells(t, s.broken(promise.AtLeastOnce), `in-0@1 \(partition 0, offset 1, key "b"`, "produced load n1 in-0@1", "(positioned|not-in-log) app-1 in-0@[12]")
}

func TestAnOutputThatWasNotCommittedIsTold(t *testing.T) {
	s := started(t)
	s.fetch("app-1", 1)
	s.epoch = 1
	s.produce("app-1", "out", "b")
	s.commit("app-1", 2, 0)
	tells(t, s.broken(promise.AtLeastOnce), "produced app-1 n1 out-0@1 ok open", "committed app-1 in-0@2")
}

func TestAWrongOrderNamesTheRecordThatCameTooEarly(t *testing.T) {
	s := newScene(t, "k", "k")
	s.fetch("app-1", 0)
	s.fetch("app-1", 1)
	var log promise.Log
	log.Add(promise.Effect{ID: "in-0@1", At: s.now + time.Second, Machine: "app-1"})
	log.Add(promise.Effect{ID: "in-0@0", At: s.now + 2*time.Second, Machine: "app-1"})
	b := &promise.Check{Kind: promise.InOrderByKey, Records: s.w.Sent().By(promise.Record.Place), Effects: log.Effects}
	if !b.Broken() {
		t.Fatal("the order is accepted")
	}
	b.Sent = s.w.Sent
	f := s.explain(b)
	tells(t, f, "in-0@1 came before in-0@0", "processed app-1 in-0@1", "processed app-1 in-0@0", "single worker")
}

func TestAWrongResultNamesTheServiceThatHasFallenSilent(t *testing.T) {
	s := started(t)
	s.fault("stop app-1 for 1s", time.Second)
	lines := []promise.Printed{{At: s.now, Text: "error: the stop is slow"}, {At: s.now + 5*time.Second, Text: "error: the task has failed"}}
	s.now += time.Minute
	s.produce("load", "in", "c")
	explain := func() *promise.Failure {
		return s.explainResult(&promise.Check{Records: s.w.Sent(), Sent: s.w.Sent, Lacking: []string{"out"}, Printed: func(string) []promise.Printed { return lines }}, nil, false)
	}
	tells(t, explain(), "why stopped-producing: app-1", "fault stop app-1", "output app-1 x1 error: the task has failed")
	s.write("app-2", 1)
	tells(t, explain(), "no cause")
}
