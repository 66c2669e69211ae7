package search

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/verdict"
)

// ErrBudget is the cause of a context whose time has ended. The search then has a verdict if its least work is done.
var ErrBudget = errors.New("the time budget ran out")

// Work says how far a search has come. Its zero value has done nothing, so a path that forgets to count gives no pass.
type Work struct {
	// Deselected counts the runs that Observer.Frame has left out. A pass does not need them.
	Deselected int

	keptDone, namedDone, seedsDone int
	listed                         bool
	list                           []service.Situation // with which the stages have begun
	ended                          map[string]bool     // the situations that have had a whole run, or are deselected
	planned                        int                 // situations, with those that have run
	interrupted                    bool                // a run has not ended
	unrefuted                      bool                // that run would have confirmed or refuted a failure
	shortfalls                     []verdict.Shortfall
	atWeakness, passed             int // runs under faults; see countWeakness
}

func (s *Search) isOutOfTime() bool {
	return s.ctx != nil && errors.Is(context.Cause(s.ctx), ErrBudget)
}

func (s *Search) isCutShort() bool { return !s.hasFailed() && s.interrupted }

// BudgetEnded reports whether the budget has left out runs, and how many planned situations.
func (s *Search) BudgetEnded() (untried int, ended bool) {
	if !s.isOutOfTime() || !s.isCutShort() {
		return 0, false
	} else if s.Situations != nil {
		untried = max(s.planned-s.Situations.Coverage.Tried(), 0)
	}
	return untried, true
}

// NotRun returns the number of planned situations that a failure has kept from running. It is -1 if the failure came before they were
// listed.
func (s *Search) NotRun() int {
	switch {
	case !s.hasFailed() || len(s.Selection) == 0:
		return 0
	case !s.listed:
		return -1
	}
	return max(s.planned-s.Situations.Coverage.Tried(), 0)
}

// WasInterrupted reports whether the search was ended from outside before its verdict was known.
func (s *Search) WasInterrupted() bool { return s.isCutShort() && !s.isOutOfTime() }

// Facts returns what the search adds to the verdict. The caller adds its warnings, and the shortfalls of its promises and of Kills,
// because another shard may have done that work.
func (s *Search) Facts() verdict.Facts {
	f := verdict.Facts{Failed: s.hasFailed() || len(s.Found) > 0, Shortfalls: slices.Clone(s.shortfalls)}
	if s.Deselected == 0 && slices.ContainsFunc(s.windows, windowTrial.isOpen) {
		f.Shortfalls = append(f.Shortfalls, verdict.Shortfall{Code: "crash-window-untested", Subject: "windows", Text: "a crash at one point of a run could violate a guarantee, but no injected kill hit that point"})
	}
	if s.atWeakness > s.passed {
		f.Shortfalls = append(f.Shortfalls, verdict.Shortfall{Code: "ended-at-weakness", Subject: "weaknesses of Kafka",
			Text: "most runs with faults ended at a weakness of Kafka, so they say little about the service; run more seeds"})
	}
	if s.unrefuted {
		f.Undone = append(f.Undone, "a run appeared to fail, and there was no time to confirm it")
	}
	if left := s.undone(); len(left) > 0 {
		f.Undone = append(f.Undone, "still required for a pass: "+phrase.List(left, "and"))
	} else if s.WasInterrupted() {
		f.Undone = append(f.Undone, "the search was interrupted")
	}
	return f
}

// countWeakness counts a run under faults. One that has ended at a weakness of Kafka vouches for nothing.
func (s *Search) countWeakness(o *Outcome) {
	if o.Excused && o.Mistake.IsWeakness() {
		s.atWeakness++
	} else if o.Result == Pass && o.Rounds > 0 {
		s.passed++
	}
}

// undone names the parts of the least work that have not run to their end.
func (s *Search) undone() []string {
	if n := xslices.Count(s.windows, func(t windowTrial) bool { return t.isLeast }); n > 0 {
		return append(s.undoneRuns(), "a kill in "+phrase.Count(n, "crash window"))
	}
	return s.undoneRuns()
}

func (s *Search) undoneRuns() (list []string) {
	add := func(n int, what, of string) {
		if n > 0 {
			list = append(list, phrase.Count(n, what)+of)
		}
	}
	if s.Calm != nil && (s.calm == nil || s.calm.Result == Interrupted) {
		list = append(list, "the fault-free run")
	}
	add(len(s.kept())-s.keptDone, "regression case", "")
	if len(s.Selection) > 0 && !s.listed {
		return append(list, "the fault scenarios")
	}
	add(len(s.named())-s.namedDone, "named scenario", "")
	left := xslices.Filter(s.list, func(x service.Situation) bool { return !s.ended[x.Name] })
	add(xslices.Count(left, service.Situation.Quick), "quick scenario", "")
	if s.isCutShort() { // a whole search leaves out the dense rounds whose odd records have failed alone
		add(xslices.Count(left, func(x service.Situation) bool { return !x.Quick() && slices.Contains(s.Selection, string(x.Family)) }), "scenario", " from the selected families")
	}
	if s.Given != "" {
		add(s.Seeds.Least-s.seedsDone, "run", " with the given faults")
	} else {
		add(s.Seeds.Least-s.seedsDone, "more seed", "")
	}
	return list
}

// noteEnded counts an attempt as done.
func (s *Search) noteEnded(a Attempt) {
	if a.Situation == nil || !s.listed { // a kept failure has other faults under the same name
		return
	} else if s.ended == nil {
		s.ended = map[string]bool{}
	}
	s.ended[a.Situation.Name] = true
}

func (s *Search) leaveOut(code, subject, format string, args ...any) {
	s.shortfalls = xslices.AppendNew(s.shortfalls, verdict.Shortfall{Code: code, Subject: subject, Text: fmt.Sprintf(format, args...)})
}

func (s *Search) selectsKills() bool {
	return slices.ContainsFunc(s.Selection, func(word string) bool {
		return slices.Contains([]string{service.QuickList, service.LikelyList, service.WholeList, string(service.Ends)}, word)
	})
}

// expectKills notes the services that the selected lists must kill at a step. If these have no such kill, all services lack one.
func (s *Search) expectKills() {
	e := s.Situations
	if !s.selectsKills() || !e.Setting.Has(service.Crashes) || e.Setting.WithoutKafka {
		return
	}
	for _, x := range e.Selected() {
		if x.Service != "" && slices.ContainsFunc(x.Round, service.KillsAtStep) {
			s.Kills.Join(service.Kills{Planned: []string{x.Service}})
		}
	}
	if len(s.Kills.Planned) == 0 && len(e.Setting.Machines) > 0 {
		s.ExpectKill()
	}
}

// ExpectKill makes a pass incomplete unless a kill meets a step of some service. It follows enough random faults with kills.
func (s *Search) ExpectKill() { s.Kills.Join(service.Kills{Planned: []string{service.AnyService}}) }
