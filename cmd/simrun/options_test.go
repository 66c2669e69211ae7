package main

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

// A search in Go prints replay lines, so the command must draw the same plan from them.
func TestReplayLinesDrawTheSamePlan(t *testing.T) {
	grown := 0
	for _, o := range []scenario.Options{{}, {Brokers: 3}, {Brokers: 4, Mode: plan.Unbounded}, {Scenario: "transactions"}, {Scenario: "groups", Acks: "1"}} {
		for _, seed := range sweep.Seeds(t, 0, 10) {
			line := scenario.ReplayLine("replay", seed, o)
			var flags planFlags
			set := pflag.NewFlagSet("", pflag.ContinueOnError)
			flags.register(set)
			if err := set.Parse(strings.Fields(line)[3:]); err != nil {
				t.Fatal(err)
			}
			parsed, err := flags.options()
			if err != nil {
				t.Fatal(err)
			}
			want, err1 := scenario.Draw(seed, o)
			got, err2 := scenario.Draw(seed, parsed)
			if err1 != nil || err2 != nil || got.String() != want.String() {
				t.Errorf("%s draws another plan than %+v (%v, %v)", line, o, err1, err2)
			}
			if o.Brokers == 0 && want.Brokers > plan.DefaultBrokers {
				grown++
			}
		}
	}
	if grown == 0 && sweep.Fixed() {
		t.Error("no seed has added brokers, so the test shows nothing")
	}
}

// Without the flag, replay would warn that a printed line may be another run.
func TestAReplayLineNamesTheDefaultScenarioOfReplay(t *testing.T) {
	var flags planFlags
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.register(set)
	line := scenario.ReplayLine("replay", 1, scenario.Options{Scenario: plan.Mixed})
	if err := set.Parse(strings.Fields(line)[3:]); err != nil || !set.Changed("scenario") {
		t.Errorf("%s names no scenario (%v)", line, err)
	}
}
