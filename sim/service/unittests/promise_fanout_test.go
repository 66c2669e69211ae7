package unittests_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/faults"
	"trial/sim/service/causes"
	"trial/sim/service/promise"
)

// ordersOf returns a check in which app-1 makes a call for each word of each order, one order every ten seconds. A word that begins with a
// dash stands for a call that fails. Each call has a timestamp and a generated id.
func ordersOf(kind promise.Kind, run int, orders ...string) *promise.Check {
	var log promise.Log
	calls := map[string][]promise.Call{}
	b := &promise.Check{Kind: kind, Others: true, Sent: func() promise.Records { return nil }, Calls: func(id string) []promise.Call { return calls[id] }}
	for i, words := range orders {
		id, at := fmt.Sprint("order-", 100+i), time.Duration(i+1)*10*time.Second
		b.Records = append(b.Records, promise.Record{Topic: "orders", Offset: int64(i), Key: id, Value: `{"items":["bolt","nut"]}`, At: at})
		for k, word := range strings.Fields(words) {
			word, failed := strings.CutPrefix(word, "-")
			content := fmt.Sprintf("%s %s at 2027-01-05T03:%02d:%02dZ id %d", word, id, run, k, 10_000_000*run+len(log.Effects))
			calls[id] = append(calls[id], promise.Call{At: at, Content: content, Effect: !failed})
			if !failed {
				log.Add(promise.Effect{ID: id, Content: content, Machine: "app-1", At: at + time.Millisecond})
			}
		}
	}
	b.Records, b.Effects = b.Records.By(promise.Key), log.Effects
	return b
}

// dependency is Disturbances in which a dependency has failed or not.
type dependency struct {
	promise.Disturbances
	failed bool
}

func (d dependency) HitOthers([]string, time.Duration, time.Duration) bool { return d.failed }

func saysNotCounted(b *promise.Check) bool {
	return slices.ContainsFunc(b.OutputNotes(""), func(n promise.Remark) bool { return n.Code == "outputs-not-counted" })
}

// differenceOf says how the outputs of a record differ from its usual ones. No other record may differ.
func differenceOf(b *promise.Check, id string) string {
	switch {
	case b.MissingOutputs("") != nil:
		return "missing"
	case b.Compared.Lacks(id):
		return "lost"
	case b.Compared.Replaced(id):
		return "replaced"
	case saysNotCounted(b):
		return "varies"
	case b.Compared.HasFindings():
		return "more"
	}
	return ""
}

func TestARecordIsComparedWithItself(t *testing.T) {
	const two, killed = "reserved confirmed", 50*time.Second + 5*time.Millisecond
	for name, c := range map[string]struct {
		kind                 promise.Kind
		usual, reversed, got string // of the fifth order; the others have two outputs
		kill                 time.Duration
		outage               bool
		want                 string
		symptom              promise.Symptom
		references           int
	}{
		"all outputs":                 {usual: two, got: two},
		"duplicates":                  {usual: two, got: two + " reserved"},
		"fewer by design":             {usual: "reserved", got: "reserved", kill: killed, references: 1},
		"interrupted":                 {usual: two, got: "reserved", kill: killed, want: "lost", symptom: promise.Lost, references: 2},
		"a duplicate replaces none":   {usual: two, got: "reserved reserved", kill: killed, want: "lost", symptom: promise.Lost, references: 2},
		"attempted":                   {usual: two, got: "reserved -confirmed", want: "lost", symptom: promise.Lost, references: 2},
		"another one was retried":     {usual: two, got: "-reserved reserved", want: "missing", references: 2},
		"nothing shows why":           {usual: two, got: "reserved", want: "missing", references: 2},
		"the process had moved on":    {usual: two, got: "reserved", kill: 65 * time.Second, want: "missing", references: 2},
		"an outage explains it too":   {usual: two, got: "reserved", kill: killed, outage: true, want: "missing", references: 2},
		"another outcome":             {usual: two, got: "declined", kill: killed, want: "replaced", references: 1},
		"it depends on other records": {usual: two, reversed: "reserved", got: "reserved", kill: killed, want: "varies", references: 2},
		"once allows them":            {kind: promise.Once, usual: two, got: two},
		"once allows a rare third":    {kind: promise.Once, usual: two + " review", got: two + " review", references: 1},
		"once allows another outcome": {kind: promise.Once, usual: two, got: "declined", want: "replaced", references: 1},
		"once forbids a new id":       {kind: promise.Once, usual: two, got: two + " confirmed", symptom: promise.Repeated},
		"once requires all":           {kind: promise.Once, usual: two, got: "reserved", kill: killed, want: "lost", symptom: promise.Lost, references: 2},
	} {
		t.Run(name, func(t *testing.T) {
			w, asked := &promise.Witness{Tap: wiretap.New()}, 0
			run := func(n int, fifth string) *promise.Check {
				return ordersOf(cmp.Or(c.kind, promise.AtLeastOnce), n, two, two, two, two, fifth, two)
			}
			b, first := run(1, c.got), ordersOf(promise.AtLeastOnce, 1, two, two)
			var all promise.Faults
			if c.kill > 0 {
				all.Add(clock.Instant(c.kill), 0, faults.Fault{Action: faults.Kill, Left: []faults.Target{{Node: "app-1"}}}, []string{"app-1"})
			}
			b.Fanout = promise.LearnFanout(first.Records, first.Effects)
			b.Compared = b.CompareOutputs(w, all, dependency{failed: c.outage}, func(reversed bool) promise.Reference {
				asked++
				if reversed {
					return run(3, cmp.Or(c.reversed, c.usual)).Reference(w)
				}
				return run(2, c.usual).Reference(w)
			})
			symptom := found(b).Kind
			if got := differenceOf(b, "order-104"); got != c.want || symptom != c.symptom || asked != c.references {
				t.Errorf("%q, symptom %q and %d references; want %q, %q and %d", got, symptom, asked, c.want, c.symptom, c.references)
			}
		})
	}
}

