package ruling

import (
	"trial/sim/service/coverage"
	"trial/sim/service/spec"
)

// The types of sim/service/coverage for a trial.
type (
	Ruling  = coverage.Ruling[*Failure]
	Account = coverage.Account[*Failure]
)

// NewAccount returns an account in which nothing is checked.
func NewAccount(promises []*spec.Promise) (a Account) {
	for _, p := range promises {
		a.Expect(p)
	}
	return a
}
