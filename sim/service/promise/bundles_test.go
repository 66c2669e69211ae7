package promise

import (
	"strings"
	"testing"
)

func TestAnEffectWithSeveralIDsCountsForEach(t *testing.T) {
	for effects, want := range map[string][3]bool{ // whether at least once, once and the order are broken; a capital is a mention
		"abc":                 {},
		"cba":                 {},
		"ab":                  {true, true, false},
		"ab bc":               {false, true, false},
		"ac b":                {false, false, true},
		"aBC":                 {},
		"a bA cA":             {},
		"aBC bC":              {false, true, false},
		"aC b":                {false, false, true},
		`["b","a"] ["c"] []`:  {},
		`["a","b"] ["b","c"]`: {false, true, false},
	} {
		for i, kind := range []Kind{AtLeastOnce, Once, InOrderByKey} {
			b, log := checkOf(kind, "abc", ""), Log{}
			for k := range b.Records {
				b.Records[k].Key = "k"
			}
			for output := range strings.FieldsSeq(effects) {
				var parts []Effect
				for _, id := range output {
					parts = append(parts, Effect{ID: strings.ToLower(string(id)), Mention: id < 'a'})
				}
				if output[0] == '[' {
					parts = []Effect{{ID: output}}
				}
				log.Add(parts...)
			}
			b.Effects = log.Effects
			if b.Broken() != want[i] || kind == Once && want == [3]bool{false, true, false} && !strings.Contains(b.hints(), "several ids") {
				t.Errorf("%s with %s: %q", kind, effects, b.headline)
			}
		}
	}
}

func TestAnArrayCanBeTheIDOfARecord(t *testing.T) {
	b := &Check{Kind: Once, Records: Records{{Topic: "t", Value: "[1,2]"}}, Effects: []Effect{{ID: "[1,2]"}}}
	if b.Broken() {
		t.Error(b.headline)
	}
}
