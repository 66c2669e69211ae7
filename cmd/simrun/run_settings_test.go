package main

import (
	"errors"
	"strings"
	"testing"

	"trial/checks"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

func TestASettingThatStallsClientsIsAUsageError(t *testing.T) {
	t.Parallel()
	set := []plan.Setting{{Key: "num.io.threads", Value: "8"}, {Key: "max.message.bytes", Value: "10"}}
	err := checkOptions(1, 1, scenario.Options{Scenario: "light", Set: set})
	if err == nil || !strings.Contains(err.Error(), "of max.message.bytes,") || !strings.Contains(err.Error(), "MESSAGE_TOO_LARGE") {
		t.Errorf("got %v, want only the setting at fault, with the brokers' error", err)
	}
}

func TestAStalledSeedBlamesOnlySettingsThatCannotWork(t *testing.T) {
	t.Parallel()
	for s, isBlamed := range map[plan.Setting]bool{
		{Key: "offsets.commit.timeout.ms", Value: "1"}: true, {Key: "max.message.bytes", Value: "10"}: true, {Key: "offsets.commit.timeout.ms", Value: "4000"}: false,
	} {
		o := scenario.Options{Scenario: "light", Set: []plan.Setting{s}}
		p, err := scenario.Draw(3, o)
		if err != nil {
			t.Fatal(err)
		}
		err = checkStall(&run.Result{Plan: p, Verdict: run.Failed, Violations: []checks.Violation{{Rule: "V15"}}}, o)
		if (err != nil) != isBlamed || isBlamed && !strings.Contains(err.Error(), s.Key) {
			t.Errorf("%v: got %v", s, err)
		}
	}
}

func TestRequestsAboveTheSocketLimitAreAUsageError(t *testing.T) {
	t.Parallel()
	p, err := plan.ParsePlan("plan 2\nfor 2s\nset socket.request.max.bytes=2000\ntopic t partitions=1 replicas=3\nclient c1 producer partitions=1 rate=1 record.bytes=3000\n")
	if err != nil {
		t.Fatal(err)
	}
	if err := checkRequestSizes(p); !errors.Is(err, engine.ErrFrameSize) || !strings.Contains(err.Error(), "Produce") {
		t.Errorf("got %v", err)
	}
}
