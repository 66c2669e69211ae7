// Package report says what the runs of a trial have shown: as text, JSON and JUnit XML, with replay lines and the files of a
// failure. It collects what the runs have left out, so that a verdict claims no more than was tried. Nothing in it has a secret.
//
// Not here: the story of a broken promise (sim/service/promise).
package report
