// Package explore chooses plans by what earlier runs reached. The coverage of a run is
// its set of features: rare events and their counts, two events shortly after each other on one
// node or partition, and events and requests during a fault. A Search keeps plans that reached
// something new, and changes them near rare features.
//
// # Invariants
//
//   - an Observer does not change the run: trace hashes stay equal
//   - a Search depends only on its options, its corpus and the results, in their order
//   - a changed plan is valid, and has only faults and settings that Draw can generate
//
// Not here: files of the corpus, parallel runs and reports (cmd/simrun).
package explore
