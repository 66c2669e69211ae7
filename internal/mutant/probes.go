package mutant

// Infects counts the probe mutant.reached, and also mutant.infected if the mutant changes the result in this case. It
// returns differs. Call it only for the selected mutant.
func Infects(h interface{ Probe(name string) }, differs bool) bool {
	h.Probe("mutant.reached")
	if differs {
		h.Probe("mutant.infected")
	}
	return differs
}
