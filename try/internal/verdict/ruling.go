package verdict

import (
	"trial/sim/green"
	"trial/sim/service/verdict"
	"trial/try/internal/spec"
)

// The types of sim/service/verdict for a trial.
type (
	Ruling         = verdict.Ruling[*Failure]
	Account        = verdict.Account[*Failure]
	PromiseAccount = verdict.PromiseAccount
	Comparison     = verdict.Comparison
	Round          = verdict.Round
	Records        = verdict.Records
	Status         = verdict.Status
	Notes          = verdict.Notes
)

// Its constants.
const (
	Checked       = verdict.Checked
	Partly        = verdict.Partly
	Suspended     = verdict.Suspended
	Unreadable    = verdict.Unreadable
	Empty         = verdict.Empty
	Broken        = verdict.Broken
	WithoutFaults = verdict.WithoutFaults
)

// Texts returns the distinct texts of shortfalls.
func Texts(list []green.Shortfall) []string { return verdict.Texts(list) }

// NewAccount returns an account in which nothing is checked.
func NewAccount(promises []*spec.Promise) (a Account) {
	for _, p := range promises {
		a.Expect(p)
	}
	return a
}
