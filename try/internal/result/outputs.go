package result

import (
	"trial/try/internal/effect"
	"trial/try/internal/load"
)

// CompleteWithoutFaults returns the records so far that have all their outputs in a run without faults. It is nil if that run fails.
func (c *Reader) CompleteWithoutFaults() effect.Complete {
	e := Errand{Seed: c.w.Seed, sends: load.Packed(c.w.Spec, c.traffic.Sends()), counts: true}
	const plenty = 300 // further records show whether the number of outputs depends on earlier ones
	if n := len(e.sends); 0 < n && n < plenty {
		if more := load.Continued(c.w.Spec, e.sends, plenty); more != nil {
			e.sends = more
		}
	}
	return c.refer(e.without(c.traffic.Loose().Numbers)).complete
}
