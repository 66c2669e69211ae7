package promise

import (
	"time"

	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/text"
)

// The front ends build checks and read failures with these names, so they needn't know which package defines them.

// Types.
type (
	Record     = ledger.Record
	Records    = ledger.Records
	Request    = ledger.Request
	Ordering   = ledger.Ordering
	Effect     = ledger.Effect
	Call       = ledger.Call
	Crash      = ledger.Crash
	Printed    = ledger.Printed
	Fault      = ledger.Fault
	Faults     = ledger.Faults
	FaultStep  = ledger.FaultStep
	FaultSteps = ledger.FaultSteps
	Rerun      = ledger.Rerun
	Rollback   = ledger.Rollback
	Data       = ledger.Data
	Symptom    = identity.Symptom
	Sign       = identity.Sign
	Harm       = identity.Harm
	Mistake    = identity.Mistake
	Code       = causes.Code
	Story      = text.Story
	Event      = text.Event
	Remark     = text.Remark
)

// Symptoms and harms.
const (
	Lost        = identity.Lost
	Repeated    = identity.Repeated
	Reordered   = identity.Reordered
	Uncommitted = identity.Uncommitted
	Stray       = identity.Stray
	Unmatched   = identity.Unmatched
	WrongResult = identity.WrongResult
	Crashing    = identity.Crashing
	Rebalancing = identity.Rebalancing
	Looping     = identity.Looping
	OutOfMemory = identity.OutOfMemory
	Stopped     = identity.Stopped
	NotWorking  = identity.NotWorking
	BrokenRule  = identity.BrokenRule

	SilentLoss  = identity.SilentLoss
	WrongEffect = identity.WrongEffect
	OddLoss     = identity.OddLoss
	Standstill  = identity.Standstill
	Restarts    = identity.Restarts
)

// Heartbeats is [ledger.Heartbeats].
const Heartbeats = ledger.Heartbeats

// When is [ledger.When].
func When(at time.Duration) string { return ledger.When(at) }

// ServiceOf is [ledger.ServiceOf].
func ServiceOf(machine string) string { return ledger.ServiceOf(machine) }
