package result

import (
	"slices"

	"trial/try/internal/effect"
	"trial/try/internal/load"
)

// OutputsWithoutFaults implements effect.References for the records so far. It returns nil if the run fails.
func (c *Reader) OutputsWithoutFaults(reversed bool) effect.Reference {
	e := Errand{Seed: c.w.Seed, Sends: load.Packed(c.w.Spec, c.traffic.Sends()), counts: true}
	const plenty = 300 // most scenarios send fewer, so they share one reference
	if n := len(e.Sends); 0 < n && n < plenty {
		if more := load.Continued(c.w.Spec, e.Sends, plenty); more != nil {
			e.Sends = more
		}
	}
	e = e.without(c.traffic.Loose().Numbers)
	if reversed {
		slices.Reverse(e.Sends)
		e.Sends = load.Packed(c.w.Spec, e.Sends)
	}
	return c.Refer(e).outputs
}
