// Package agent (internal) is the part of Trial in a watched Go program. gocode copies it into the user's module, with another table.go.
//
// # Invariants
//
//   - it needs only the standard library of Go 1.21
//   - it starts no goroutine, takes no lock, and calls no code of the user
//   - outside of Trial all flags stay zero
//
// Not here: what the messages mean (sim/linux/code_messages.go).
package agent
