// Package toy has mutants with known fates.
package toy

type Account struct {
	Balance, Payments int
	Frozen            bool
}

func (a *Account) Probe(bool) {}

func (a *Account) Pay(n int) bool {
	if a == nil || a.Frozen {
		return false
	}
	a.Probe(n > 100)
	a.Frozen = false
	a.Balance -= n
	a.Payments++
	return a.Balance >= 0
}

func Both(a bool, b func() bool) bool { return a && b() }

func Repeat(n int, f func()) {
	for n != 0 {
		defer f()
		n--
	}
}

func Wait(done bool) {
	for !done {
		done = true
	}
}
