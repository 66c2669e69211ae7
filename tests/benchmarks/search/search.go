// Package search (internal) measures how long seeds, rapid and the fuzzer take to report a bug. Run it in the folder tests:
//
//	go test ./benchmarks/search -timeout 0 -bench Search -benchtime 5x
//	go test ./benchmarks/search -timeout 0 -bench 'Search/^tuned/zombie/(seeds|fuzz)' -benchtime 3x -cap 20
//	go test ./benchmarks/search -bench Witnesses
//	SIM_RUNS=500 go test ./benchmarks/search -timeout 0 -bench Fixes
//
// Search has a sub-benchmark SET/BUG/FRONTEND, where FRONTEND is default, seeds, rapid or fuzz. The first runs the default seeds once.
// The others search until they fail, in a new process and an empty folder for each of the -benchtime starts. A cell such as
// "4.2 s, 3/5, faults 2" shows the median CPU time until the process exits, how many starts found the bug, and the median number of
// faults in their shrunk reports. A start that reaches -cap CPU seconds is a miss, and counts as that time. So does a start that
// fails for another reason, which also fails the benchmark. Builds aren't counted; they use your GOFLAGS.
//
// Witnesses requires that each bug passes without faults and fails with its witness, and that its fix survives the witness. Fixes runs
// each fix on fresh seeds. To measure another version of Trial, copy this folder into its checkout. To debug one test, run:
//
//	SEARCH_BUG=tuned/stale-read go test ./benchmarks/search/testdata/frontends -run Seeds
//
// Never tune the search on the set untuned, which shows how well it finds bugs that it wasn't made for.
package search

import (
	"trial/tests/benchmarks/search/bug"
	"trial/tests/benchmarks/search/tuned"
	"trial/tests/benchmarks/search/untuned"
)

// Sets has the bugs by the name of their package.
var Sets = map[string][]bug.Bug{"tuned": tuned.Bugs, "untuned": untuned.Bugs}
