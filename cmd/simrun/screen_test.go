package main

import (
	"bytes"
	"testing"

	"github.com/spf13/cobra"

	"trial/clock"
	"trial/internal/cli"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/trytest"
)

func TestHelpHasEightyColumns(t *testing.T) {
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		var out bytes.Buffer
		cmd.SetOut(&out)
		if err := cmd.Help(); err != nil {
			t.Fatal(err)
		}
		if l := trytest.TooWide(out.String()); l != "" || out.Len() == 0 {
			t.Errorf("%s --help: %q", cmd.CommandPath(), l)
		}
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(newRoot())
}

// A plan with broken lines must be the same plan, because users copy it from the terminal.
func TestPrintedPlansCanBeRead(t *testing.T) {
	for seed := range uint64(20) {
		p, err := scenario.Draw(seed, scenario.Options{Scenario: "transactions", Mode: plan.Unbounded, For: 20 * clock.Second})
		if err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		cli.NewScreen(&out).Plan(p.String())
		if l := trytest.TooWide(out.String()); l != "" {
			t.Errorf("seed %d: %q", seed, l)
		}
		got, err := plan.ParsePlan(out.String())
		if err != nil || got.String() != p.String() {
			t.Errorf("seed %d: %v; printed\n%s", seed, err, &out)
		}
	}
}
