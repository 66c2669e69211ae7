package internal_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/verdict"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func TestUndoneWorkTakesOnlyAPassAway(t *testing.T) {
	for _, c := range []struct {
		last        world.Outcome
		want        verdict.Verdict
		text, junit string
	}{
		{world.Outcome{}, verdict.None, "^NO VERDICT: a run is left\n  to get a verdict: .*--budget.*result: +NO VERDICT", "error: a run is left"},
		{world.Outcome{Interrupted: true}, verdict.None, "^INTERRUPTED", "error: interrupted"},
		{world.Outcome{Ruling: ruling.Ruling{Err: errors.New("it spins")}}, verdict.None, "^STUCK: it spins", "error: it spins"},
		{world.Outcome{Ruling: ruling.Ruling{Failure: ruling.NotWorking(ruling.ExitsAtStart, nil, "it ends")}}, verdict.Fail, "^FAIL", "failure: it ends"},
	} {
		r := sketchWith(t, "none", report.Options{Artifacts: t.TempDir()})
		r.BudgetEnded = true
		r.LeaveUndone("a run is left")
		r.LeaveOut(verdict.Shortfall{Subject: "a", Text: "a gap"})
		_, problems := concluded(t, r, ended(c.last))
		r.End(time.Second)
		r.ApplyStrict()
		offered := r.OfferGaps("trial")
		if got := verdict.Decide(r.Facts()); got != c.want || offered {
			t.Errorf("verdict %d, want %d without offers:\n%s", got, c.want, r.Text())
		}
		match(t, r.Text(), c.text)
		match(t, problems, c.junit)
	}
}

// strictPass returns the report of a pass that has a gap and some kills. With a part it is a shard, as JSON has it.
func strictPass(t *testing.T, dir string, part *report.Part, accepted baseline.List, met ...string) *report.Report {
	r := sketchWith(t, "none", report.Options{Line: report.Line{Command: "simrun try"}, Artifacts: dir})
	r.Part, r.Situations = part, service.Coverage{{Name: "a", Result: service.Occurred}}
	r.ExpectAccepted(accepted)
	r.LeaveOut(verdict.Shortfall{Subject: "a", Text: "a gap"})
	r.AddKills(service.Kills{Planned: []string{"app", "api", "db"}, Met: met})
	concluded(t, r, ended(world.Outcome{}))
	r.End(time.Second)
	r.ApplyStrict()
	if part == nil {
		return r.Report
	}
	r.EndPart(true)
	data, _ := json.Marshal(r.Published())
	read := new(report.Report)
	err := json.Unmarshal(data, read)
	if err != nil || read.Verdict != report.Pass {
		t.Fatalf("%v: %s", err, data)
	}
	return read
}

func TestEachShortfallIsAcceptedByItself(t *testing.T) {
	for name, try := range map[string]func(dir string, accepted baseline.List) *report.Report{
		"one trial": func(dir string, accepted baseline.List) *report.Report {
			r := strictPass(t, dir, nil, accepted, "db")
			r.OfferGaps("trial")
			r.OfferAll(service.Shard{}, false)
			return r
		},
		"shards": func(dir string, accepted baseline.List) *report.Report {
			r := report.Merge([]*report.Report{strictPass(t, "", &report.Part{}, accepted), strictPass(t, "", &report.Part{}, accepted, "db")}, nil, false)
			r.OfferMerged("trial", report.Options{Artifacts: dir})
			return r
		},
	} {
		var accepted baseline.List
		dir := t.TempDir()
		for left := 3; left > 0; left-- {
			r := try(dir, accepted)
			offers, err := baseline.ReadOffers(dir)
			if err != nil || len(offers) != 1 || !r.Strict || len(r.Shortfalls) != left || strings.Count(r.Text(), "# The service has a coverage gap") != left {
				t.Fatalf("%s: %v, want %d shortfalls:\n%s", name, err, left, r.Text())
			}
			accepted = append(accepted, offers[0].Entries("later")[0])
		}
		match(t, try(dir, accepted).Text(), `accepted: [^\n]*\(kills of app\); reason: later.*result: +PASS;`)
	}
}
