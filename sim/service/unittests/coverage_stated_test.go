package unittests_test

import (
	"testing"

	"trial/sim/service/coverage"
)

// Each letter is a run: c has checked the promise, e was empty, and - has not stated it. Capitals have no faults.
func TestWhenAShortfallIsCertain(t *testing.T) {
	const p = coverage.Name("once")
	rounds := map[rune][]coverage.Round{
		'c': {{Promise: p, Number: 1, Status: coverage.Checked}}, 'C': {{Promise: p, Status: coverage.Checked}},
		'e': {{Promise: p, Number: 1, Status: coverage.Empty}}, 'E': {{Promise: p, Status: coverage.Empty}},
	}
	type result struct{ short, certain bool }
	for runs, want := range map[string]result{
		"EC": {}, "eeeeeeeeeec": {}, "Ec": {},
		"ee": {short: true}, "eeC": {short: true}, "E--": {short: true},
		"eE": {true, true}, "Ceeeeeeeeee": {true, true},
	} {
		var a coverage.Account[*brokenOnce]
		for _, run := range runs {
			a.AddStated(coverage.Ruling[*brokenOnce]{Account: rounds[run]})
		}
		if text, certain := a.StatedShortfall(p); (result{text != "", certain}) != want {
			t.Errorf("%s: %q, certain: %v; want %+v", runs, text, certain, want)
		}
	}
}
