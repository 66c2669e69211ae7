package internal_test

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/clock"
	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/service/spec"
	"trial/sim/testkit/sweep"
	"trial/try/internal/checker"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

// truth is what the generator has done to one promise, in the rounds that have passed.
type truth struct{ checked, suspended, unreadable, records int }

// generator makes the observations of runs, and has the checkers judge them.
type generator struct {
	*rapid.T
	witness *promise.Witness
	spec    *spec.Spec
	truths  []truth
	passed  int
	// Of the latest run: the times of its events in ms, the record that has broken a promise, and whether any promise was checked.
	times   []int64
	victim  string
	checked bool
}

func (g *generator) oneIn(n int, what string) bool { return rapid.IntRange(1, n).Draw(g.T, what) == n }

// run generates the k-th run. Its times are those of no other run.
func (g *generator) run(k int) report.Run {
	o := report.Run{Seed: uint64(k), Situation: &service.Situation{Family: service.Ends, Name: fmt.Sprint("situation ", k)}}
	seen := checker.Run{Spec: g.spec, Now: time.Duration(k+1) * time.Hour, Begins: []time.Duration{0}, LastRoundWith: map[string]int{},
		Witness: g.witness, Surroundings: promise.Check{Sent: func() promise.Records { return nil }}}
	flow := sequence.Guarantee{Exempt: map[string]bool{}}
	g.times, g.checked = nil, false
	for n := rapid.IntRange(1, 3).Draw(g.T, "rounds"); n > 0 && g.victim == ""; n-- {
		o.Rounds++
		o.Schedule = append(o.Schedule, g.spec.Schedule[0])
		o.Add(g.round(&seen, &flow))
		if g.victim == "" {
			o.Passed++
			g.passed++
		}
	}
	return o
}

// round adds records and effects. The first promise is at-least-once, and the second at-most-once unless crashes.
func (g *generator) round(seen *checker.Run, flow *sequence.Guarantee) (v ruling.Ruling) {
	tick := func() time.Duration {
		seen.Now += time.Second
		g.times = append(g.times, seen.Now.Milliseconds())
		return seen.Now
	}
	seen.Begins = append(seen.Begins, tick())
	crashed, count := g.oneIn(5, "crash"), rapid.IntRange(0, 3).Draw(g.T, "records")
	nameless := count == 1 && !slices.ContainsFunc(flow.Base.Effects, func(x promise.Effect) bool { return x.ID == "" }) && g.oneIn(5, "no id")
	for range count {
		id, effects := fmt.Sprint("rec-", len(flow.Base.Records)), 1
		if nameless {
			id = ""
		} else if g.victim == "" && g.oneIn(12, "mistake") {
			effects = rapid.SampledFrom([]int{0, 2}).Draw(g.T, "effects")
		}
		if effects == 0 || effects == 2 && !crashed {
			g.victim = id
		}
		flow.Base.Records = append(flow.Base.Records, promise.Request{Number: len(flow.Base.Records) + 1, To: "app-1", Key: id, Sent: tick(), Answered: tick(), Status: 200}.Record()).By(promise.Key)
		for range effects {
			flow.Base.Effects = append(flow.Base.Effects, promise.Effect{ID: id, At: tick(), Machine: "app-1"})
		}
		flow.Exempt[id] = crashed
	}
	if crashed {
		seen.LastRoundWith[service.Crashes] = seen.Round()
		seen.Faults.Add(clock.Instant(tick()), 0, faults.Fault{Action: faults.Kill, Left: []faults.Target{{Node: "app-1"}}, For: clock.Second}, []string{"app-1"})
	}
	for i, p := range g.spec.Promises {
		own, is := seen.Flow(p, "", flow.Base.Records, flow.Base.Effects), &g.truths[i]
		if p.Unless != nil {
			own.Exempt = flow.Exempt
		}
		ruling, _ := own.Judge()
		v.Add(ruling)
		switch {
		case g.victim != "":
			continue
		case crashed && p.Unless != nil:
			is.suspended++
		case nameless:
			is.unreadable++
		case count > 0:
			is.checked++
			g.checked = true
		}
		is.records += count
	}
	return v
}

