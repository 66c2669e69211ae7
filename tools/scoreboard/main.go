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
// failure or a warning with the row's symptom counts. The twin runs only the situation that has shown the symptom.
//
// The board has a row for each service: the verdict, the situation that has shown the mistake, its position among the
// runs with faults, and the CPU time of all processes, without shrinking. The exit status is 1 if a twin fails or a
// trial has no verdict, and 2 for a wrong command line. A missed mistake is a result, and no error.
//
// # Invariants
//
//   - a warning counts only if the twin does not give it, and so does a failure if the twin has run
//
// Not here: whether a report names the right cause. A reader judges that from the files of -out.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"
)

type options struct {
	folders, flags []string
	twins          bool
	out, names     string
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(status)
}

// run returns the exit status.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	var o options
	set := flag.NewFlagSet("scoreboard [flags] FOLDER... [-- flags of simrun try]", flag.ContinueOnError)
	set.SetOutput(stderr)
	set.BoolVar(&o.twins, "twins", true, "try all twins; with false, only those that a verdict depends on")
	set.StringVar(&o.names, "run", "", "try only the services whose name matches this `regexp`")
	set.StringVar(&o.out, "out", "", "keep the reports in this `folder`, and reuse those of the same simrun, flags and files beside try.sh")
	if i := slices.Index(args, "--"); i >= 0 {
		args, o.flags = args[:i], args[i+1:]
	}
	err := set.Parse(args)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		return 2
	}
	o.folders = set.Args()
	rows, err := measure(ctx, o, stdout)
	if len(rows) > 0 {
		printTotals(stdout, rows)
	}
	if err != nil {
		fmt.Fprintln(stderr, "scoreboard:", err)
		return 2
	}
	if slices.ContainsFunc(rows, row.invalid) {
		return 1
	}
	return 0
}

// measure prints each row when it is known. With an error it returns the rows so far.
func measure(ctx context.Context, o options, w io.Writer) ([]row, error) {
	services, err := findServices(o.folders)
	if err != nil {
		return nil, err
	}
	services, err = matching(services, o.names)
	if err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp("", "scoreboard")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	r, err := newRunner(ctx, o, scratch)
	if err != nil {
		return nil, err
	}
	printHeader(w)
	var rows []row
	for _, s := range services {
		next, err := r.score(ctx, s)
		if err != nil {
			return rows, err
		}
		next.print(w)
		rows = append(rows, next)
	}
	return rows, nil
}
