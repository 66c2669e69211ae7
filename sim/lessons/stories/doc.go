// Package stories (internal) has short lessons about Kafka. Each story asks a question, runs a cluster, and answers
// from what happened in this run.
//
// A claim has an explanation, the evidence for it, and an observation that is true in any run. The answer has the
// explanation only if the run has the evidence, and no event that the story does not expect (surprises.go). Otherwise
// it has these events and the observation.
//
// # Invariants
//
//   - every number in an answer comes from the run; with other settings or another engine the answer changes
//   - every claim of an answer holds with Kafka's defaults, with any seed and with usual latencies
//
// Not here: output (cmd/simrun), and stories that a person controls (sim/lessons/play).
package stories
