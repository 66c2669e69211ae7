package unittests_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/view"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// These tests have runs in which a plausible cause doesn't fit the events.

func TestARedeliveryBeforeBothEffectsExplainsNoDuplicate(t *testing.T) {
	s := newScene(t, "a")
	for range 2 {
		s.assign("app-1", false)
		s.fetch("app-1", 0)
		s.fault("kill app-1 for 1s", time.Second)
	}
	for range 2 {
		s.now += time.Second
		s.out.Add(promise.Effect{ID: "a", At: s.now, Machine: "app-1"})
		s.fault("kill app-1 for 1s", time.Second)
	}
	if text := s.broken(promise.Once).Text(); strings.Contains(text, "was redelivered") || !strings.Contains(text, "had not fetched the record since its restart") {
		t.Error(text)
	}
}

func TestALateCommitIsNotOffByOne(t *testing.T) {
	const last = 5
	for behind, isOffByOne := range map[int64]bool{0: true, 1: false} {
		s := newScene(t, "a", "b", "c", "d", "e", "f")
		s.assign("app-1", false)
		for offset := range int64(last + 1) {
			s.fetch("app-1", offset)
			s.write("app-1", offset)
			if offset < last {
				s.commit("app-1", offset, 0)
			}
		}
		s.commit("app-1", last-behind, 0)
		s.now += 2 * time.Second
		s.leave("app-1")
		s.stored = last - behind
		s.assign("app-2", false)
		for offset := s.stored; offset <= last; offset++ {
			s.fetch("app-2", offset)
			s.write("app-2", offset)
		}
		if f := s.broken(promise.Once); (f.Code == causes.LowCommit) != isOffByOne {
			t.Errorf("%d behind:\n%s", behind, f.Text())
		}
	}
}

func TestTheWarningAboutALateCommitAdvisesNoOtherOffset(t *testing.T) {
	for finished, isOffByOne := range map[int64]bool{2: true, 3: false} {
		s := newScene(t, "a", "b", "c")
		s.assign("app-1", false)
		for offset := range finished {
			s.fetch("app-1", offset)
			s.write("app-1", offset)
		}
		s.commit("app-1", 1, 0)
		s.now += 2 * time.Second
		s.leave("app-1")
		s.stored = 1
		s.assign("app-2", false)
		for offset := int64(1); offset < 3; offset++ {
			s.fetch("app-2", offset)
			s.write("app-2", offset)
		}
		b := s.checkOf(promise.AtLeastOnce)
		b.Broken()
		if all := s.audit(&oneStop{}).Duplicates(b); len(all) != 1 || strings.Contains(strings.Join(all[0].Details, " "), "plus 1") != isOffByOne {
			t.Errorf("after %d records: %+v", finished, all)
		}
	}
}

func TestAResendIsNotToldAsALateAppend(t *testing.T) {
	s := newScene(t, "k", "k")
	s.fetch("app-1", 0)
	s.fetch("app-1", 1)
	lost := func() {
		s.silent = true
		s.produce("app-1", "out", "in-0@0")
		s.silent = false
		s.disconnect("app-1")
	}
	lost()
	s.ends["out"] = 0
	s.produce("app-1", "out", "in-0@1")
	lost()
	s.fact("n1", view.Appended{TP: view.TP{Topic: "out"}, Batch: view.Batch{Base: 1, Last: 1}, AsLeader: true})
	sent := s.w.Sent()
	resent := sent[2]
	resent.Offset = 1
	var log promise.Log
	log.AddRecord("in-0@1", sent[3])
	log.AddRecord("in-0@0", resent)
	b := &promise.Check{Kind: promise.InOrderByKey, Records: sent[:2].By(promise.Record.Place), Effects: log.Effects, Sent: s.w.Sent, Output: "out", IDs: func(promise.Record) []string { return nil }}
	if !b.Broken() {
		t.Fatal("the order is accepted")
	}
	f := s.explain(b)
	cites(t, f, causes.StoredLate, ledger.Processed, ledger.Processed, ledger.Produced, ledger.Appended)
	if !strings.Contains(f.Reason, "resent it at") {
		t.Error(f.Text())
	}
}

func TestACommitAfterASeekShowsTheSeek(t *testing.T) {
	s := newScene(t, "a", "b", "c", "d")
	s.assign("app-1", false)
	s.fetchWith("app-1", 0, kmsg.FetchResponseTopicPartition{RecordBatches: append(s.batch(0, "a", 0), append(s.batch(1, "b", 0), s.batch(2, "c", 0)...)...)})
	for offset := int64(1); offset < 4; offset++ {
		s.fetch("app-1", offset)
		s.write("app-1", offset)
	}
	s.commit("app-1", 4, 0)
	s.now += time.Hour
	if f := s.broken(promise.AtLeastOnce); !strings.Contains(f.Text(), "moved its position to offset 1") {
		t.Error(f.Text())
	}
}

func TestADeadlineSaysWhetherTheRecordCanComeAgain(t *testing.T) {
	for _, isCommitted := range []bool{true, false} {
		s := started(t)
		s.fetch("app-1", 1)
		if isCommitted {
			s.commit("app-1", 2, 0)
		}
		s.now += time.Hour
		if f := s.broken(promise.Within); !strings.Contains(f.Headline, "missed the deadline") || strings.Contains(f.Headline, "may be lost") != isCommitted {
			t.Error(f.Headline)
		}
	}
}
