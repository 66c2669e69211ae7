package explanations

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/tools/evidence"
)

// grade is the result for a cause or for an at: line.
type grade int

const (
	right grade = iota
	wrong
	none
)

func (g grade) String() string { return [...]string{"right", "wrong", "none"}[g] }

func (s service) gradeCause(r report) grade {
	faults, isConditional := s.causesUnder[r.Code]
	switch {
	case slices.Contains(s.causes, r.Code), isConditional && regexp.MustCompile(faults).MatchString(r.Case):
		return right
	case r.Code == "", slices.Contains(s.symptoms, r.Code):
		return none
	}
	return wrong
}

// gradeLines counts a caller, too, because the examples reach their client through shared helpers.
func (s service) gradeLines(r report) grade {
	switch {
	case slices.ContainsFunc(r.Lines, func(line string) bool { return slices.Contains(s.lines, line) }):
		return right
	case len(r.Lines) == 0:
		return none
	}
	return wrong
}

// counts has the number of reports with each grade.
type counts [3]int

func (c counts) String() string {
	if c == (counts{}) {
		return ""
	}
	return fmt.Sprintf("%d/%d/%d", c[right], c[wrong], c[none])
}

// tally has the counts of some reports, by the code that they print or by one of the names below.
type tally map[string]counts

const allCauses, allLines = "all causes", "at: line"

func (x tally) add(s service, r report) {
	count := func(row string, g grade) {
		c := x[row]
		c[g]++
		x[row] = c
	}
	count(allCauses, s.gradeCause(r))
	if strings.HasPrefix(r.Code, "redelivered-") {
		count("redelivered-*", s.gradeCause(r))
	} else if r.Code != "" {
		count(r.Code, s.gradeCause(r))
	}
	if _, isGoTest := s.tester.(goTest); !isGoTest {
		count(allLines, s.gradeLines(r))
	}
}

// measurement has a tally for each group of services.
type measurement map[string]tally

func table(m measurement) evidence.Table {
	t := evidence.Table{Name: "explanations"}
	t.Add("right/wrong/none", "tuned", "held out")
	for _, row := range []string{allCauses, allLines} {
		t.Add(row, m[tuned][row], m[heldOut][row])
	}
	return t
}

func TestGrades(t *testing.T) {
	s := service{causes: []string{"cause"}, causesUnder: map[string]string{"denied": "deny"}, symptoms: []string{"symptom"}, lines: []string{"a.go:1"}}
	for _, c := range []struct {
		report
		cause, lines grade
	}{
		{report{}, none, none},
		{report{Code: "cause", Lines: []string{"kit.go:7", "a.go:1"}}, right, right},
		{report{Code: "symptom", Lines: []string{"a.go:11"}}, none, wrong},
		{report{Code: "new-code"}, wrong, none},
		{report{Code: "denied", Case: "1s deny write to app-1"}, right, none},
		{report{Code: "denied", Case: "1s kill app-1"}, wrong, none},
	} {
		if cause, lines := s.gradeCause(c.report), s.gradeLines(c.report); cause != c.cause || lines != c.lines {
			t.Errorf("%+v: the cause is %v and the lines are %v", c.report, cause, lines)
		}
	}
}
