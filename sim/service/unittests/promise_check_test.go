package unittests_test

import (
	"strings"
	"testing"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// checkOf returns a check whose records and effects have the letters of two texts as their ids.
func checkOf(kind promise.Kind, records, effects string) *promise.Check {
	b := &promise.Check{Title: "p", Kind: kind, Sent: func() promise.Records { return nil }}
	for i, id := range records {
		b.Records = append(b.Records, promise.Record{Topic: "t", Offset: int64(i), Value: string(id)})
	}
	var log promise.Log
	for _, id := range effects {
		log.Add(promise.Effect{ID: string(id)})
	}
	b.Effects = log.Effects
	return b
}

// found returns the failure of a check outside a scene, or an empty one.
func found(b *promise.Check) *promise.Failure {
	if b.Sent == nil {
		b.Sent = func() promise.Records { return nil }
	}
	if !b.Broken() {
		return &promise.Failure{}
	}
	return newScene(nil).explain(b)
}

func TestEachPromiseAllowsItsNumbersOfEffects(t *testing.T) {
	const none, twice, stray = promise.Lost, promise.Repeated, promise.Stray
	for effects, want := range map[string][4]promise.Symptom{ // for at least once, once, at most once, and within
		"abc":  {},
		"cab":  {},
		"ab":   {none, none, "", none},
		"":     {none, none, "", none},
		"abcb": {"", twice, twice, ""},
		"aab":  {none, none, twice, none},
		"abcx": {"", stray, stray, ""},
		"xyz":  {promise.Unmatched, promise.Unmatched, promise.Unmatched, promise.Unmatched},
	} {
		for i, kind := range []promise.Kind{promise.AtLeastOnce, promise.Once, promise.AtMostOnce, promise.Within} {
			b := checkOf(kind, "abc", effects)
			if got := found(b).Kind; got != want[i] {
				t.Errorf("%s with the effects %q: %q, want %q", kind, effects, got, want[i])
			}
		}
	}
}

func TestAFailureNamesTheFirstRecordAndCountsAll(t *testing.T) {
	if f := found(checkOf(promise.AtLeastOnce, "abcd", "ac")); f.Affected != 2 || f.Checked != 4 || f.Record.Offset != 1 {
		t.Errorf("%d of %d, the first is %v", f.Affected, f.Checked, f.Record)
	}
	if b := checkOf(promise.Once, "aab", "ab"); b.Broken() {
		t.Errorf("records with one id need one effect together: %s", found(b).Headline)
	}
	if f := found(checkOf(promise.Once, "aab", "aab")); !strings.Contains(f.Headline, "The 3 records have only 2 ids") {
		t.Errorf("%q", f.Headline)
	}
}

func TestWhichRecordsWithoutAnAcknowledgementMayHaveAnEffect(t *testing.T) {
	for _, c := range []struct {
		txn     *wiretap.Txn
		unknown bool
		want    promise.Symptom
	}{
		{nil, false, ""},
		{&wiretap.Txn{State: wiretap.TxnEnding}, false, ""},
		{&wiretap.Txn{State: wiretap.TxnOpen}, false, promise.Uncommitted},
		{&wiretap.Txn{State: wiretap.TxnAborted}, true, promise.Uncommitted},
	} {
		b := checkOf(promise.Once, "a", "ax")
		b.Unknown, b.Sent = c.unknown, func() promise.Records {
			return promise.Records{withSend(promise.Record{Value: "x"}, ledger.Send{Outcome: history.Info, Txn: c.txn})}
		}
		if got := found(b).Kind; got != c.want {
			t.Errorf("%+v: %q, want %q", c.txn, got, c.want)
		}
	}
	b := checkOf(promise.Once, "a", "ax")
	b.Unknown = true
	if b.Broken() {
		t.Errorf("with Unknown: %s", found(b).Headline)
	}
}

func TestADeadLetterIsTheEffectOfARecordThatHasNoOther(t *testing.T) {
	for letters, want := range map[string]bool{"t-0@1": false, "t-0@1 t-0@1 t-0@0": false, "t-0@0": true, "t-0@7": true} {
		b := checkOf(promise.Once, "ab", "a")
		for place := range strings.FieldsSeq(letters) {
			b.Effects = append(b.Effects, promise.Effect{Letter: place})
		}
		if b.Broken() != want {
			t.Errorf("letters for %s: %q", letters, found(b).Headline)
		}
	}
}

func TestAnExcuseCoversOnlyAMissingEffect(t *testing.T) {
	for effects, want := range map[string]bool{"ac": false, "a": true, "abbc": true} {
		b := checkOf(promise.Once, "abc", effects)
		b.Excuses = func(r promise.Record) bool { return r.Value == "b" }
		if broken := b.Broken(); broken != want {
			t.Errorf("%s: %q", effects, found(b).Headline)
		} else if spared, note := b.Excused(); !broken && (len(spared) != 1 || !strings.Contains(note, "t-0@1")) {
			t.Errorf("%s: %v, %q", effects, spared, note)
		}
	}
}

func TestOnlyCrashesOfOneMachineAfterTheFaultsAreALoop(t *testing.T) {
	var crashes []promise.Crash
	for i := range time.Duration(6) {
		crashes = append(crashes, promise.Crash{At: i, Machine: "a", Why: "exit status 1"}, promise.Crash{At: i, Machine: "b" + i.String(), Why: "exit status 2"})
	}
	if f := promise.CrashLoop("p", crashes, 0); f.Replica != "a" || !strings.HasPrefix(f.Headline, "p: a has crashed 6 times") {
		t.Errorf("%s: %s", f.Replica, f.Text())
	}
	if f := promise.CrashLoop("p", crashes, 1); f != nil {
		t.Error(f.Text())
	}
}

func TestAFieldIsFoundByItsPath(t *testing.T) {
	const value = `{"order":{"id":12345678901234567890,"items":[{"sku":"a\u00e4"}],"0":true}}`
	for path, want := range map[string]string{
		"order.id": "12345678901234567890", "order.items.0.sku": "aä", "order.0": "true", "order.items.1.sku": "", "order.items.-1": "", "order.id.x": "", "id": "",
	} {
		for _, prefix := range []string{"", "\x00\x00\x00\x00\x07"} {
			if got := promise.Field(path)(promise.Record{Value: prefix + value}); got != want {
				t.Errorf("%s: %q, want %q", path, got, want)
			}
		}
	}
}

func TestAFaultOfSeveralNodesIsOneLine(t *testing.T) {
	var all promise.Faults
	all.Add(1, 0, parseFault("kill leader of t-0, controller for 1s"), []string{"n1"})
	all.Add(1, 0, parseFault("kill leader of t-0, controller for 1s"), []string{"n2"})
	all.Add(2, 0, parseFault("stop service 2 for 1s"), []string{"app-2"})
	if len(all) != 2 || all[0].WithNodes() != "kill leader of t-0, controller for 1s (n1, n2)" || all[1].WithNodes() != "stop app-2 for 1s" {
		t.Errorf("%+v", all)
	}
}

func TestAFaultConcernsOnlyTheNodesThatItHit(t *testing.T) {
	f := promise.Fault{Spec: parseFault("kill leader of invoices-1 before send of app-1 for 1s"), Nodes: []string{"n2"}}
	if !f.Ends("n2") || f.Ends("app-1") || !f.Names("app-1") || f.Ends("invoices-1") || f.Names("invoices-1") {
		t.Errorf("%v on n2 is taken for the end of an instance that only has the name of the partition, or the injection point", f)
	}
}

func TestAnIDCanBuildOnTheEarlierOne(t *testing.T) {
	one := promise.Records{{Key: "k", Value: "v"}}
	both := append(one.By(promise.Key), one...).By(func(r promise.Record) string { return r.ID() + "!" })
	if both[0].ID() != "k!" || both[1].ID() != "v!" {
		t.Errorf("the ids are %q and %q", both[0].ID(), both[1].ID())
	}
}

func TestAnOmittedRecordHasTheIDOfItsTopic(t *testing.T) {
	for effects, isStray := range map[string]bool{"abc": false, "abx": true} {
		b := checkOf(promise.Once, "a", effects)
		refunds := promise.Records{withSend(promise.Record{Topic: "refunds", Key: "b"}, ledger.Send{}), withSend(promise.Record{Topic: "refunds", Key: "c", Value: "x"}, ledger.Send{})}
		b.Records, b.Sent = append(b.Records, refunds[:1].By(promise.Key)...), func() promise.Records { return refunds }
		if got := found(b).Kind; (got == promise.Stray) != isStray {
			t.Errorf("the effects %s give %q", effects, got)
		}
	}
}

func TestSentRecordsAreDecodedAgainOnlyAfterAChange(t *testing.T) {
	s := newScene(t, "a")
	s.epoch = 1
	s.produce("app-1", "out", "a")
	open := s.w.Sent()
	if again := s.w.Sent(); &again[0] != &open[0] {
		t.Error("the same batches were decoded twice")
	}
	s.endTxn("app-1", -1)
	if committed := s.w.Sent(); open[1].At != 0 || committed[1].At == 0 {
		t.Errorf("acknowledged at %v before the commit, and at %v after it", open[1].At, committed[1].At)
	}
}
