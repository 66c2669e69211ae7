// Package frame encodes fetch responses whose record data stays in files.
//
// # Invariants
//
//   - FetchEncoder returns the same bytes as kmsg, with file regions instead of record data
//
// Not here: all other frames (internal/kafka/wire).
package frame
