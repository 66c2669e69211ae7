// Package try shows each feature of simrun try with supervised processes: promises, loads, faults, replays, looks and shards.
// It also has the false passes and false alarms that only a process shows. Wrong flags and files are in cmd/simrun.
package try
