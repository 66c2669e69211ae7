package unittests_test

import (
	"strings"
	"testing"

	"trial/sim/service/promise"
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
		for i, kind := range []promise.Kind{promise.AtLeastOnce, promise.Once, promise.InOrderByKey} {
			b, log := checkOf(kind, "abc", ""), promise.Log{}
			for k := range b.Records {
				b.Records[k].Key = "k"
			}
			for output := range strings.FieldsSeq(effects) {
				var parts []promise.Effect
				for _, id := range output {
					parts = append(parts, promise.Effect{ID: strings.ToLower(string(id)), Mention: id < 'a'})
				}
				if output[0] == '[' {
					parts = []promise.Effect{{ID: output}}
				}
				log.Add(parts...)
			}
			b.Effects = log.Effects
			if f := found(b); (f.Kind != "") != want[i] || kind == promise.Once && want == [3]bool{false, true, false} && !strings.Contains(f.Headline, "several ids") {
				t.Errorf("%s with %s: %q", kind, effects, f.Headline)
			}
		}
	}
}

func TestAnArrayCanBeTheIDOfARecord(t *testing.T) {
	b := &promise.Check{Kind: promise.Once, Records: promise.Records{{Topic: "t", Value: "[1,2]"}}, Effects: []promise.Effect{{ID: "[1,2]"}}}
	if b.Broken() {
		t.Error(found(b).Headline)
	}
}
