// Package service (internal) decides how a user's service is tried, for simrun try and for Go tests. It generates random faults,
// lists the situations that a service can meet, keeps account of their search, and shrinks the rounds of a failure. It runs
// nothing itself.
//
// # Invariants
//
//   - ParseSchedule reads each schedule as it is printed
//   - the rounds of a seed depend only on the Setting, and the situations also on the Map
//
// Not here: the order of runs (sim/service/search), the rounds within a run (sim/service/rounds), how services run
// (sim/program, sim/bubble), what is checked (sim/service/promise), the load (try/internal/runner, sim/simtest).
package service
