package runner

import (
	"fmt"
	"slices"

	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/service"
	"trial/try/internal/report"
)

// mistake tells failures apart.
type mistake struct {
	key, advice string
	families    []service.Family // of its faults
}

func (t *trial) mistakeOf(o *outcome, rounds service.Schedule) mistake {
	m, setting := mistake{key: o.Failure.Key}, t.spec.Setting(false)
	if o.Failure.Check != nil {
		m.advice = o.Failure.Check.Mistake()
	}
	for _, f := range slices.Concat(rounds...) {
		m.families = xslices.AppendNew(m.families, setting.FamilyOf(f))
	}
	return m
}

// explains reports whether another failure is wrong in the same way, and has met all that m needs.
func (m mistake) explains(other mistake) bool {
	lacks := func(f service.Family) bool { return !slices.Contains(other.families, f) }
	return m.key == other.key && m.advice == other.advice && !slices.ContainsFunc(m.families, lacks)
}

// finding is a shrunk failure with its report.
type finding struct {
	mistake
	outcome
	report *report.Report
}

// distinct shrinks the failures that no earlier one explains. Of two with the same mistake it keeps the one that needs less.
func (x *search) distinct() (list []finding) {
	known := func(m mistake) bool { return slices.ContainsFunc(list, func(f finding) bool { return f.explains(m) }) }
	for _, o := range x.found {
		if n := o.BlamedRound(); known(x.mistakeOf(&o, o.Schedule[n-1:n])) {
			continue
		}
		f := finding{report: x.newReport()}
		f.outcome = x.shrink(x.ctx, f.report, o)
		f.mistake = x.mistakeOf(&f.outcome, f.Schedule[:f.Rounds])
		if !known(f.mistake) {
			list = append(slices.DeleteFunc(list, func(old finding) bool { return f.explains(old.mistake) }), f)
		}
	}
	return list
}

// concludeEach completes a report with the first mistake, and adds a report for each other one.
func (x *search) concludeEach() error {
	rep, list := x.rep, x.distinct()
	first := list[0].report
	rep.KeptGoing, rep.Before, rep.ShrinkRuns, list[0].report = true, first.Before, first.ShrinkRuns, rep
	rep.Notes = append(rep.Notes, first.Notes...)
	rep.Notes = append(rep.Notes, fmt.Sprintf("%s failed, with %s", phrase.Count(len(x.found), "run"), phrase.Count(len(list), "distinct mistake")))
	if v := x.last.Verdict(); v != report.Pass {
		why, _ := report.Ending(x.spec, &x.last.Run)
		rep.Notes = append(rep.Notes, fmt.Sprintf("the search has ended early (%s): %s", v, why))
	}
	for _, f := range list {
		if err := x.conclude(f.report, f.outcome); err != nil {
			return err
		}
	}
	rep.Others = xslices.Map(list[1:], func(f finding) *report.Report { return f.report })
	return nil
}
