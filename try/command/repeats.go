package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/sim/service/spec"
	"trial/sim/verdict"
)

const (
	severalPromises = "list several guarantees under promises: in a trial.yaml"
	severalLoads    = "list several workloads under load: in a trial.yaml"
	severalTrials   = "run simrun try once for each"
)

// neverReplaced are the flags whose second value may be meant as a further thing to try. Each has the way to get that.
var neverReplaced = map[string]string{
	"out": severalPromises, "calls": severalPromises, "lines": severalPromises, "dead-letter": severalPromises, "by": severalPromises, "as": severalPromises,
	"key": severalLoads, "value": severalLoads, "load": severalLoads, "schema": severalLoads, "load-command": severalLoads,
	"file": "list Compose files under include: in a trial.yaml", "shard": severalTrials, "previous": severalTrials, "exec": "join the commands with ;",
}

// withoutBearing are the flags that do not change what a pass means. Scripts and the packages replace their own defaults of them.
var withoutBearing = strings.Fields("verbose artifacts keep-output json junit summary test test-command attached jobs patience shrink-runs keep-going cold strict budget")

// SettleRepeats joins or refuses the values of a flag that takes one, or keeps for the report that the last one has replaced others.
func (t *TryCommand) SettleRepeats(cmd *cobra.Command) (err error) {
	for _, r := range cli.Repeats(cmd) {
		switch {
		case r.Name == "faults":
			t.faults, err = spec.JoinFaults(r.Values)
			if err != nil {
				return err
			}
		case neverReplaced[r.Name] != "":
			return input.Errorf("--%s takes one value, but got %d; give one, or %s", r.Name, len(r.Values), neverReplaced[r.Name])
		default:
			fmt.Fprintln(cmd.ErrOrStderr(), "simrun: warning:", r)
			if !slices.Contains(withoutBearing, r.Name) {
				t.Dropped = append(t.Dropped, verdict.Shortfall{Code: "flag-repeated", Subject: "values of --" + r.Name, Text: r.String()})
			}
		}
	}
	return nil
}
