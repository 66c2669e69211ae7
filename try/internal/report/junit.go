package report

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"trial/internal/escape"
	"trial/internal/service"
)

// The elements of JUnit XML.
type (
	junitSuite struct {
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Errors   int         `xml:"errors,attr"`
		Skipped  int         `xml:"skipped,attr"`
		Time     string      `xml:"time,attr"`
		Cases    []junitCase `xml:"testcase"`
		Out      string      `xml:"system-out"`
	}
	junitCase struct {
		Name    string        `xml:"name,attr"`
		Class   string        `xml:"classname,attr"`
		Failure *junitProblem `xml:"failure"`
		Error   *junitProblem `xml:"error"`
		Skipped *junitProblem `xml:"skipped"`
	}
	junitProblem struct {
		Message string `xml:"message,attr"`
		Text    string `xml:",chardata"`
	}
)

// WriteJUnit writes the report as JUnit XML, with a case for each promise. A failure ends the trial, so the other promises are skipped.
// So is one that a pass has not checked, and a case for each shortfall.
func (r *Report) WriteJUnit(w io.Writer, took time.Duration) error {
	const name = "simrun try"
	headline := escape.Text(r.Headline)
	if r.Verdict == Interrupted {
		headline = "interrupted: " + headline
	}
	problem := &junitProblem{headline, escape.Text(r.Text())}
	suite := junitSuite{Name: name, Time: fmt.Sprintf("%.3f", took.Seconds()), Out: escape.Text(r.FullText())}
	for i, p := range r.Promises {
		c := junitCase{Name: p, Class: name}
		if p == r.Promise {
			c.Failure, suite.Failures = problem, suite.Failures+1
		} else if r.Verdict != Pass && !r.Strict {
			c.Skipped, suite.Skipped = &junitProblem{Message: "the test stopped early"}, suite.Skipped+1
		} else if i < len(r.Account) && !r.Account[i].Shown(r.RoundsPassed) {
			c.Skipped, suite.Skipped = &junitProblem{Message: "it was not checked"}, suite.Skipped+1
		}
		suite.Cases = append(suite.Cases, c)
	}
	if r.Verdict == Pass {
		suite.skip(r, name)
	}
	if c := (junitCase{Name: cmp.Or(r.Promise, "the services run"), Class: name}); r.Verdict == Stuck || r.Verdict == Interrupted {
		c.Error = problem
		if r.isUndone() {
			c.Name = "all required runs finished"
		}
		suite.Cases, suite.Errors = append(suite.Cases, c), 1
	} else if r.Verdict != Pass && suite.Failures == 0 {
		c.Failure = problem
		if r.Strict {
			c.Name = "no new warnings or coverage gaps"
		}
		suite.Cases, suite.Failures = append(suite.Cases, c), 1
	}
	for i, other := range r.Others {
		headline := escape.Text(other.Headline)
		c := junitCase{Name: fmt.Sprintf("%s (failure %d)", other.Promise, i+2), Class: name, Failure: &junitProblem{headline, escape.Text(other.Text())}}
		suite.Cases, suite.Failures = append(suite.Cases, c), suite.Failures+1
	}
	suite.addFamilies(r, name)
	suite.Tests = len(suite.Cases)
	text, err := xml.MarshalIndent(struct {
		XMLName xml.Name   `xml:"testsuites"`
		Suite   junitSuite `xml:"testsuite"`
	}{Suite: suite}, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	return err
}

// skip adds a case for each shortfall.
func (s *junitSuite) skip(r *Report, class string) {
	for i, text := range r.Shortfalls {
		if text == r.coverage.aboutGiven() {
			text += ": " + strings.Join(r.skippedGiven(), "; ")
		}
		c := junitCase{Name: fmt.Sprintf("coverage gap %d", i+1), Class: class, Skipped: &junitProblem{Message: escape.Text(text)}}
		s.Cases, s.Skipped = append(s.Cases, c), s.Skipped+1
	}
}

// addFamilies adds a case for each family of which a situation was tried. The failure itself is in the case of its promise.
func (s *junitSuite) addFamilies(r *Report, class string) {
	for _, f := range service.Families {
		own := r.Situations.In(f)
		if own.Tried() == 0 {
			continue
		}
		c, failed := junitCase{Name: "fault scenarios: " + string(f), Class: class}, own.With(service.Failed)
		var problems []string
		for _, x := range slices.Concat(failed, own.With(service.NotReached), own.With(service.Unchecked)) {
			problems = append(problems, strings.TrimSuffix(fmt.Sprintf("%s: %s: %s", service.Title(x.Name), x.Result, x.Why), ": "))
		}
		problem := &junitProblem{Message: escape.Text(strings.Join(problems, "; "))}
		switch {
		case r.Verdict == Fail && len(failed) > 0 && !failed[0].Apart():
			c.Failure, s.Failures = problem, s.Failures+1
		case len(failed) > 0 || len(own.With(service.Occurred)) == 0:
			c.Skipped, s.Skipped = problem, s.Skipped+1
		}
		s.Cases = append(s.Cases, c)
	}
}
