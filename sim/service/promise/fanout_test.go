package promise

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
)

// shop returns a check in which app-1 makes a call for each word of each order, one order every ten seconds. A word that begins with a
// dash is attempted in vain. Each call has a timestamp and a generated id.
func shop(kind Kind, run int, orders ...string) *Check {
	var log Log
	calls := map[string][]Call{}
	b := &Check{Kind: kind, Others: true, Sent: func() Records { return nil }, Calls: func(id string) []Call { return calls[id] }}
	for i, words := range orders {
		id, at := fmt.Sprint("order-", 100+i), time.Duration(i+1)*10*time.Second
		b.Records = append(b.Records, Record{Topic: "orders", Offset: int64(i), Key: id, Value: `{"items":["bolt","nut"]}`, At: at})
		for k, word := range strings.Fields(words) {
			word, failed := strings.CutPrefix(word, "-")
			content := fmt.Sprintf("%s %s at 2027-01-05T03:%02d:%02dZ id %d", word, id, run, k, 10_000_000*run+log.added)
			calls[id] = append(calls[id], Call{At: at, Content: content, Effect: !failed})
			if !failed {
				log.Add(Effect{ID: id, Content: content, Machine: "app-1", At: at + time.Millisecond})
			}
		}
	}
	b.Records, b.Effects = b.Records.By(Key), log.Effects
	return b
}

// dependency is Disturbances in which a dependency has failed or not.
type dependency struct {
	Disturbances
	failed bool
}

func (d dependency) HitOthers([]string, time.Duration, time.Duration) bool { return d.failed }

func TestARecordIsComparedWithItself(t *testing.T) {
	const two, killed = "reserved confirmed", 50*time.Second + 5*time.Millisecond
	for name, c := range map[string]struct {
		kind                 Kind
		usual, reversed, got string // of the fifth order; the others have two outputs
		kill                 time.Duration
		outage               bool
		want                 outputVerdict
		symptom              Symptom
		references           int
	}{
		"all outputs":                 {usual: two, got: two},
		"duplicates":                  {usual: two, got: two + " reserved"},
		"fewer by design":             {usual: "reserved", got: "reserved", kill: killed, references: 1},
		"interrupted":                 {usual: two, got: "reserved", kill: killed, want: outputLost, symptom: Lost, references: 2},
		"a duplicate replaces none":   {usual: two, got: "reserved reserved", kill: killed, want: outputLost, symptom: Lost, references: 2},
		"attempted":                   {usual: two, got: "reserved -confirmed", want: outputLost, symptom: Lost, references: 2},
		"another one was retried":     {usual: two, got: "-reserved reserved", want: outputMissing, references: 2},
		"nothing shows why":           {usual: two, got: "reserved", want: outputMissing, references: 2},
		"the process had moved on":    {usual: two, got: "reserved", kill: 65 * time.Second, want: outputMissing, references: 2},
		"an outage explains it too":   {usual: two, got: "reserved", kill: killed, outage: true, want: outputMissing, references: 2},
		"another outcome":             {usual: two, got: "declined", kill: killed, want: outputReplaced, references: 1},
		"it depends on other records": {usual: two, reversed: "reserved", got: "reserved", kill: killed, want: outputVaries, references: 2},
		"once allows them":            {kind: Once, usual: two, got: two},
		"once allows a rare third":    {kind: Once, usual: two + " review", got: two + " review", references: 1},
		"once allows another outcome": {kind: Once, usual: two, got: "declined", want: outputReplaced, references: 1},
		"once forbids a new id":       {kind: Once, usual: two, got: two + " confirmed", symptom: Repeated},
		"once requires all":           {kind: Once, usual: two, got: "reserved", kill: killed, want: outputLost, symptom: Lost, references: 2},
	} {
		t.Run(name, func(t *testing.T) {
			w, asked := &Witness{Tap: wiretap.New()}, 0
			run := func(n int, fifth string) *Check {
				return shop(cmp.Or(c.kind, AtLeastOnce), n, two, two, two, two, fifth, two)
			}
			b, first := run(1, c.got), shop(AtLeastOnce, 1, two, two)
			var all Faults
			if c.kill > 0 {
				all.Add(clock.Instant(c.kill), 0, faults.Fault{Action: faults.Kill, Left: []faults.Target{{Node: "app-1"}}}, []string{"app-1"})
			}
			b.Fanout = LearnFanout(first.Records, first.Effects)
			b.Compared = b.CompareOutputs(w, all, dependency{failed: c.outage}, func(reversed bool) Reference {
				asked++
				if reversed {
					return run(3, cmp.Or(c.reversed, c.usual)).Reference(w)
				}
				return run(2, c.usual).Reference(w)
			})
			b.Broken()
			if got := b.Compared.byID["order-104"].verdict; got != c.want || b.symptom != c.symptom || asked != c.references {
				t.Errorf("verdict %d, symptom %q and %d references; want %d, %q and %d", got, b.symptom, asked, c.want, c.symptom, c.references)
			}
			if warns := b.MissingOutputs("") != nil; warns != (c.want == outputMissing) {
				t.Errorf("a warning: %v", warns)
			}
		})
	}
}

