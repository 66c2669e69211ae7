// Command scoreboard tries services with known mistakes, and their corrected twins:
//
//	go run ./tools/scoreboard examples/mistakes
//	go run ./tools/scoreboard -twins=false examples/mistakes -- --situations quick
//	go run ./tools/scoreboard -run sarama examples/fixes
//
// A service is a folder with a script try.sh, at any depth below the arguments. The script runs `"$SIMRUN" try` with
// its own arguments, and FIXED=1 selects the twin. SIMRUN names the program; without it, this module's is built.
// Arguments after -- go to each trial.
//
// With a table bugs.txt beside it, the script has one service for each row, whose name is its first argument. Such a
// service is correct, its library has a bug, and its twin has the fixed release. Libraries have further bugs, so only a
// failure or a warning with the row's symptom counts. The twin runs only the situation that has shown the symptom,
// or without faults if none has.
//
// A service can't run if it or its twin fails to install, crashes at start-up or processes no record. It is then neither
// found nor missed, and the totals leave it out. If that is the bug itself, begin its symptom with <not-working>.
//
// The board has a row for each service: the verdict, the situation that has shown the mistake, its position among the
// runs with faults, and the CPU time of all processes, without shrinking. The exit status is 1 if a twin fails, a
// service can't run or a trial has no verdict, and 2 for a wrong command line. A missed mistake is a result, and no error.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"trial/tools/scoreboard/board"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := board.Run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(status)
}
