package main

import (
	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/sim/verdict"
	"trial/try/command"
)

// conclude returns the error that gives run, hunt and collect their exit status. Without a verdict it prints why.
func conclude(cmd *cobra.Command, facts verdict.Facts) error {
	v := verdict.Decide(facts)
	if v == verdict.None {
		out := cli.NewScreen(cmd.ErrOrStderr()) // the standard output may be JSON
		for _, why := range facts.Undone {
			out.Say(4, out.Verdict("no verdict: "+why))
		}
	}
	return command.StatusOf(v)
}
