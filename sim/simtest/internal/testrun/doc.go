// Package testrun has the data of one run of a Go test: a [Function] plays an [Attempt], and returns an [Outcome].
//
// Package simtest makes the runs, and package driver chooses and reports them. They share only this package, so a run can happen in
// another process: the attempt travels as a plan file, and the outcome as a [Note] for each event.
//
// Not here: the cluster of a run (sim/simtest), and the verdict of a test (sim/simtest/internal/driver).
package testrun
