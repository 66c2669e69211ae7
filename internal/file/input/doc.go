// Package input reads the files that a command line names, such as secrets. It also marks the errors
// that the user can correct.
//
// # Invariants
//
//   - every file has a size limit, and the error names it
//
// Not here: the meaning of the files.
package input
