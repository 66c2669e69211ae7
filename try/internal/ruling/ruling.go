package ruling

import (
	"trial/internal/service/coverage"
	"trial/internal/service/spec"
	"trial/internal/verdict"
)

// The types of internal/service/coverage for a trial.
type (
	Ruling         = coverage.Ruling[*Failure]
	Account        = coverage.Account[*Failure]
	PromiseAccount = coverage.PromiseAccount
	Comparison     = coverage.Comparison
	Round          = coverage.Round
	Records        = coverage.Records
	Status         = coverage.Status
	Notes          = coverage.Notes
)

// Its constants.
const (
	Checked       = coverage.Checked
	Partly        = coverage.Partly
	Suspended     = coverage.Suspended
	Unreadable    = coverage.Unreadable
	Empty         = coverage.Empty
	Broken        = coverage.Broken
	WithoutFaults = coverage.WithoutFaults
)

// Texts returns the distinct texts of shortfalls.
func Texts(list []verdict.Shortfall) []string { return coverage.Texts(list) }

// NewAccount returns an account in which nothing is checked.
func NewAccount(promises []*spec.Promise) (a Account) {
	for _, p := range promises {
		a.Expect(p)
	}
	return a
}
