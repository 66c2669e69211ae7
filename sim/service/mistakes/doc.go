// Package mistakes (internal) reads and writes trial-mistakes.yaml, the file with the kept and the accepted mistakes of a project.
//
// # Invariants
//
//   - an entry has no line number, broker or time in its identity
//   - outside its situations, an exact entry accepts only a proven cause at its place, or faults that are drawn anew
//   - no place proves an early commit, except for an entry of an earlier release
//   - adding an entry keeps the comments and the line ends of the user
//
// Not here: the runs that try an entry (sim/service/search, sim/report/failure), and the identity of a failure (sim/service/promise).
package mistakes
