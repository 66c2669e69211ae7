// Package ready tells scripts that a cluster of simrun serve is ready, and at which addresses.
//
// # Invariants
//
//   - the file is complete or missing
//   - only an empty file, or that of a cluster that has ended, is replaced
//
// Not here: GET /ready (cmd/simrun/internal/control).
package ready
