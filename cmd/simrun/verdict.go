package main

import (
	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/sim/green"
)

// conclude returns the error that gives run, hunt and collect their exit status. Without a verdict it prints why.
func conclude(cmd *cobra.Command, facts green.Facts) error {
	switch verdict := green.Decide(facts); {
	case verdict.IsGreen():
		return nil
	case verdict != green.None:
		return cli.ErrVerdict
	}
	out := cli.NewScreen(cmd.ErrOrStderr()) // the standard output may be JSON
	for _, why := range facts.Undone {
		out.Say(4, out.Verdict("no verdict: "+why))
	}
	return cli.ExitError(cli.ExitStuck)
}
