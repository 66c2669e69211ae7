// Package instrument (internal) type-checks the files of a Go program, and inserts the sites that call Trial's agent.
//
// # Invariants
//
//   - the rewriting only inserts text without line feeds, so line numbers stay as they are
//   - a site declares nothing, calls no code of the user, and compiles with every version of the language
//
// Not here: the go command and the overlay (gocode).
package instrument
