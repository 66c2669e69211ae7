// Package board (internal) scores services with known mistakes, for the command scoreboard and the detection suite.
//
// # Invariants
//
//   - a warning counts only if the twin does not give it, and so does a failure if the twin has run
//   - a service that can't run, or whose twin can't, is neither found nor missed
//
// Not here: whether a report names the right cause. A reader judges that from the files of -out.
package board

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
)

type options struct {
	folders, flags []string
	twins          bool
	out, names     string
}

// Run is the command. It returns the exit status.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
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
	simrun, err := findSimrun(ctx, scratch)
	if err != nil {
		return nil, err
	}
	r, err := newRunner(o, simrun)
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
