// Package playserver serves the page of simrun play, and runs its session in real time.
//
// # Invariants
//
//   - one goroutine owns the session, and its time passes only while a page is open
//   - requests of other web sites are refused
//
// Not here: the session (sim/lessons/play), and the page (sim/page).
package playserver
