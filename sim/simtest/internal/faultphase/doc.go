// Package faultphase makes a seed's random faults follow the work of a Go test, however late that begins and however long it lasts.
// [Clients] injects those of the services in Run, and [Clients.Follow] repeats all of them.
//
// Not here: drawing the faults (sim/simtest/internal/testconfig), and injecting them (sim/cluster/run).
package faultphase
