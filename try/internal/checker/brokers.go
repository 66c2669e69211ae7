package checker

import (
	"errors"
	"fmt"
	"time"

	"trial/checks"
	"trial/sim/cluster/run"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// Brokers returns the ruling about the services together with the result of their cluster.
// cutShort says that the cluster has ended before the services had their verdict.
//
// The violation of another engine replaces the failure of a promise, which it may have caused. That of Trial's own brokers is a bug
// in them or in their checkers, so the services keep their verdict.
func Brokers(r ruling.Ruling, res *run.Result, round int, cutShort bool) ruling.Ruling {
	isOwn := res.Plan.Engine == nil
	r.Notes = append(r.Notes, verdict.Note{Code: "brokers"}.Each(res.Notes...)...)
	if res.Verdict == run.Stuck && r.Failure == nil && (cutShort || !isOwn) { // the service has no verdict then
		r.Err = errors.New(res.Note)
	}
	if len(res.Violations) == 0 {
		return r
	}
	v := res.Violations[0]
	text := fmt.Sprintf("rule %s: %s", checks.RuleTitle(v.Rule), v.Reason)
	broken := &ruling.Failure{At: time.Duration(v.At), Round: round,
		Failure: promise.Failure{Kind: promise.BrokenRule, Promise: "rule " + v.Rule, Subject: v.Rule, Headline: text}}
	switch {
	case !isOwn:
		r.Failure = broken
	case cutShort && r.Failure == nil:
		broken.ExplainBy(&known.Problem{Name: faultOfTrial, Evidence: "Trial's own brokers cannot go on, so this run has no verdict about the service"})
		r.Failure = broken
	default:
		r.Notes = append(r.Notes, verdict.Notef("trial-bug", "%s, and not of the service: Trial's own brokers violated %s", faultOfTrial, text))
		if r.Failure != nil {
			r.Failure.AddCaveat("it may follow from " + faultOfTrial + ", whose brokers have broken rule " + v.Rule)
		}
	}
	return r
}

const faultOfTrial = "a fault of Trial"
