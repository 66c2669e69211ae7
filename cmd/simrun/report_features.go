package main

import (
	"fmt"
	"io"

	"trial/internal/cli"
	"trial/internal/report/failure"
	"trial/sim/cluster/plan"
)

// offerFeatures returns the broken features of an engine, each with the command that accepts it.
func offerFeatures(e *plan.Engine, warnings io.Writer) []failure.Feature {
	list := failure.BrokenFeatures(e)
	for i := range list {
		var err error
		list[i].Accept, err = acceptLine(list[i])
		if err != nil {
			fmt.Fprintln(warnings, "simrun: the file for simrun accept is not saved:", err)
		}
	}
	return list
}

func printFeatures(s *cli.Screen, list []failure.Feature) {
	for _, f := range list {
		s.Say(4, s.Verdict(f.Reason))
		if f.Accept != "" {
			s.Command(2, "accept", f.Accept)
		}
	}
	if len(list) > 0 {
		s.Say(0, "The runs skip broken features. Fix the broker or its description, remove the requests from ApiVersions, or accept each failure.")
	}
}