func TestAnInterruptionProvesNothingIfOtherRecordsLackTheOutputToo(t *testing.T) {
	w, all := &Witness{Tap: wiretap.New()}, shop(AtLeastOnce, 2, "paid pushed", "paid pushed", "paid pushed", "paid pushed")
	b, kills := shop(AtLeastOnce, 1, "paid pushed", "paid", "paid pushed", "paid"), Faults{{At: clock.Instant(40*time.Second + 5*time.Millisecond), Spec: parseFault("kill app-1 for 1s"), Nodes: []string{"app-1"}}}
	b.Compared = b.CompareOutputs(w, kills, dependency{}, func(bool) Reference { return all.Reference(w) })
	if b.Broken() || b.MissingOutputs("") == nil {
		t.Errorf("want only a warning; the symptom is %q", b.symptom)
	}
}

func TestOutputsThatDifferInComputedValuesAreAllRequired(t *testing.T) {
	w, all := &Witness{Tap: wiretap.New()}, shop(AtLeastOnce, 2, "rate rate", "rate rate", "rate rate")
	b := shop(AtLeastOnce, 1, "rate rate", "rate rate", "rate -rate")
	b.Fanout = LearnFanout(all.Records, all.Effects)
	b.Compared = b.CompareOutputs(w, nil, dependency{}, func(bool) Reference { return all.Reference(w) })
	if !b.Broken() || b.symptom != Lost {
		t.Errorf("the symptom is %q", b.symptom)
	}
}

func TestOnceSaysThatItCannotTellOutputsApart(t *testing.T) {
	if b := shop(Once, 1, "rate rate", "rate rate"); !b.Broken() || !b.repeatsLookAlike() {
		t.Errorf("the symptom is %q, without a caveat", b.symptom)
	}
	if b := shop(Once, 1, "part1 part2", "part1 part2", "bolt nut"); b.Broken() {
		t.Error(b.headline)
	}
}

func TestThePartsOfAGeneratedIDAreNoType(t *testing.T) {
	for _, ids := range [][2]string{{"0f3c9a11-abfe-4a01-a7c2-5d1e0b77c3aa", "9b20d4c7-abfe-4f3b-a011-77aa01c3e5d2"}, {"V1StGXR8_ab-Z5jdHi6BmyT", "Uakgb4J5m9g-ab_JDMbcJqL"}} {
		b := shop(Once, 1, "picked:"+ids[0], "picked:"+ids[1])
		if got := constantsIn(b.Records, countable(b.Records, b.Effects)).typeOf(outputOf(b.Effects[0])).Content; got != "picked at T Z id" {
			t.Errorf("with the ids %v the type is %q", ids, got)
		}
	}
}

func TestWithoutAReferenceOnceAllowsNoFurtherOutput(t *testing.T) {
	b := shop(Once, 1, "paid", "paid", "paid refunded")
	b.Fanout = Fanout{Most: 1}
	b.Compared = b.CompareOutputs(&Witness{Tap: wiretap.New()}, nil, dependency{}, func(bool) Reference { return nil })
	if !b.Broken() || !slices.ContainsFunc(b.OutputNotes(""), func(n Remark) bool { return n.Code == notCounted }) {
		t.Errorf("the symptom is %q, and the notes are %v", b.symptom, b.OutputNotes(""))
	}
}

func TestTwoOutcomesFromTwoDeliveriesFailOnce(t *testing.T) {
	for _, again := range []bool{false, true} {
		s := newScene(t, "a", "b")
		var log Log
		output := func(id, content string) {
			s.now += time.Second
			log.Add(Effect{ID: id, Content: content, Machine: "app-1", At: s.now})
		}
		s.fetch("app-1", 0)
		output("a", "confirmed")
		s.fetch("app-1", 1)
		output("b", "confirmed")
		b := &Check{Kind: Once, Records: s.w.Sent().By(Key), Effects: log.Effects, Sent: s.w.Sent, Fanout: Fanout{Most: 1}}
		usual := b.Reference(s.w)
		if again {
			s.fetch("app-1", 1)
		}
		output("b", "declined")
		b.Effects = log.Effects
		b.Compared = b.CompareOutputs(s.w, nil, dependency{}, func(bool) Reference { return usual })
		if b.Broken() != again {
			t.Errorf("with a second delivery: %v; the symptom is %q", again, b.symptom)
		}
	}
}

func TestASignTellsOutputsApart(t *testing.T) {
	sign := constants{}.signer(Record{Key: "rec-7", Value: `{"cents":250}`})
	if debit := sign(Output{Content: `rec-7 {"cents":-250}`}); debit == sign(Output{Content: `rec-7 {"cents":250}`}) {
		t.Errorf("a debit and its credit both have the words %q", debit.Content)
	}
}

func TestEqualElementsMayHaveEqualOutputs(t *testing.T) {
	if !repeatsElement(Record{Value: `{"cart":{"items":["a","a","b"]}}`}) || repeatsElement(Record{Value: `{"items":["a","b"]}`}) {
		t.Error("only the first order repeats an item")
	}
}

func TestARecordWithAMergedOutputIsNotCompared(t *testing.T) {
	b := shop(AtLeastOnce, 1, "reserved", "reserved")
	if !(Fanout{Most: 2}).Fewer(b.Records, b.Effects) {
		t.Error("both records lack an output")
	}
	b.Effects[1].Index = b.Effects[0].Index
	if (Fanout{Most: 2}).Fewer(b.Records, b.Effects) {
		t.Error("the records share their output, and yet lack one")
	}
}
