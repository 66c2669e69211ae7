// Package checker judges what a run has observed. Each checker is a function from observations to a verdict.Ruling: a failure, or
// how far a promise was checked. A checker lets no time pass and changes no observation, so its tests need no process.
//
// Not here: how a run waits and observes (world, load, effect, result), and the story of a record (sim/service/promise).
package checker
