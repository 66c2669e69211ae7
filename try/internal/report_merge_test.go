package internal_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/try/internal/report"
	"trial/try/internal/world"
)

var keyError = exits.Exit{Service: "app", Cause: exits.Cause{Error: "KeyError"}}

func TestShardsShareTheirWarningsAndAddUpTheirCounts(t *testing.T) {
	shard := func(handled int, warning string) *report.Report {
		lines := linux.FileCoverage{1: {Handler: true}, 2: {Handler: true}, 3: {Handler: true}}
		lines[handled] = linux.LineCoverage{Handler: true, Handled: true}
		r, run := sketch(t, "none"), ended(world.Outcome{Code: linux.Coverage{"app": {"a.py": lines}}})
		r.Part, run.Exits = &report.Part{}, slices.Repeat([]exits.Exit{keyError}, handled)
		r.WarnOfRepair(&run, exits.Warning{Kind: exits.Crash, Headline: warning})
		concluded(t, r, run)
		r.End(time.Second)
		r.EndPart(false)
		return r.Published()
	}
	r := report.Merge([]*report.Report{shard(1, "a crash at 1s"), shard(2, "a crash at 2s")}, nil, false)
	if !slices.Equal(r.Code.NeverRun, []string{"a.py:3"}) || len(r.Published().Warnings) != 1 ||
		r.Exits.Total() != 3 || !slices.Equal(noteTexts(r.Notes), noteTexts(r.Exits.Notes())) {
		t.Error(r.VerboseText())
	}
}

func TestShardsTellEachMistakeOnce(t *testing.T) {
	shard := func(situation, id string) *report.Report {
		return &report.Report{Verdict: report.Fail, Situations: service.Coverage{{Name: situation, Result: service.Failed}},
			InCode: []report.Finding{{Places: []report.Place{{File: "a.py", Line: 3}}}}, Memory: report.Memory{Part: &report.Part{}, Offers: []report.Offer{{Mistake: "a loss", ID: id}}}}
	}
	r := report.Merge([]*report.Report{shard("a", "1"), shard("b", "2"), shard("c", "1")}, nil, false)
	if len(r.Others) != 1 || len(r.FoundBy) != 2 || !strings.Contains(r.Text(), "a.py:3") {
		t.Error(r.Text())
	}
}