func TestAnInterruptionProvesNothingIfOtherRecordsLackTheOutputToo(t *testing.T) {
	w, all := &promise.Witness{Tap: wiretap.New()}, ordersOf(promise.AtLeastOnce, 2, "paid pushed", "paid pushed", "paid pushed", "paid pushed")
	b, kills := ordersOf(promise.AtLeastOnce, 1, "paid pushed", "paid", "paid pushed", "paid"), promise.Faults{{At: clock.Instant(40*time.Second + 5*time.Millisecond), Spec: parseFault("kill app-1 for 1s"), Nodes: []string{"app-1"}}}
	b.Compared = b.CompareOutputs(w, kills, dependency{}, func(bool) promise.Reference { return all.Reference(w) })
	if b.Broken() || b.MissingOutputs("") == nil {
		t.Errorf("want only a warning; the symptom is %q", found(b).Kind)
	}
}

func TestOutputsThatDifferInComputedValuesAreAllRequired(t *testing.T) {
	w, all := &promise.Witness{Tap: wiretap.New()}, ordersOf(promise.AtLeastOnce, 2, "rate rate", "rate rate", "rate rate")
	b := ordersOf(promise.AtLeastOnce, 1, "rate rate", "rate rate", "rate -rate")
	b.Fanout = promise.LearnFanout(all.Records, all.Effects)
	b.Compared = b.CompareOutputs(w, nil, dependency{}, func(bool) promise.Reference { return all.Reference(w) })
	if got := found(b).Kind; got != promise.Lost {
		t.Errorf("the symptom is %q", got)
	}
}

func TestOnceSaysThatItCannotTellOutputsApart(t *testing.T) {
	tells(t, found(ordersOf(promise.Once, 1, "rate rate", "rate rate")), "fact "+string(causes.FactOutputsCounted))
	if b := ordersOf(promise.Once, 1, "part1 part2", "part1 part2", "bolt nut"); b.Broken() {
		t.Error(found(b).Headline)
	}
}

func TestThePartsOfAGeneratedIDAreNoType(t *testing.T) {
	for _, ids := range [][2]string{{"0f3c9a11-abfe-4a01-a7c2-5d1e0b77c3aa", "9b20d4c7-abfe-4f3b-a011-77aa01c3e5d2"}, {"V1StGXR8_ab-Z5jdHi6BmyT", "Uakgb4J5m9g-ab_JDMbcJqL"}} {
		stray := promise.Effect{At: time.Hour, Content: "picked:11111111-2222-4333-a444-555555555555 at 2027-01-05T03:01:00Z id 10000099"}
		if ordersOf(promise.Once, 1, "picked:"+ids[0], "picked:"+ids[1]).Phantoms(&promise.Witness{Tap: wiretap.New()}, []promise.Effect{stray}, time.Minute) == nil {
			t.Errorf("with the ids %v, an output with a third id has another type", ids)
		}
	}
}

