package failure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/shrink"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// ShrinkTime is the default of Options.Time.
const ShrinkTime = 80 * time.Second

// VerdictTime limits one run of the default, and the wait of a hunt for a run. After a failure it limits the runs and the shrinking of
// the default together, except for the first kind of failure.
const VerdictTime = 270 * time.Second

// ShrinkTimeAfter returns the time for shrinking that runs have left of VerdictTime. It is negative if there is none.
func ShrinkTimeAfter(runs time.Duration) time.Duration {
	return cmp.Or(min(ShrinkTime, VerdictTime-overtime-runs), -1)
}

// overtime is how long a run may go on after the time for its failure has ended.
const overtime = 20 * time.Second

// mostRuns limits the runs for one failure. Later ones only round the times of its faults.
const mostRuns = 40

// The first kind of failure is shrunk beyond its time, until it has fewFaults. leastRuns are enough to try each round alone, and
// to end the plan early.
const fewFaults, leastRuns = 2, 8

// Options limit the search for a smaller plan.
type Options struct {
	Time time.Duration // 0: ShrinkTime
	Runs int           // for one failure; 0: 40. With 1 the plan stays as it is
	Stop func() bool   // if not nil, the search ends when it returns true
	Done func(*Report) // if not nil, Summary.Shrink calls it with each report as soon as that is ready

	// ofLater is the time for later failures. A run that has begun may use it, or none would end on a slow broker.
	ofLater time.Duration
	first   bool // of a summary
}

// insists reports whether a search goes on although its time has ended. It has taken some runs and some time to get from one plan to
// the best one.
func (o Options) insists(from, best *plan.Plan, runs int, took time.Duration) bool {
	if best.String() == from.String() {
		return o.first && runs < leastRuns
	}
	return o.first && len(best.Faults) > fewFaults && took < VerdictTime
}

func (o Options) stopped() bool { return o.Stop != nil && o.Stop() }

// Report is one kind of failure.
type Report struct {
	Plan    plan.Plan  // the smallest one that has it
	Result  run.Result // of Plan
	Story   string
	Seeds   []uint64 // of the runs that have had it
	Faults  int      // in the plan of the first of them
	Runs    int      // of the search
	Limited bool     // there may be a smaller plan

	needs   []string        // the kinds of faults that all its runs have had
	smaller bool            // than the plan of its first run
	told    *explain.Story  // nil if Story is only the sentence of the verdict
	routine explain.Routine // from the runs of the search without this failure
}

func newReport(res run.Result) *Report {
	return &Report{Plan: res.Plan, Result: res, Story: res.Sentence() + "\n", Seeds: []uint64{res.Plan.Seed}, Faults: len(res.Plan.Faults), Limited: true, needs: res.FaultKinds}
}

// Tell returns the report on the first violation of a result, from the recording of its run.
func Tell(res run.Result, rec *recording.Recording) *Report {
	r := newReport(res)
	r.tell(rec)
	return r
}

// Shrink returns the report on the first violation of a result that has no recording, with the smallest plan that a search finds.
func Shrink(res run.Result, o Options) *Report { return newReport(res).Shrunk(o) }

// Shrunk returns the report for the smallest plan that a search finds.
func (r *Report) Shrunk(o Options) *Report {
	small := *r
	small.shrink(o)
	return &small
}

