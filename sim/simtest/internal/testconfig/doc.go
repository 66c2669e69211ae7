// Package testconfig checks the Config of a Go test, completes it with the defaults, and turns it into the plan of each seed.
//
// Not here: the documented fields (sim/simtest), and the generators of plans (sim/cluster/scenario, sim/service).
package testconfig
