// Package aiming records where the services of a simtest.Run could be interrupted, and turns those places into faults.
//
// A random fault seldom falls between two particular steps of a service, such as the transaction that checks for a duplicate and
// the one that posts, and the seed's other faults then often hide its effect. So each seed of Run pays for repeats with few faults.
// A repeat adds one [Aim] to an earlier run, and is the same up to that fault. It may show new steps, such as recovery code, at which
// a later repeat aims a second fault.
//
// Not here: choosing among the aims (sim/simtest/internal/driver).
package aiming