func TestAVerdictClaimsWhatItsRunsHaveObserved(t *testing.T) {
	if flag.Lookup("rapid.seed").Value.String() == "0" {
		_ = errors.Join(flag.Set("rapid.seed", "1"), flag.Set("rapid.checks", fmt.Sprint(sweep.Runs(t, 150))), flag.Set("rapid.nofailfile", "true"))
	}
	s, ends := sketch(t, "1s kill app-1 for 1s").spec, map[string]int{}
	s.Promises = []*spec.Promise{{Kind: promise.AtLeastOnce, From: "orders", Calls: new("")},
		{Kind: promise.AtMostOnce, From: "orders", Calls: new(""), Unless: []string{service.Crashes}}}
	witness := idleWitness(t, s)
	rapid.Check(t, func(t *rapid.T) {
		g, rep := &generator{T: t, witness: witness, spec: s, truths: make([]truth, len(s.Promises))}, report.New(s, report.Options{})
		var last report.Run
		for k := rapid.IntRange(1, 4).Draw(t, "runs"); k > 0 && g.victim == ""; k-- {
			last = g.run(k)
			rep.Add(&last)
			if !last.Failed() && (last.Unchecked() == "") != g.checked {
				t.Fatalf("a promise was checked: %v, but the situation says %q", g.checked, last.Unchecked())
			}
		}
		err := rep.Conclude(&last)
		if err != nil || (rep.Verdict == report.Fail) != (g.victim != "") {
			t.Fatalf("%v; the wrong record is %q:\n%s", err, g.victim, rep.Text())
		}
		g.checkCounts(rep)
		unchecked := slices.ContainsFunc(g.truths, func(x truth) bool { return x.checked == 0 || x.suspended+x.unreadable > 0 })
		if rep.Verdict == report.Fail {
			g.checkStory(rep)
			ends[string(rep.Broken.Kind)]++
		} else if !slices.ContainsFunc(g.truths, func(x truth) bool { return x.checked > 0 }) {
			if rep.Verdict != report.Stuck {
				t.Fatalf("nothing was checked:\n%s", rep.Text())
			}
		} else if strings.Contains(rep.Text(), "INCOMPLETE") != unchecked {
			t.Fatalf("%+v:\n%s", g.truths, rep.Text())
		} else {
			ends[fmt.Sprint("incomplete: ", unchecked)]++
		}
	})
	if len(ends) != 4 {
		t.Errorf("want losses, repeats, and both kinds of passes: %v", ends)
	}
}

func (g *generator) checkCounts(rep *report.Report) {
	sum := func(r coverage.Records) int { return r.Checked + r.Suspended + r.Unreadable }
	for i, p := range rep.Account {
		rounds, records := -p.Rounds[coverage.Broken], 0
		for _, e := range p.Entries {
			rounds, records = rounds+e.Rounds, records+sum(e.Records)
		}
		got := truth{p.Rounds[coverage.Checked], p.Rounds[coverage.Suspended], p.Rounds[coverage.Unreadable], sum(p.Records)}
		if got != g.truths[i] || records != got.records || rounds != g.passed || rep.RoundsPassed != g.passed {
			g.Fatalf("%+v after %d rounds, want %+v after %d", p, rep.RoundsPassed, g.truths[i], g.passed)
		}
	}
}

// checkStory requires the events of the failed run, in its order, in the value and in the text.
func (g *generator) checkStory(rep *report.Report) {
	if b := rep.Broken; b.Record.Key != g.victim || len(b.Events) == 0 {
		g.Fatalf("want the story of %s:\n%s", g.victim, rep.Text())
	}
	times, text := g.times, rep.Text()
	for _, e := range rep.Broken.Events {
		i, k := slices.Index(times, e.AtMs), strings.Index(text, e.Text)
		if i < 0 || k < 0 {
			g.Fatalf("%+v is not at its place in the run:\n%s", e, rep.Text())
		}
		times, text = times[i:], text[k+len(e.Text):]
	}
}
