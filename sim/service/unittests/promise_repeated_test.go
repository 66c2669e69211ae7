package unittests_test

import (
	"testing"
	"time"

	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

func TestACommitOfTheFinishedOffsetIsAMistakeOfItsOwn(t *testing.T) {
	for plus, want := range []identity.Cause{"commit-too-low", "no-transaction"} {
		s := newScene(t, "a", "b", "c")
		for offset := range int64(3) {
			s.fetch("app-1", offset)
			s.write("app-1", offset)
			s.commit("app-1", min(offset+int64(plus), 2), 0)
		}
		s.fault("kill app-1 for 1s", time.Second)
		s.assign("app-2", false)
		s.fetch("app-2", 2)
		s.write("app-2", 2)
		if f := s.broken(promise.Once); f.Advice.Cause != want {
			t.Errorf("want %s, got %s: %s", want, f.Advice.Cause, f.Text())
		}
	}
}

func TestARequeuedRecordKeepsItsPlaceInTheOrder(t *testing.T) {
	record := func(offset int64, value, producer string) promise.Record {
		return withSend(promise.Record{Topic: "in", Offset: offset, Key: "k", Value: value}, ledger.Send{Producer: producer})
	}
	for producer, isBroken := range map[string]bool{"app-2": true, "load": false} {
		records := promise.Records{record(0, "a", "load"), record(1, "b", "load"), record(2, "a", producer)}.By(func(r promise.Record) string { return r.Value })
		b := promise.Check{Kind: promise.InOrderByKey, Records: records, Effects: []promise.Effect{{ID: "b", Machine: "app-1"}, {ID: "a", Machine: "app-1", Index: 1}}}
		if b.Broken() != isBroken {
			t.Errorf("with a copy from %s: %q", producer, found(&b).Headline)
		}
	}
}
