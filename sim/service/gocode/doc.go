// Package gocode (internal) builds a Go program whose code Trial can watch. An overlay gives the compiler the user's files with sites, and
// adds the package agent to the user's module. sim/linux/code_messages.go describes sites and messages.
//
// # Invariants
//
//   - no file of the user changes
//
// # What is instrumented
//
// Trial instruments the main modules, and local directories that replace a module at version v0.0.0. It skips generated
// files, except sqlc's. If the instrumented build fails, or the code uses syntax newer than simrun can parse, the plain
// program runs and a note says why.
//
// A path into another module is built there, with that module's go.mod, vendor and go.work, ignoring -mod=mod and
// -modfile in GOFLAGS. If the directory builds only as a replacement in the current module, it is built that way.
//
// Not here: the plain build (gobuild), the rewriting (instrument), what Trial does with the messages (sim/linux).
package gocode
