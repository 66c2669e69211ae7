// Package overview (internal) makes the report page of a trial, of merged shards, and of a Go test.
//
// # Invariants
//
//   - each situation has one state, so the counts add up
//   - each failure and each warning has a story, even if only its text is known
//   - the page is one file, which contains its timelines
//
// Not here: the verdict (sim/service/coverage), secrets (the callers hide them), and the look of the page (sim/page).
package overview

// FileName is the name of the page in a folder of artifacts.
const FileName = "situations.html"
