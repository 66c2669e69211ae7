package board

import (
	"fmt"
	"slices"
	"strings"
)

// breach has the codes of a failure.
type breach struct {
	Kind, Code, Cause string
	Facts             []fact
	Events            []event
}

type fact struct{ Code string }

type event struct {
	Kind, Fault, API, Outcome, Transaction string
	Count                                  int
}

// remark is a warning, a coverage gap or a note.
type remark struct {
	Level, Code, Cause, Scenario, Text, Replay string
	Facts                                      []fact
	Details                                    []string
}

// stalls has the codes of a process that is alive but makes no progress. Each of them also gives the tag <stall>.
var stalls = []string{"stalled", "thread-exited", "no-progress", "commit-then-stall", "did-not-rejoin", "rejoin-fails", "hanging-stop"}

// tags returns a line with the codes of a failure, so that a symptom does not depend on the wording of a report. Its order is
// the kind, <stall>, the cause, the facts and the events:
//
//	<lost> <stall> <not-fetching> <no-progress> <produced ok> <fault kill n1 for 5s> <error Heartbeat 12>
func (b breach) tags() string {
	codes := []string{b.Kind, b.Code, b.Cause}
	for _, f := range b.Facts {
		codes = append(codes, f.Code)
	}
	if slices.ContainsFunc(codes, func(code string) bool { return slices.Contains(stalls, code) }) {
		codes = slices.Insert(codes, 1, "stall")
	}
	for _, e := range b.Events {
		count := ""
		if e.Count > 0 {
			count = fmt.Sprint(e.Count)
		}
		codes = append(codes, strings.Join(nonEmpty(e.Kind, e.Fault, e.API, count, e.Outcome, e.Transaction), " "))
	}
	return "<" + strings.Join(nonEmpty(codes...), "> <") + ">"
}

// tags returns a warning's symptom tags. A warning has no events.
func (w remark) tags() string { return breach{Kind: w.Code, Cause: w.Cause, Facts: w.Facts}.tags() }

func nonEmpty(words ...string) []string {
	return slices.DeleteFunc(words, func(word string) bool { return word == "" })
}
