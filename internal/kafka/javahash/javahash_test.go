package javahash_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"unicode/utf16"

	"pgregory.net/rapid"

	"trial/internal/kafka/javahash"
)

func TestHashCodesOfStrings(t *testing.T) {
	for s, want := range map[string]int32{"": 0, "a": 97, "orders": -1008770331, "AaAa": 2031744, "BBBB": 2031744, "ü": 252, "\U0001f600": 1772899} {
		if got := javahash.String(s); got != want {
			t.Errorf("%q: %d, want %d", s, got, want)
		}
	}
}

func TestStringsAreComparedByUTF16(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOfN(rapid.SampledFrom([]rune("ab\u00fc\ud7ff\ue000\uffee\U00010000\U0001f600")), 0, 4, -1)
		a, b := text.Draw(t, "a"), text.Draw(t, "b")
		want := slices.Compare(utf16.Encode([]rune(a)), utf16.Encode([]rune(b)))
		if got := cmp.Compare(javahash.Compare(a, b), 0); got != want {
			t.Fatalf("%q and %q: %d, want %d", a, b, got, want)
		}
	})
}

// The expected orders were printed by Java 17.
func TestOrderOfKeys(t *testing.T) {
	m := javahash.NewMap[string, int](javahash.String)
	for i, k := range []string{"orders", "pay", "BBBB", "AaAa", "t-10", "t-20", "x"} {
		m.Put(k, i)
	}
	if got, want := fmt.Sprint(m.Keys()), "[t-20 x pay orders t-10 BBBB AaAa]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	for i := range 40 {
		m.Put(fmt.Sprint("k", i), i)
	}
	m.Remove("BBBB")
	m.GetOrPut("BBBB", func() int { return 1 })
	if got, want := fmt.Sprint(m.Keys()), "[t-20 k31 k30 k11 k33 k10 k32 k13 k35 k12 k34 k15 k37 k14 k36 k17 k39 k16 k38 k19 k18 BBBB AaAa k0 k1 k2 k3 k20 pay k4 k5 k22 k6 k21 k7 k24 t-10 k8 k23 k9 k26 k25 k28 k27 k29 x orders]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

// After any operations, a Map has the same keys as a Go map.
func TestMapHoldsItsKeys(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m, model := javahash.NewMapOf[int32, int](func(i int32) int32 { return i % 50 * 64 }, rapid.IntRange(0, 100).Draw(t, "capacity")), map[int32]int{}
		for i := range rapid.IntRange(0, 200).Draw(t, "steps") {
			key := rapid.Int32Range(0, 80).Draw(t, "key")
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				m.Remove(key)
				delete(model, key)
			case 1:
				if _, there := model[key]; !there {
					model[key] = i
				}
				if got := m.GetOrPut(key, func() int { return i }); got != model[key] {
					t.Fatalf("%d has %d, want %d", key, got, model[key])
				}
			default:
				m.Put(key, i)
				model[key] = i
			}
		}
		seen := map[int32]int{}
		for k, v := range m.All() {
			seen[k] = v
		}
		if fmt.Sprint(seen) != fmt.Sprint(model) || len(seen) != m.Len() {
			t.Fatalf("%v, want %v", seen, model)
		}
	})
}

func TestTimelineOrder(t *testing.T) {
	var tl javahash.Timeline
	for i := range 12 {
		tl.Add(fmt.Sprint("member-", i))
	}
	tl.Add("member-3")
	tl.Remove("member-5")
	tl.Remove("nobody")
	if got, want := fmt.Sprint(slices.Collect(tl.All())), "[member-3 member-10 member-8 member-0 member-2 member-7 member-4 member-11 member-9 member-1 member-6]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
