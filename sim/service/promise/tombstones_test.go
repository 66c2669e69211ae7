package promise

import (
	"testing"

	"trial/sim/service/ledger"
)

func TestAForwardedTombstoneIsNoDuplicateOfItsKey(t *testing.T) {
	value, tombstone := Record{Topic: "t", Key: "a", Value: "a"}, Record{Topic: "t"}.With([]byte("a"), nil)
	for second, isDuplicate := range map[Record]bool{tombstone: false, value: true} {
		b := checkOf(Once, "a", "")
		b.Sent, b.IDs = func() Records { return Records{value, tombstone} }, func(r Record) []string { return []string{r.Key} }
		b.Effects = []Effect{EffectOf("a", value), EffectOf("a", second)}
		if b.Broken() != isDuplicate || b.AmbiguousIDs()["a"] == isDuplicate {
			t.Errorf("%v: %q, ambiguous: %v", second, b.symptom, b.AmbiguousIDs())
		}
	}
}

func TestAnEffectBeforeATombstoneIsNotItsOwn(t *testing.T) {
	value, tombstone := Record{Topic: "t", Key: "k", Value: "v"}, withSend(Record{Topic: "t", Offset: 1}, ledger.Send{At: 5}).With([]byte("k"), nil)
	for name, c := range map[string]struct {
		effects []Effect
		lost    bool
	}{
		"dropped":                  {[]Effect{{ID: "k", At: 4}}, true},
		"processed":                {[]Effect{{ID: "k", At: 4}, {ID: "k", At: 6}}, false},
		"one output for both":      {[]Effect{{ID: "k", At: 6}}, false},
		"forwarded without the id": {[]Effect{{ID: "k", At: 4}, {At: 6}}, false},
	} {
		b := checkOf(AtLeastOnce, "a", "a")
		b.Records, b.Effects = append(b.Records, Records{value, tombstone}.By(Key)...), append(b.Effects, c.effects...)
		b.Effects[0].At = 1
		if b.Broken() != c.lost || c.lost && (b.symptom != Lost || !b.record.IsTombstone()) {
			t.Errorf("%s: %q of %v", name, b.symptom, b.record)
		}
	}
}

func TestATombstoneNeedsAnEffectOfItsOwn(t *testing.T) {
	own, mention := Effect{ID: "k"}, Effect{ID: "k", Mention: true}
	for name, c := range map[string]struct {
		tombstones        int
		effects           []Effect
		ambiguous, broken bool
	}{
		"forwarded":              {1, []Effect{mention, own}, false, false},
		"duplicated":             {1, []Effect{own, own}, false, true},
		"dropped":                {1, nil, false, true},
		"dropped, but mentioned": {1, []Effect{mention}, true, false},
		"two are forwarded":      {2, []Effect{own, own}, true, false},
		"one of two is dropped":  {2, []Effect{own}, true, false},
		"both are dropped":       {2, nil, true, true},
	} {
		b := checkOf(Once, "a", "a")
		for range c.tombstones {
			b.Records = append(b.Records, Records{Record{Topic: "t"}.With([]byte("k"), nil)}.By(Key)...)
		}
		b.Effects = append(b.Effects, c.effects...)
		if ambiguous, broken := b.AmbiguousIDs()["k"], b.Broken(); ambiguous != c.ambiguous || broken != c.broken {
			t.Errorf("%s: ambiguous %t, broken %t", name, ambiguous, broken)
		}
	}
}
