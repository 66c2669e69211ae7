package liveness_test

import (
	"testing"

	"trial/checks"
	"trial/checks/liveness"
	"trial/clock"
)

func TestATimeoutNeedsACause(t *testing.T) {
	const s = clock.Second
	quick := checks.Timeouts{ElectionMax: s / 2, FetchTimeout: s, BrokerSession: 2 * s, Request: 2 * s} // V5 allows 17.5 s
	for name, c := range map[string]struct {
		from, lasts, timeout, excused clock.Duration // from counts from the end of the faults
		offline, fails                bool
	}{
		"after the faults":             {from: s, lasts: 60 * s, timeout: 60 * s, fails: true},
		"mostly after the faults":      {from: -9 * s, lasts: 60 * s, timeout: 60 * s, fails: true},
		"still waiting":                {from: s, timeout: 60 * s, fails: true},
		"it ends in time":              {from: s, lasts: 59 * s, timeout: 60 * s},
		"a short timeout":              {from: s, lasts: 10 * s, timeout: 10 * s},
		"a dead member explains it":    {from: s, lasts: 60 * s, timeout: 60 * s, excused: 45 * s},
		"a dead member doesn't":        {from: s, lasts: 300 * s, timeout: 300 * s, excused: 45 * s, fails: true},
		"another partition is offline": {from: s, lasts: 60 * s, timeout: 60 * s, offline: true, fails: true},
	} {
		checker, v := liveness.New(heal, quick), healthy(end)
		w := liveness.Wait{Kind: liveness.Transaction, Client: 1, From: heal.Add(c.from), Timeout: c.timeout, Excused: c.excused}
		if c.lasts > 0 {
			w.To = w.From.Add(c.lasts)
		}
		v.Waits, v.Partitions[0].MayBeOffline = []liveness.Wait{w}, c.offline
		checker.Observe(v)
		if failed := checker.Findings().Rule("V18").Failed > 0; failed != c.fails {
			t.Errorf("%s: %v", name, checker.Findings().Violations())
		}
	}
}

func TestARunWaitsForATransactionFromTheFaultPhase(t *testing.T) {
	checker, v := liveness.New(heal, checks.Timeouts{}), healthy(heal.Add(clock.Second))
	v.Waits = []liveness.Wait{{Kind: liveness.Transaction, From: heal - 1, Timeout: 10 * clock.Minute}}
	checker.Observe(v)
	if checker.Settled() {
		t.Error("the run would end before the transaction could time out")
	}
	v.Waits[0].To = v.At
	checker.Observe(v)
	if !checker.Settled() {
		t.Error("the run still waits after the transaction has ended")
	}
}
