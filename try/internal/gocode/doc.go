// Package gocode builds a Go program whose code Trial can watch. An overlay gives the compiler the user's files with sites, and
// adds the package agent to the user's module. sim/program/code_messages.go describes sites and messages.
//
// # Invariants
//
//   - no file of the user changes
//   - the rewriting only inserts text without line feeds, so line numbers stay as they are
//   - a site declares nothing, calls no code of the user, and compiles with every version of the language
//
// Not here: the plain build (gobuild), what Trial does with the messages (sim/program).
package gocode
