package testrun

import (
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
)

// Claim is a part of a test that should check or do something, with what it has done in one run.
type Claim struct {
	Kind    claimKind
	Name    coverage.Name
	Status  coverage.Status
	Why     string // why nothing was checked, and how to correct the test
	Records coverage.Records
}

type claimKind int

const (
	OfPromise claimKind = iota
	OfTraffic           // that the run has records
	OfFault             // that the trigger of a written fault comes
)

// ClaimOf returns a claim that counts no records.
func ClaimOf(kind claimKind, name string, held bool, why string) Claim {
	if held {
		return Claim{Kind: kind, Name: coverage.Name(name), Status: coverage.Checked}
	}
	return Claim{Kind: kind, Name: coverage.Name(name), Status: coverage.Empty, Why: why}
}

// Ruling returns the claims of a run that has passed. round is 0 without faults.
func Ruling(claims []Claim, round int) (v coverage.Ruling[*Failure]) {
	for _, x := range claims {
		v.Account = append(v.Account, coverage.Round{Promise: x.Name, Number: round, Status: x.Status, Why: x.Why, Records: x.Records})
	}
	return v
}

// WhyUnchecked says why a run has checked none of its promises, or "".
func (o *Outcome) WhyUnchecked() string {
	promises := xslices.Filter(o.Claims, func(x Claim) bool { return x.Kind == OfPromise })
	if len(promises) == 0 { // the function has checks of its own
		return ""
	}
	return Ruling(promises, 1).Unchecked()
}

// LacksRecords reports whether the run, or one of its promises, has had no record.
func (o *Outcome) LacksRecords() bool {
	return slices.ContainsFunc(o.Claims, func(x Claim) bool {
		return x.Kind != OfFault && !x.Status.Held() && x.Records == coverage.Records{}
	})
}