func (r *Report) shrink(o Options) {
	if len(r.Result.Violations) == 0 {
		return
	}
	found, lead := r.Result, r.Result.Violations[0]
	start := time.Now()
	end := start.Add(cmp.Or(o.Time, ShrinkTime))
	budget := cmp.Or(o.Runs, mostRuns)
	var took time.Duration // by the latest run
	var best *recording.Recording
	smallest, runs := found.Plan, 0
	insists := func() bool { return o.insists(&found.Plan, &smallest, runs, time.Since(start)) }
	r.routine = explain.Routine{}
	record := func(p plan.Plan) run.Result {
		begun := time.Now()
		// A smaller plan can take far longer, if the broker stands still in it. Only the run for a missing story must be complete.
		needed := p.String() == found.Plan.String()
		limit := end.Add(o.ofLater + overtime)
		if insists() {
			limit = begun.Add(VerdictTime)
		}
		rec := recording.RunWith(p, run.RunOptions{Cancelled: func() bool { return !needed && (o.stopped() || time.Now().After(limit)) }})
		took, runs = time.Since(begun), runs+1
		if rec.Result.Cancelled || rec.Result.Verdict == run.Stuck && !needed {
			return run.Result{Plan: p, Verdict: run.Pass} // the larger plan stays, with its failure
		}
		if run.LeadWith(&rec.Result, lead) {
			best, smallest = rec, p
		} else {
			r.routine.Add(rec, clock.Never)
		}
		return rec.Result
	}
	stop := func() bool { return o.stopped() || time.Until(end) < took && !insists() }
	r.Plan, r.Result, r.Runs = shrink.Plan(found.Plan, shrink.Options{Budget: budget, KeepTimes: true, Stop: stop, Run: func(p plan.Plan) run.Result {
		if p.String() == found.Plan.String() {
			return found
		}
		return record(p)
	}})
	r.Limited, r.smaller = r.Runs >= budget || stop(), r.Plan.String() != found.Plan.String()
	r.keepNeeds(r.Result.FaultKinds)
	if best == nil && (r.told != nil || o.stopped()) {
		return
	}
	if best == nil {
		record(r.Plan)
	}
	if best == nil {
		r.Story += "The plan does not fail in this way when it runs again, so the engine is not deterministic.\n"
		return
	}
	r.tell(best)
}

func (r *Report) tell(rec *recording.Recording) {
	story := explain.Violation(rec, r.Result.Violations[0])
	r.Story, r.told = story.Text(), &story
}

func (r *Report) keepNeeds(kinds []string) {
	r.needs = xslices.Filter(r.needs, func(k string) bool { return slices.Contains(kinds, k) })
}

// Stories tells each kind of failure of a run, without those that follow from others. It is "" for other engines.
// Without whole, the stories are brief.
func Stories(r *recording.Recording, whole bool) string {
	if !r.Result.Described() {
		return ""
	}
	return strings.Join(xslices.Map(run.Causes(&r.Result), func(v checks.Violation) string {
		story := explain.Violation(r, v)
		if !whole {
			story = story.Brief(false, nil)
		}
		return story.Text()
	}), "\n")
}

// Text returns the whole story, and what is left of the plan.
func (r *Report) Text() string {
	if !r.isShrunk() {
		return r.Story + r.shrinking()
	}
	return r.Story + r.shrinking() + r.Plan.Faults.String()
}

// Brief returns what is wrong, why, and a short story.
func (r *Report) Brief() string {
	if r.told == nil {
		return r.Text()
	}
	story := r.told.Brief(r.isShrunk() && (!r.Limited || len(r.Plan.Faults) <= fewFaults), r.routine)
	return story.Text() + r.shrinking()
}

// Head returns what is wrong, and why.
func (r *Report) Head() string {
	if r.told == nil {
		return r.Story
	}
	story := r.told.Head()
	return story.Text()
}

func (r *Report) isShrunk() bool { return r.Runs > 1 && (r.smaller || !r.Limited) }

// shrinking returns the line that says how far the plan is shrunk.
func (r *Report) shrinking() string {
	if !r.isShrunk() {
		return "The plan is not shrunk; simrun shrink can do that.\n"
	}
	text := fmt.Sprintf("%s shrunk to %d in %s, with %s and %v of faults", phrase.Count(r.Faults, "fault"), len(r.Plan.Faults),
		phrase.Count(r.Runs, "run"), phrase.Count(len(r.Plan.Clients), "client"), r.Plan.For)
	if r.Limited {
		text += "; simrun shrink may find less"
	}
	return text + "\n"
}

// PlanFile returns the text of a file with the plan.
func (r *Report) PlanFile() string {
	sentence, _, _ := strings.Cut(r.Result.Sentence(), "\n")
	return "# " + escape.Text(sentence) + "\n# expect " + r.Result.First() + "\n" + r.Plan.String()
}
