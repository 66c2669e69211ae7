package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"trial/internal/cli"
	"trial/internal/text/escape"
	"trial/sim/service"
)

// WriteJUnit writes the report as JUnit XML, with a case for each promise. A failure ends the trial, so the other promises are skipped.
// So is one that a pass has not checked, and a case for each shortfall.
func (r *Report) WriteJUnit(w io.Writer, took time.Duration) error {
	headline := r.Headline
	if r.Verdict == Interrupted {
		headline = "interrupted: " + headline
	}
	problem := cli.NewJUnitProblem(headline, r.Text())
	suite := &cli.JUnitSuite{Name: "simrun try", Time: fmt.Sprintf("%.3f", took.Seconds()), Out: escape.Text(r.VerboseText())}
	for i, p := range r.Promises {
		c := cli.JUnitCase{Name: p}
		if p == r.Promise {
			c.Failure = problem
		} else if r.Verdict != Pass && !r.Strict {
			c.Skipped = cli.NewJUnitProblem("the test stopped early", "")
		} else if i < len(r.Account) && !r.Account[i].Shown(r.RoundsPassed) {
			c.Skipped = cli.NewJUnitProblem("it was not checked", "")
		}
		suite.Add(c)
	}
	if r.Verdict == Pass {
		r.addGapCases(suite)
	}
	if c := (cli.JUnitCase{Name: cmp.Or(r.Promise, "the services run")}); r.Verdict == Stuck || r.Verdict == Interrupted {
		c.Error = problem
		if r.isUndone() {
			c.Name = "all required runs finished"
		}
		suite.Add(c)
	} else if r.Verdict != Pass && suite.Failures == 0 {
		c.Failure = problem
		if r.Strict {
			c.Name = "no new warnings or coverage gaps"
		}
		suite.Add(c)
	}
	for i, other := range r.Others {
		suite.Add(cli.JUnitCase{Name: fmt.Sprintf("%s (failure %d)", other.Promise, i+2), Failure: cli.NewJUnitProblem(other.Headline, other.Text())})
	}
	r.addFamilyCases(suite)
	return suite.Write(w)
}

// addGapCases adds a case for each shortfall.
func (r *Report) addGapCases(s *cli.JUnitSuite) {
	for i, text := range r.Shortfalls {
		if text == r.coverage.aboutGiven() {
			text += ": " + strings.Join(r.skippedGiven(), "; ")
		}
		s.Add(cli.JUnitCase{Name: fmt.Sprintf("coverage gap %d", i+1), Skipped: cli.NewJUnitProblem(text, "")})
	}
}

// addFamilyCases adds a case for each family of which a situation was tried. The failure itself is in the case of its promise.
func (r *Report) addFamilyCases(s *cli.JUnitSuite) {
	for _, f := range service.Families {
		own := r.Situations.In(f)
		if own.Tried() == 0 {
			continue
		}
		c, failed := cli.JUnitCase{Name: "fault scenarios: " + string(f)}, own.With(service.Failed)
		var problems []string
		for _, x := range slices.Concat(failed, own.With(service.NotReached), own.With(service.Unchecked)) {
			problems = append(problems, strings.TrimSuffix(fmt.Sprintf("%s: %s: %s", service.Title(x.Name), x.Result, x.Why), ": "))
		}
		problem := cli.NewJUnitProblem(strings.Join(problems, "; "), "")
		switch {
		case r.Verdict == Fail && len(failed) > 0 && !failed[0].Apart():
			c.Failure = problem
		case len(failed) > 0 || len(own.With(service.Occurred)) == 0:
			c.Skipped = problem
		}
		s.Add(c)
	}
}
