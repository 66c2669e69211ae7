package main

import (
	"fmt"
	"io"

	"trial/cmd/simrun/explore"
	"trial/internal/file/input"
	"trial/sim/cluster/scenario"
)

// sampledSeeds is the number of seeds that decide whether another engine can run a scenario.
const sampledSeeds = 8

// checkScenarios returns an error for wrong options. It takes out the scenarios that another engine cannot run, and names them.
func checkScenarios(o *explore.Options, warnings io.Writer) error {
	var kept, skipped []string
	var refusal error
	for _, name := range o.Scenarios {
		d := o.Draw
		d.Scenario = name
		_, err := scenario.Draw(o.First, d)
		if err != nil && d.Engine == nil { // wrong options fail with any seed
			return input.Wrong(err)
		}
		for i := uint64(1); err != nil && i < sampledSeeds; i++ {
			_, err = scenario.Draw(o.First+i, d)
		}
		if err == nil {
			kept = append(kept, name)
		} else {
			refusal, skipped = err, append(skipped, fmt.Sprintf("simrun: scenario %s is skipped: %v", name, err))
		}
	}
	if o.Scenarios = kept; kept == nil {
		return input.Wrong(refusal)
	}
	for _, line := range skipped {
		fmt.Fprintln(warnings, line)
	}
	return nil
}
