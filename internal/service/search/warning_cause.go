package search

import (
	"trial/internal/service/exits"
	"trial/internal/service/identity"
	"trial/internal/service/promise"
)

// WarningCause is what a run shows about the origin of a warning. Reports print one line for all warnings that share a cause.
type WarningCause struct {
	Code    string         `json:"code"` // a promise.Symptom or a exits.Kind
	Service string         `json:"service,omitempty"`
	Subject string         `json:"subject,omitempty"`
	Proven  identity.Cause `json:"proven,omitempty"`
	Known   string         `json:"known,omitempty"`  // the problem of a library or of Kafka
	Raised  string         `json:"raised,omitempty"` // the line of an error, as in billing.py:12
}

// CauseOfRepair returns the cause and the harm of a warning that violates no guarantee.
func CauseOfRepair(w exits.Warning) (WarningCause, promise.Harm) {
	c := WarningCause{Code: string(w.Kind), Service: w.Service, Subject: w.Subject, Raised: w.Line}
	switch w.Kind {
	case exits.Standstill:
		return c, promise.Standstill
	case exits.Duplicates, exits.MissingOutput, exits.PhantomInput, exits.StuckCommit, exits.SplitKey:
		return c, promise.WrongEffect
	case exits.SideLoss:
		return c, promise.SilentLoss
	}
	return c, promise.Restarts
}

// Shares reports whether the runs of two warnings show that one change to a service may remove both.
func (c WarningCause) Shares(other WarningCause) bool {
	const exit = string(exits.NeedlessExit)
	switch {
	case c.Known != "" || other.Known != "":
		return c.Known == other.Known
	case c.Service != other.Service:
		return false
	case c.Code == exit && other.Code == exit: // the service gives up after an error, whichever that is
		return true
	case c.Proven != "" || other.Proven != "":
		return c.Proven == other.Proven && c.Code == other.Code
	}
	return c.Raised != "" && c.Raised == other.Raised
}
