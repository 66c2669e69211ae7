// Package explore (internal) chooses the plans of a hunt: stored ones, new seeds, and plans whose situations follow from earlier runs. It also
// decides which plans are worth keeping.
//
// # Invariants
//
//   - observing a run does not change it: trace hashes stay equal
//   - a Search depends only on its options, its corpus and the results, in their order
//
// Not here: files of the corpus, parallel runs and reports (cmd/simrun).
package explore
