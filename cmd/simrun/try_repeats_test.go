package main

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/try/command"
)

func TestNoValueOfAFlagIsDroppedSilently(t *testing.T) {
	for args, want := range map[string]string{
		"--faults=crashes,--faults=network":          "faults <crashes,network> []",
		"--faults=brief: 1s a,--faults=brief: 2s b":  "faults <brief: 1s a / 2s b> []",
		"--faults=brief: 1s a,--faults,2s b":         "faults <1s a / 2s b> []",
		"--faults=1s a,--faults=none":                "give one of the two",
		"--out=a,--out=b":                            "--out takes one value",
		"-f,a,--file=b":                              "--file takes one value",
		"--seed=1,--seed=2":                          "[{values of --seed flag-repeated ",
		"--jobs=1,--jobs=2":                          "only the last value is used faults <> []",
		"--in=a,--in=b,--out=c,--out=c,--,x,--out=d": "faults <> []",
	} {
		var x command.TryCommand
		cmd := x.Command()
		cmd.RunE = func(cmd *cobra.Command, _ []string) error { return x.SettleRepeats(cmd) }
		var out bytes.Buffer
		cli.Execute(cmd, strings.Split(args, ","), &out, &out)
		fmt.Fprintf(&out, "faults <%s> %v", cmd.Flag("faults").Value, x.Dropped)
		if !strings.Contains(trytest.Unbroken(out.String()), want) {
			t.Errorf("%s: want %q in %s", args, want, &out)
		}
	}
}
