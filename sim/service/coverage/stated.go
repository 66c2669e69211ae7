package coverage

// A Go test states its promises anew in each run, and each run is one round.

// AddStated counts a run that has passed, for the promises that its ruling has.
func (a *Account[F]) AddStated(run Ruling[F]) {
	a.runs++
	for _, x := range run.Account {
		a.Expect(x.Promise)
		p := a.Of(x.Promise)
		p.runs++
		p.add(OtherFaults, x)
	}
}

// EnoughRounds is so many that faults do not prevent all work in each of them.
const EnoughRounds = 10

// StatedShortfall is the Shortfall of a promise of AddStated. It is certain if neither faults nor chance explain it: the promise has
// checked nothing without faults either, or nothing in many rounds.
func (a *Account[F]) StatedShortfall(of Promise) (text string, certain bool) {
	p := a.Of(of)
	rounds := p.Rounds[Checked] + p.Rounds[Empty] + p.Rounds[Unreadable]
	if p.Shown(rounds) {
		return "", false
	}
	isInMostRuns, hasCalmRun := 2*p.runs > a.runs, p.runs > rounds
	return p.Shortfall(rounds), isInMostRuns && (rounds >= EnoughRounds || hasCalmRun && !p.Shown(0))
}
