// Package try shows each feature of simrun try with supervised processes: promises, loads, faults, replays, looks and shards.
// It also has the false passes and false alarms that only a process shows. Other rules for verdicts are tested on a scripted
// deployment in try/internal/runner, and wrong flags and files in cmd/simrun.
package try
