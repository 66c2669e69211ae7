package board

import (
	"slices"
	"strings"
)

// report has the keys that the board reads from simrun try --json.
type report struct {
	Verdict, Headline string
	Shortfalls        []string
	Situations        []situation
	Runs              []trialRun
	BudgetEnded       bool

	Broken         breach
	Remarks        []remark
	Failure, Hash  string
	Output, Stacks []string
	Others         []report // the further mistakes of --keep-going
}

type situation struct {
	Family, Name       string
	Aimed              bool
	Why, Story, Replay string // of a warning
}

type trialRun struct {
	Failed, Interrupted bool
	Rounds, Records     int
	Situation, Hash     string
}

// The parts of a trial that are no family of situations.
const (
	withoutFaults = "without faults"
	randomRounds  = "random rounds"
	reactions     = "at reactions"
)

// find is a run that has shown a mistake.
type find struct {
	situation, part string
	position        int // the run without faults has 0
}

// noPosition is that of a warning: a report does not list its run.
const noPosition = -1

func (s situation) part() string {
	if s.Aimed {
		return reactions
	}
	return s.Family
}

func (s situation) warns() bool { return s.Replay != "" }

func (r report) failed() bool  { return r.Verdict == "fail" || r.Verdict == "broken" }
func (r report) decided() bool { return r.failed() || r.Verdict == "pass" }

// works reports whether the service has started and processed records.
func (r report) works() bool {
	if r.decided() {
		return r.Verdict != "broken"
	}
	return slices.ContainsFunc(r.Runs, func(run trialRun) bool { return run.Records > 0 && !run.Failed && !run.Interrupted })
}

// at describes Runs[i]. The run without faults is listed only if no other follows it.
func (r report) at(i int) find {
	if i < 0 || r.Runs[i].Rounds == 0 {
		return find{withoutFaults, withoutFaults, 0}
	}
	for _, s := range r.Situations {
		if s.Name == r.Runs[i].Situation {
			return find{s.Name, s.part(), i + 1}
		}
	}
	return find{randomRounds, randomRounds, i + 1}
}

// failure returns the run that has failed the trial.
func (r report) failure() find {
	return r.at(slices.IndexFunc(r.Runs, func(run trialRun) bool { return run.Failed }))
}

// ownWarning returns the first situation with a warning that the twin does not give.
func (r report) ownWarning(twin report) (find, bool) {
	for _, s := range r.Situations {
		shared := slices.ContainsFunc(twin.Situations, func(other situation) bool { return other.Name == s.Name && other.warns() })
		if s.warns() && !shared {
			return find{s.Name, s.part(), noPosition}, true
		}
	}
	return find{}, false
}

// countRuns adds the runs of each part of the search.
func (r report) countRuns(runs map[string]int) {
	for i := range r.Runs {
		runs[r.at(i).part]++
	}
	for _, s := range r.Situations {
		if s.warns() {
			runs[s.part()]++
		}
	}
}

// complaint is a failure or a warning, with all that the report tells about it.
type complaint struct {
	find
	outcome outcome
	text    string
}

// complaints returns the failures, and then the warnings.
func (r report) complaints() (list []complaint) {
	if r.failed() {
		for _, one := range append([]report{r}, r.Others...) {
			lines := slices.Concat([]string{one.Broken.tags(), one.Failure}, one.Output, one.Stacks)
			list = append(list, complaint{r.runOf(one), found, strings.Join(lines, "\n")})
		}
	}
	for _, w := range r.Remarks {
		if w.Level == "warning" {
			list = append(list, r.complaintOf(w))
		}
	}
	return list
}

func (r report) complaintOf(w remark) complaint {
	for _, s := range r.Situations {
		if s.warns() && s.Name == w.Scenario && s.Replay == w.Replay { // w.Text also has its title, which is no symptom
			return complaint{find{s.Name, s.part(), noPosition}, warned, w.tags() + "\n" + s.Why + "\n" + s.Story}
		}
	}
	at := find{randomRounds, randomRounds, noPosition}
	if i := slices.IndexFunc(r.Runs, func(run trialRun) bool { return w.Scenario != "" && run.Situation == w.Scenario }); i >= 0 {
		at = r.at(i)
	}
	return complaint{at, warned, strings.Join(append([]string{w.tags(), w.Text}, w.Details...), "\n")}
}

// runOf returns the run of one mistake. Without shrinking, the mistake has the hash of that run.
func (r report) runOf(mistake report) find {
	i := slices.IndexFunc(r.Runs, func(run trialRun) bool { return run.Failed && run.Hash == mistake.Hash })
	if i < 0 {
		return r.failure()
	}
	return r.at(i)
}
