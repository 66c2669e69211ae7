package unittests_test

import (
	"testing"

	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

func TestAForwardedTombstoneIsNoDuplicateOfItsKey(t *testing.T) {
	value, tombstone := promise.Record{Topic: "t", Key: "a", Value: "a"}, promise.Record{Topic: "t"}.With([]byte("a"), nil)
	for second, isDuplicate := range map[promise.Record]bool{tombstone: false, value: true} {
		b := checkOf(promise.Once, "a", "")
		b.Sent, b.IDs = func() promise.Records { return promise.Records{value, tombstone} }, func(r promise.Record) []string { return []string{r.Key} }
		b.Effects = []promise.Effect{promise.EffectOf("a", value), promise.EffectOf("a", second)}
		if b.Broken() != isDuplicate || b.AmbiguousIDs()["a"] == isDuplicate {
			t.Errorf("%v: %q, ambiguous: %v", second, found(b).Kind, b.AmbiguousIDs())
		}
	}
}

func TestAnEffectBeforeATombstoneIsNotItsOwn(t *testing.T) {
	value, tombstone := promise.Record{Topic: "t", Key: "k", Value: "v"}, withSend(promise.Record{Topic: "t", Offset: 1}, ledger.Send{At: 5}).With([]byte("k"), nil)
	for name, c := range map[string]struct {
		effects []promise.Effect
		lost    bool
	}{
		"dropped":                  {[]promise.Effect{{ID: "k", At: 4}}, true},
		"processed":                {[]promise.Effect{{ID: "k", At: 4}, {ID: "k", At: 6}}, false},
		"one output for both":      {[]promise.Effect{{ID: "k", At: 6}}, false},
		"forwarded without the id": {[]promise.Effect{{ID: "k", At: 4}, {At: 6}}, false},
	} {
		b := checkOf(promise.AtLeastOnce, "a", "a")
		b.Records, b.Effects = append(b.Records, promise.Records{value, tombstone}.By(promise.Key)...), append(b.Effects, c.effects...)
		b.Effects[0].At = 1
		if f := found(b); (f.Kind != "") != c.lost || c.lost && (f.Kind != promise.Lost || !f.Record.IsTombstone()) {
			t.Errorf("%s: %q of %v", name, f.Kind, f.Record)
		}
	}
}

func TestATombstoneNeedsAnEffectOfItsOwn(t *testing.T) {
	own, mention := promise.Effect{ID: "k"}, promise.Effect{ID: "k", Mention: true}
	for name, c := range map[string]struct {
		tombstones        int
		effects           []promise.Effect
		ambiguous, broken bool
	}{
		"forwarded":              {1, []promise.Effect{mention, own}, false, false},
		"duplicated":             {1, []promise.Effect{own, own}, false, true},
		"dropped":                {1, nil, false, true},
		"dropped, but mentioned": {1, []promise.Effect{mention}, true, false},
		"two are forwarded":      {2, []promise.Effect{own, own}, true, false},
		"one of two is dropped":  {2, []promise.Effect{own}, true, false},
		"both are dropped":       {2, nil, true, true},
	} {
		b := checkOf(promise.Once, "a", "a")
		for range c.tombstones {
			b.Records = append(b.Records, promise.Records{promise.Record{Topic: "t"}.With([]byte("k"), nil)}.By(promise.Key)...)
		}
		b.Effects = append(b.Effects, c.effects...)
		if ambiguous, broken := b.AmbiguousIDs()["k"], b.Broken(); ambiguous != c.ambiguous || broken != c.broken {
			t.Errorf("%s: ambiguous %t, broken %t", name, ambiguous, broken)
		}
	}
}
