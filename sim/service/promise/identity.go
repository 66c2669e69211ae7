package promise

import (
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/identity"
)

// Mistake returns that of a failure under faults of some families.
func (f *Failure) Mistake(needs []service.Family) Mistake {
	m := Mistake{Kind: f.Kind, Promise: f.Promise, Needs: xslices.Union(needs)}
	if f.Kind != NotWorking { // its subject is the form of a message
		m.Subject = f.Subject
	}
	if f.Weakness == nil {
		m.Service, m.Cause, m.Step = f.Service, f.Advice.Cause, f.id.Step
	}
	return m
}

// Harm returns what the run proves.
func (f *Failure) Harm() Harm {
	onlyLate := f.check != nil && f.check.Kind == Within
	return identity.HarmOf(f.Kind, f.Missing(), f.id.Gone && !onlyLate, f.ofVaried || f.BelongsToOdd)
}

// IsPartOfOdd reports whether the harm is OddLoss only because the record belongs to an unusual input.
func (f *Failure) IsPartOfOdd() bool { return f.Harm() == OddLoss && !f.ofVaried }

// InPipeline reports whether the failure is a loss among records that pass through several services, or a retry topic.
func (f *Failure) InPipeline() bool { return f.id.InPipeline }

// IsSkipAmongServices reports whether one of several services has skipped the lost record.
func (f *Failure) IsSkipAmongServices() bool { return f.id.SkipAmongServices }

// Observe adds signs to a failure.
func (f *Failure) Observe(signs ...Sign) { f.Observed = xslices.Union(f.Observed, signs) }

// Trail returns the steps whose code is the location of the failure.
func (f *Failure) Trail() identity.Trail { return f.id.Trail }

// Missing reports whether the record of the failure has no effect. That can also be why a result is wrong.
func (f *Failure) Missing() bool { return f.id.Trail.Lost }

// MissingToTheEnd reports whether the last record in the partition of that record has no effect either.
func (f *Failure) MissingToTheEnd() bool { return f.Missing() && f.run.MissingToTheEnd(f.check.record) }

// StandsStill reports whether the service has not got past the missing record.
func (f *Failure) StandsStill() bool {
	return f.Kind == Lost && (f.id.Step == "" || f.id.Step == identity.AtDelivery) && f.MissingToTheEnd()
}
