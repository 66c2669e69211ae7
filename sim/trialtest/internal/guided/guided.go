// Package guided turns the choices of rapid or the fuzzer into a plan.
//
// Not here: plans from a seed alone (sim/trialrun).
package guided

import (
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/sim/trialrun"
)

// A fault takes FaultBytes bytes: two for its action and targets, one for its start, and one for its duration.
const (
	FaultBytes = 4
	MostFaults = 8
)

// Check rejects the fields of a config that only trialtest.Run supports.
func Check(wantFailure string, seedsFor time.Duration) error {
	if wantFailure != "" || seedsFor != 0 {
		return errors.New("WantFailure and SeedsFor need trialtest.Run, because rapid and the fuzzer decide when to stop")
	}
	return nil
}

// Plan returns the plan of a seed with other faults. Any bytes are valid.
func Plan(sys *trialrun.System, o trialrun.Options, seed uint64, choices []byte) (trialrun.Plan, error) {
	p, err := sys.Draw(seed, o)
	if err != nil {
		return p, err
	}
	p.Faults = nil
	for c := range slices.Chunk(choices[:min(len(choices)/FaultBytes, MostFaults)*FaultBytes], FaultBytes) {
		// The first fault of another seed is one that the system supports, with valid targets.
		other, err := sys.Draw(uint64(binary.BigEndian.Uint16(c)), o)
		if err != nil {
			return p, err
		}
		// Crashes at syncs are left out, so that inputs stored by earlier releases select the same faults.
		other.Faults = slices.DeleteFunc(other.Faults, func(f faults.Fault) bool { return f.File.When != "" })
		if len(other.Faults) == 0 {
			continue
		}
		const grades, shortestMs = 256, 50
		f, start, length := other.Faults[0], int64(c[2]), int64(c[3])
		f.At = clock.Instant(clock.Ms(p.For.Ms() * (start + 1) / (grades + 1)))
		if f.For > 0 { // short faults are more frequent
			f.For = clock.Ms(shortestMs + p.For.Ms()*length*length/(grades*grades))
		}
		p.Faults = append(p.Faults, f)
	}
	p.Faults = p.Faults.Sorted()
	return p, sys.Validate(&p)
}
