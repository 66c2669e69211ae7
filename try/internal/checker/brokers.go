package checker

import (
	"errors"
	"fmt"
	"time"

	"trial/checks"
	"trial/sim/cluster"
	"trial/sim/green"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/try/internal/verdict"
)

// Brokers returns the ruling about the services together with the result of their cluster.
// cutShort says that the cluster has ended before the services had their verdict.
//
// The violation of another engine replaces the failure of a promise, which it may have caused. That of Trial's own brokers is a bug
// in them or in their checkers, so the services keep their verdict.
func Brokers(ruling verdict.Ruling, res *cluster.Result, round int, cutShort bool) verdict.Ruling {
	isOwn := res.Plan.Engine == nil
	ruling.Notes = append(ruling.Notes, green.Note{Code: "brokers"}.Each(res.Notes...)...)
	if res.Verdict == cluster.Stuck && ruling.Failure == nil && (cutShort || !isOwn) { // the service has no verdict then
		ruling.Err = errors.New(res.Note)
	}
	if len(res.Violations) == 0 {
		return ruling
	}
	v := res.Violations[0]
	text := fmt.Sprintf("rule %s: %s", checks.RuleTitle(v.Rule), v.Reason)
	broken := &verdict.Failure{At: time.Duration(v.At), Round: round,
		Failure: promise.Failure{Kind: promise.BrokenRule, Promise: "rule " + v.Rule, Subject: v.Rule, Headline: text}}
	switch {
	case !isOwn:
		ruling.Failure = broken
	case cutShort && ruling.Failure == nil:
		broken.ExplainBy(&known.Problem{Name: faultOfTrial, Evidence: "Trial's own brokers cannot go on, so this run has no verdict about the service"})
		ruling.Failure = broken
	default:
		ruling.Notes = append(ruling.Notes, green.Notef("trial-bug", "%s, and not of the service: Trial's own brokers violated %s", faultOfTrial, text))
		if ruling.Failure != nil {
			ruling.Failure.AddCaveat("it may follow from " + faultOfTrial + ", whose brokers have broken rule " + v.Rule)
		}
	}
	return ruling
}

const faultOfTrial = "a fault of Trial"
