// Package spec describes a trial: its cluster, services, loads, promises and faults. It reads trial.yaml and the x-trial of a
// Compose file, checks what flags or files have given, adds the defaults, and knows which variables are secrets.
//
// Not here: the files of Compose (project), and anything that happens in a run (world, load, effect, result).
package spec
