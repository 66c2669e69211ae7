package report

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
)

func TestShardsShareTheirWarningsAndAddUpTheirCounts(t *testing.T) {
	shard := func(handled int, warning string) *Report {
		lines := linux.FileCoverage{1: {Handler: true}, 2: {Handler: true}, 3: {Handler: true}}
		lines[handled] = linux.LineCoverage{Handler: true, Handled: true}
		r := &Report{Verdict: Pass}
		r.Part = &Part{Values: partValues{Lines: map[string]packedLines{"a.py": pack(lines)}, Repairs: map[int]exits.Warning{0: {Kind: exits.Crash, Headline: warning}}}}
		r.noteExits(exits.Tally{{Service: "app", Cause: exits.Cause{Error: "KeyError"}, Times: handled}})
		return r.Published()
	}
	r := Merge([]*Report{shard(1, "a crash at 1s"), shard(2, "a crash at 2s")}, nil, false)
	if !slices.Equal(r.Code.NeverRun, []string{"a.py:3"}) || len(r.Published().Warnings) != 1 ||
		r.Exits.Total() != 3 || !slices.Equal(noteTexts(r.Notes), noteTexts(r.Exits.Notes())) {
		t.Error(r.text(true))
	}
}

func TestShardsTellEachMistakeOnce(t *testing.T) {
	shard := func(situation, id string) *Report {
		return &Report{Verdict: Fail, Situations: service.Coverage{{Name: situation, Result: service.Failed}},
			InCode: []Finding{{Places: []Place{{File: "a.py", Line: 3}}}}, Memory: Memory{Part: &Part{}, Offers: []Offer{{Mistake: "a loss", ID: id}}}}
	}
	r := Merge([]*Report{shard("a", "1"), shard("b", "2"), shard("c", "1")}, nil, false)
	if len(r.Others) != 1 || len(r.FoundBy) != 2 || !strings.Contains(r.Text(), "a.py:3") {
		t.Error(r.Text())
	}
}
