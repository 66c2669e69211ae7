package promise

import (
	"fmt"
	"strings"
	"testing"
)

// picking returns orders with some items, and a call for each item. An item that begins with a dash is skipped, and one with a plus is
// repeated. Each call has a timestamp.
func picking(items ...string) (Records, []Effect) {
	var records Records
	var log Log
	for i, list := range items {
		id, names := fmt.Sprint("order-", 100+i), strings.Fields(list)
		plain := strings.Fields(strings.NewReplacer("-", "", "+", "").Replace(list))
		records = append(records, Record{Topic: "orders", Offset: int64(i), Key: id, Value: `{"cart":{"items":["` + strings.Join(plain, `","`) + `"]}}`})
		for k, name := range names {
			for range map[byte]int{'+': 1, '-': -1}[name[0]] + 1 {
				log.Add(Effect{ID: id, Content: fmt.Sprintf("pick %s of %s at %d", plain[k], id, 5000+log.added)})
			}
		}
	}
	return records.By(Key), log.Effects
}

func TestOutputsAreCounted(t *testing.T) {
	equal, byLength := []string{"a b c", "a b c", "d e f", "a b c"}, []string{"a", "a b c", "d e", "b"}
	for name, c := range map[string]struct {
		first     []string
		last      string
		kind      Kind
		confirmed bool
		want      Symptom
	}{
		"all outputs":                      {equal, "x y z", AtLeastOnce, true, ""},
		"duplicates are allowed":           {equal, "+x y +z", AtLeastOnce, true, ""},
		"one is missing":                   {equal, "x -y z", AtLeastOnce, true, Lost},
		"a duplicate does not replace it":  {equal, "+x y -z", AtLeastOnce, true, Lost},
		"no reference confirms it":         {equal, "x y", AtLeastOnce, false, ""},
		"the number follows an array":      {byLength, "v w x y z", AtLeastOnce, true, ""},
		"one element of the array is lost": {byLength, "v w x y -z", AtLeastOnce, true, Lost},
		"they differ in computed values":   {[]string{"+a", "+b", "+c", "+d"}, "x", AtLeastOnce, true, Lost},
		"too few records to learn from":    {equal[:3], "x -y z", AtLeastOnce, true, ""},
		"once allows different outputs":    {equal, "x y z", Once, true, ""},
		"once forbids a duplicate":         {equal, "x +y z", Once, true, Repeated},
		"once requires all":                {equal, "x y -z", Once, true, Lost},
		"at-most-once requires none":       {[]string{"a", "b", "c", "d"}, "-x", AtMostOnce, true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			records, effects := picking(c.first...)
			b := Check{Kind: c.kind, Fanout: LearnFanout("picks", records, effects), Lacks: func(string) bool { return c.confirmed }, Others: true}
			b.Records, b.Effects = picking(append(c.first[:len(c.first):len(c.first)], c.last)...)
			if b.Broken(); b.symptom != c.want || b.Fanout.Unchecked != "" {
				t.Errorf("the symptom is %q, want %q; unchecked: %q", b.symptom, c.want, b.Fanout.Unchecked)
			}
		})
	}
}

func TestOutputsThatCannotBeCountedAreReported(t *testing.T) {
	for name, first := range map[string][]string{
		"their number varies":                  {"a b -c", "a b c", "a -b -c", "a b c"},
		"that of the indistinguishable varies": {"+a", "b", "+c", "+d"},
	} {
		records, effects := picking(first...)
		if f := LearnFanout("picks", records, effects); f.Unchecked == "" || f.Several() {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

func TestFirstRecordsWithoutVarietyRequireFewerOutputs(t *testing.T) {
	records, effects := picking("a b", "c d", "a b", "e f", "a b c d")
	first, all := LearnFanout("picks", records[:4], effects), LearnFanout("picks", records, effects)
	if got := [2]int{first.Needs(records, effects), all.Needs(records, effects)}; got != [2]int{10, 12} {
		t.Errorf("the rules of the first records and of all require %v outputs, want 10 and 12", got)
	}
}

func TestASignTellsOutputsApart(t *testing.T) {
	sign := (&fanoutRule{common: map[string]bool{"minus": true}}).signer(Record{Key: "rec-7", Value: `{"cents":250}`})
	if debit := sign(`rec-7 {"cents":-250}`); debit == sign(`rec-7 {"cents":250}`) {
		t.Errorf("a debit and its credit both have the words %q", debit)
	}
}

func TestEqualElementsMayHaveEqualOutputs(t *testing.T) {
	if records, _ := picking("a a b", "a b"); !repeatsElement(records[0]) || repeatsElement(records[1]) {
		t.Error("only the first order repeats an item")
	}
}

func TestARecordWithAMergedOutputIsNotCounted(t *testing.T) {
	records, effects := picking("a b", "a b", "a b", "a b")
	f := LearnFanout("picks", records, effects)
	records, effects = picking("a -b", "a -b")
	if short := f.Short(records, effects); len(short) != 2 {
		t.Errorf("%d records lack an output, want 2", len(short))
	}
	effects[1].n = effects[0].n
	if short := f.Short(records, effects); len(short) != 0 {
		t.Errorf("%v share their output, and yet lack one", short)
	}
}
