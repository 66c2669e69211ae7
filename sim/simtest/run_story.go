package simtest

import (
	"slices"
	"strings"

	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/service/promise"
)

// mostStoryLines is the number of lines with which a failure of Run tells what happened.
const mostStoryLines = 6

// runStory tells what led to the violation of a rule, or how a record was lost within what the configuration allows.
func runStory(o *outcome, rec *recording.Recording) string {
	v := rec.Result.Violations
	rule := len(v) > 0 && v[0].Rule != panicRule && slices.ContainsFunc(o.fails, func(f failure) bool { return f.key == v[0].Rule })
	lost := rec.Result.Lost > 0 && slices.ContainsFunc(o.fails, func(f failure) bool { return f.key == "lossless" })
	if !rule && !lost {
		return ""
	}
	s := explain.Verdict(rec)
	n := mostStoryLines
	if s.Should != "" {
		n--
	}
	s = s.Short(n)
	text := strings.TrimPrefix(promise.Steps(s.Steps), "\n")
	if s.Should != "" {
		text += "\n  right: " + strings.TrimSuffix(s.Should, ".")
	}
	return text + "\n"
}
