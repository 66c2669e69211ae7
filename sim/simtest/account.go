package simtest

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/verdict"
)

// book notes a claim. A loop can make one several times; then it holds if it has held once.
func (c *Cluster) book(x testrun.Claim) {
	c.mu.Lock()
	defer c.mu.Unlock()
	old := xslices.FindOrAdd(&c.seen.Claims, x, func(old *testrun.Claim) bool { return old.Name == x.Name })
	if !old.Status.Held() {
		*old = x
	}
}

func (c *Cluster) noteGap(subject, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Gaps = xslices.AppendNew(c.seen.Gaps, verdict.Shortfall{Subject: subject, Text: text})
}

func (c *Cluster) isBooked(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.seen.Claims, func(x testrun.Claim) bool { return x.Name == coverage.Name(name) })
}

// bookTraffic notes whether the run has had any record.
func (c *Cluster) bookTraffic(has bool, lack string) {
	if !c.cfg.Idle {
		c.book(testrun.ClaimOf(testrun.OfTraffic, "the test", has, lack+", so the run tests nothing: "+c.nothingWritten()))
	}
}

// remedies continue the reasons of package verdict.
var remedies = map[coverage.Reason]string{
	coverage.NoEffect: ", so it tests nothing; pass this Effects to the service, or remove the check",
	coverage.EqualIDs: "; send a different value in each record, or select another id with Acked(...).By(...)",
	coverage.NoOrder:  "; send several different values with each key",

	coverage.NoRequestOrder: "; record requests with Requests.Begin, and send several with each key, one after the other",
}

// claimName tells a promise from those at other lines of the test.
func (c *Cluster) claimName(title string) string { return c.where() + ": " + title }

// bookPromise notes what a comparison without a failure has checked.
func (c *Cluster) bookPromise(b *promise.Check, excused promise.Records) {
	name := c.claimName(b.Title)
	if len(b.Records) > 0 {
		withoutIDs := fmt.Sprintf("%q had nothing to check, because the ids of its records are empty, as that of %v; "+
			"correct the Field, Header or Key in Acked(...).By(...)", name, b.Records[0])
		x := coverage.Comparison{Check: b, Excused: excused, WithoutIDs: withoutIDs}.Round()
		c.book(testrun.Claim{Kind: testrun.OfPromise, Name: coverage.Name(name), Status: x.Status, Why: x.Why + remedies[x.Why], Records: x.Records})
	} else if !c.cfg.Idle {
		why := b.Title + " checked nothing, because no record was acknowledged. If that is expected, set Config.Idle"
		c.book(testrun.ClaimOf(testrun.OfPromise, name, false, why+b.Explain(c.saw, nil).Details()))
	}
}
