// Package api (internal) lists the API that Trial offers to its users, and compares the list with the files in
// the folder api.
//
// # Invariants
//
//   - an entry that disappears or changes its type is reported
//   - a type that was moved and left an alias counts as the same type
//
// Not here: the flags of simrun, which cmd/simrun lists.
package api
