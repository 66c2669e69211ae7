package trytest

import (
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestPatterns(t *testing.T) {
	var report any
	ReadJSON(t, "a line of progress\n"+`{"n": 2, "ok": true, "broken": {"kind": "lost"}, "events": [{"kind": "a"}, {"kind": "b"}, {"kind": "c"}]}`, &report)
	for text, want := range map[string]bool{
		`{n: 2, ok: true}`: true, `{n: 3}`: false, `{ok: false}`: false,
		`{n: ">1"}`: true, `{n: "<2"}`: false, `{events: ">2"}`: true, `{absent: "<1"}`: false,
		`{broken: {kind: lost}}`: true, `{broken: {kind: los}}`: false, `{broken: {kind: "~^lo"}}`: true, `{absent: {}}`: false,
		`{events: [{kind: a}, {kind: c}]}`: true, `{events: [{kind: c}, {kind: a}]}`: false, `{events: []}`: false, `{absent: []}`: true,
		`{events: {not: [{kind: d}]}}`: true, `{events: {not: [{kind: b}]}}`: false, `{absent: null}`: true, `{n: null}`: false,
	} {
		var pattern any
		if err := yaml.Unmarshal([]byte(text), &pattern); err != nil {
			t.Fatal(err)
		}
		if why := mismatch("report", pattern, report); (why == "") != want {
			t.Errorf("%s: want a match: %v, got %q", text, want, why)
		}
	}
}