func TestWithoutAReferenceOnceAllowsNoFurtherOutput(t *testing.T) {
	b := ordersOf(promise.Once, 1, "paid", "paid", "paid refunded")
	b.Fanout = promise.Fanout{Most: 1}
	b.Compared = b.CompareOutputs(&promise.Witness{Tap: wiretap.New()}, nil, dependency{}, func(bool) promise.Reference { return nil })
	if !b.Broken() || !saysNotCounted(b) {
		t.Errorf("the symptom is %q, and the notes are %v", found(b).Kind, b.OutputNotes(""))
	}
}

func TestTwoOutcomesFromTwoDeliveriesFailOnce(t *testing.T) {
	for _, again := range []bool{false, true} {
		s := newScene(t, "a", "b")
		var log promise.Log
		output := func(id, content string) {
			s.now += time.Second
			log.Add(promise.Effect{ID: id, Content: content, Machine: "app-1", At: s.now})
		}
		s.fetch("app-1", 0)
		output("a", "confirmed")
		s.fetch("app-1", 1)
		output("b", "confirmed")
		b := &promise.Check{Kind: promise.Once, Records: s.w.Sent().By(promise.Key), Effects: log.Effects, Sent: s.w.Sent, Fanout: promise.Fanout{Most: 1}}
		usual := b.Reference(s.w)
		if again {
			s.fetch("app-1", 1)
		}
		output("b", "declined")
		b.Effects = log.Effects
		b.Compared = b.CompareOutputs(s.w, nil, dependency{}, func(bool) promise.Reference { return usual })
		if b.Broken() != again {
			t.Errorf("with a second delivery: %v; the symptom is %q", again, found(b).Kind)
		}
	}
}

// twoOutputs returns the check of a record with two outputs.
func twoOutputs(kind promise.Kind, value, first, second string) *promise.Check {
	return &promise.Check{Kind: kind, Records: promise.Records{{Key: "rec-7", Value: value}}.By(promise.Key), Sent: func() promise.Records { return nil },
		Effects: []promise.Effect{{ID: "rec-7", Content: first, At: 1}, {ID: "rec-7", Content: second, At: 2, Index: 1}}}
}

func TestASignTellsOutputsApart(t *testing.T) {
	for second, repeats := range map[string]bool{`rec-7 {"cents":-250}`: false, `rec-7 {"cents": 250}`: true} {
		if twoOutputs(promise.Once, `{"cents":250}`, `rec-7 {"cents":250}`, second).Broken() != repeats {
			t.Errorf("%s repeats the credit: %t", second, !repeats)
		}
	}
}

type undisturbed struct{ oneStop }

func (undisturbed) Any(_, _ time.Duration, _ bool) bool { return false }

func TestEqualElementsMayHaveEqualOutputs(t *testing.T) {
	audit := promise.Audit{Witness: &promise.Witness{Tap: wiretap.New()}, Disturbances: func() promise.Disturbances { return undisturbed{} }}
	for value, warns := range map[string]bool{`{"cart":{"items":["a","a","b"]}}`: false, `{"items":["a","b"]}`: true} {
		b := twoOutputs(promise.AtLeastOnce, value, "picked a", "picked a")
		if b.Broken() || (len(audit.Duplicates(b)) > 0) != warns {
			t.Errorf("%s: %+v", value, audit.Duplicates(b))
		}
	}
}

func TestARecordWithAMergedOutputIsNotCompared(t *testing.T) {
	b := ordersOf(promise.AtLeastOnce, 1, "reserved", "reserved")
	if !(promise.Fanout{Most: 2}).Fewer(b.Records, b.Effects) {
		t.Error("both records lack an output")
	}
	b.Effects[1].Index = b.Effects[0].Index
	if (promise.Fanout{Most: 2}).Fewer(b.Records, b.Effects) {
		t.Error("the records share their output, and yet lack one")
	}
}
