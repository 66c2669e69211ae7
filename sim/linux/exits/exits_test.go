package exits

import (
	"regexp"
	"slices"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/verdict"
)

func TestExitsAreCountedByErrorAndLine(t *testing.T) {
	exit := func(line, message string) Exit {
		return Exit{Service: "app", Cause: Cause{Error: "E", Line: line, Message: message}}
	}
	var all Tally
	all.Add("first", []Exit{exit("a.py:1", ""), exit("", "n1 is away"), exit("", "no disk"), {Service: "app", Stopping: true}})
	all.Add("second", []Exit{exit("", "n2 is away"), exit("a.py:2", "")})
	if got := xslices.Map(all, func(c Count) int { return c.Times }); !slices.Equal(got, []int{1, 2, 1, 1}) || all.Total() != 5 {
		t.Errorf("%+v", all)
	}
	notes := all.Notes()
	if verbose := xslices.Map(notes, func(n verdict.Note) bool { return n.Verbose }); !slices.Equal(verbose, []bool{false, true, true, true}) {
		t.Fatalf("want one note for the service, and a verbose one for each rarer error: %v", notes)
	}
	if !regexp.MustCompile(`^app\D+5\D+4\D+2\D+n1 is away`).MatchString(notes[0].Text) {
		t.Errorf("want the total, the number of errors, and the most frequent one: %s", notes[0].Text)
	}
}

func TestSecondRunsEndWithAHangOrAtTheirLimit(t *testing.T) {
	stops, runs := slices.Repeat([]Stop{{Service: "slow"}, {Service: "hangs"}}, 20), map[string]int{}
	found := new(Stops).Examine(stops, func(i int) *Warning {
		runs[stops[i].Service]++
		return map[string]*Warning{"hangs": {}}[stops[i].Service]
	})
	if len(found) != 1 || runs["hangs"] != 1 || runs["slow"] != mostOvertimes {
		t.Errorf("%d warnings in the runs %v", len(found), runs)
	}
}

func TestAnExitQuotesItsMessageAndKeepsItsSubject(t *testing.T) {
	for _, last := range []string{"}", "%4|1767225616.622|REQTMOUT|rdkafka#producer-2| Timed out"} {
		c := Ending{Status: "exit status 1", Failed: true, Errors: []Printed{{Text: "send failed {"}, {Text: "  retriable: false"}, {Text: last}}}.Cause()
		if c.Message != last || c.String() != "exit status 1 (send failed {)" {
			t.Errorf("%+v", c)
		}
	}
}
