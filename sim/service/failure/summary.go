package failure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/run"
	"trial/sim/report"
	"trial/sim/report/recording"
)

// Summary merges the runs of a described engine. The zero value has none. Its JSON keys must not change.
type Summary struct {
	Differences []Row `json:"differences,omitempty"`
	Accepted    []Row `json:"accepted,omitempty"` // also those that no run has had

	runs     int
	failures []*Report
}

// Row is one kind of difference, or one accepted failure.
type Row struct {
	Rule    string `json:"rule"`
	Kind    string `json:"kind"`
	Runs    int    `json:"runs"`
	Times   int64  `json:"times"`
	Example string `json:"example,omitempty"`
	Seed    string `json:"seed,omitempty"` // of the example

	Reason    string   `json:"reason,omitempty"`    // why it is accepted
	Following []string `json:"following,omitempty"` // the rules that it has violated, too

	lastRun int
}

// Of returns the summary of one run.
func Of(res *run.Result) (s Summary) {
	s.Add(res)
	return s
}

// Add adds a run. It ignores those of other engines.
func (s *Summary) Add(res *run.Result) {
	if !res.Described() {
		return
	}
	s.runs++
	for _, v := range res.Differences {
		s.count(rowOf(&s.Differences, v.Rule, v.Kind(), ""), v, res)
	}
	slices.SortStableFunc(s.Differences, func(a, b Row) int { return checks.CompareRules(a.Rule, b.Rule) })
	for _, a := range res.Plan.Engine.Accepted {
		row := rowOf(&s.Accepted, a.Rule, a.Kind, a.Reason)
		for _, b := range res.Plan.Engine.Offered().Broken {
			if acceptsFeature(a, b) {
				s.count(row, checks.Violation{Reason: b.Why}, res)
			}
		}
	}
	for _, a := range res.Accepted {
		row := rowOf(&s.Accepted, a.By.Rule, a.By.Kind, a.By.Reason)
		if a.Rule == row.Rule {
			s.count(row, a.Violation, res)
		} else {
			row.Following = xslices.AppendNew(row.Following, a.Rule)
		}
	}
	s.addFailures(res)
}

func (s *Summary) addFailures(res *run.Result) {
	for _, v := range run.Causes(res) {
		s.addFailure(*res, v)
	}
}

// AddRecorded is Add, and tells the new failures at once. So they have a story even if no time is left to shrink them.
func (s *Summary) AddRecorded(rec *recording.Recording) {
	known := len(s.failures)
	s.Add(&rec.Result)
	s.tellFrom(known, rec)
}

func (s *Summary) tellFrom(first int, rec *recording.Recording) {
	for _, r := range s.failures[first:] {
		r.tell(rec)
	}
}

func rowOf(rows *[]Row, rule, kind, reason string) *Row {
	return xslices.FindOrAdd(rows, Row{Rule: rule, Kind: kind, Reason: reason}, func(r *Row) bool { return r.Rule == rule && r.Kind == kind && r.Reason == reason })
}

func (s *Summary) count(row *Row, v checks.Violation, res *run.Result) {
	if row.Runs == 0 {
		row.Example, row.Seed = v.Reason, fmt.Sprintf("%#x", res.Plan.Seed)
	}
	if row.lastRun != s.runs {
		row.lastRun = s.runs
		row.Runs++
	}
	row.Times += 1 + v.Repeats
}

func (s *Summary) addFailure(res run.Result, v checks.Violation) {
	for _, r := range s.failures {
		if run.Alike(r.Result.Violations[0], v) {
			r.Seeds = xslices.AppendNew(r.Seeds, res.Plan.Seed)
			r.keepNeeds(res.FaultKinds)
			return
		}
	}
	run.LeadWith(&res, v)
	s.failures = append(s.failures, newReport(res))
}

// Kinds returns the number of kinds of failures that are not accepted.
func (s *Summary) Kinds() int { return len(s.failures) }

// sharedBy is the largest number of failures that divide the remaining time. With more, none would get far.
const sharedBy = 3

// Shrink returns a report for each kind of failure. The time is for all of them, so the last ones may stay as they are.
// The first one is shrunk even if that takes longer.
func (s *Summary) Shrink(o Options) []*Report {
	end := time.Now().Add(cmp.Or(o.Time, ShrinkTime))
	for i, r := range s.failures {
		o.Time = time.Until(end) / time.Duration(min(len(s.failures)-i, sharedBy))
		o.ofLater = time.Until(end) - o.Time
		o.first = i == 0
		if (o.Time > 0 || o.first) && !o.stopped() {
			r.shrink(o)
		}
		if o.Done != nil {
			o.Done(r)
		}
	}
	return s.failures
}

// Lines returns the differences from Kafka, as a table if it is verbose, and the accepted failures.
func (s *Summary) Lines(verbose bool) (l report.Lines) {
	var names []string
	table := "  rule  runs  times  example\n"
	for _, r := range s.Differences {
		names = xslices.AppendNew(names, strings.TrimPrefix(checks.RuleTitle(r.Rule), r.Rule+" "))
		table += fmt.Sprintf("  %-4s %5d %6d  %s (seed %s)\n", r.Rule, r.Runs, r.Times, r.Example, r.Seed)
	}
	if verbose && names != nil {
		l.AddVerbatim("", "differences from Kafka, which fail no run:\n"+table)
	} else {
		l.Add("differences from Kafka (not failures)", strings.Join(names, "; "))
	}
	for _, r := range s.Accepted {
		seen := fmt.Sprintf("%s in %d of %s", phrase.Count(r.Times, "time"), r.Runs, phrase.Count(s.runs, "run"))
		if r.Runs == 0 {
			seen = "in no run"
		} else if r.Rule == FeatureRule {
			seen = "left out of all runs"
		} else if r.Following != nil {
			seen += ", followed by " + phrase.List(r.Following, "and")
		}
		l.Add("accepted", fmt.Sprintf("%s (%s), %s: %s", checks.RuleTitle(r.Rule), r.Kind, seen, r.Reason))
	}
	return l
}
