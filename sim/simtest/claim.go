package simtest

import (
	"slices"

	"trial/internal/service/coverage"
	"trial/internal/xslices"
)

// claim is a part of a test that should check or do something, with what it has done in one run.
type claim struct {
	Kind    claimKind
	Name    coverage.Name
	Status  coverage.Status
	Why     string // why nothing was checked, and how to correct the test
	Records coverage.Records
}

type claimKind int

const (
	ofPromise claimKind = iota
	ofTraffic           // that the run has records
	ofFault             // that the trigger of a written fault comes
)

// claimOf returns a claim that counts no records.
func claimOf(kind claimKind, name string, held bool, why string) claim {
	if held {
		return claim{Kind: kind, Name: coverage.Name(name), Status: coverage.Checked}
	}
	return claim{Kind: kind, Name: coverage.Name(name), Status: coverage.Empty, Why: why}
}

// ruling returns the claims of a run that has passed. round is 0 without faults.
func ruling(claims []claim, round int) (v coverage.Ruling[*failure]) {
	for _, x := range claims {
		v.Account = append(v.Account, coverage.Round{Promise: x.Name, Number: round, Status: x.Status, Why: x.Why, Records: x.Records})
	}
	return v
}

// WhyUnchecked says why a run has checked none of its promises, or "".
func (o *outcome) WhyUnchecked() string {
	promises := xslices.Filter(o.Claims, func(x claim) bool { return x.Kind == ofPromise })
	if len(promises) == 0 { // the function has checks of its own
		return ""
	}
	return ruling(promises, 1).Unchecked()
}

// LacksRecords reports whether the run, or one of its promises, has had no record.
func (o *outcome) LacksRecords() bool {
	return slices.ContainsFunc(o.Claims, func(x claim) bool {
		return x.Kind != ofFault && !x.Status.Held() && x.Records == coverage.Records{}
	})
}
