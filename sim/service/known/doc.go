// Package known (internal) has the table of the problems of client libraries and of Kafka that stop a correct service. It recognizes
// each of them in the frames of a run. docs/findings.md has their causes.
//
// Not here: whether a promise is broken (sim/service/promise), and what a known problem means for the verdict of a trial.
package known
