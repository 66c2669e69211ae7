package main

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

func TestASettingThatStallsClientsIsAUsageError(t *testing.T) {
	t.Parallel()
	set := []plan.Setting{{Key: "num.io.threads", Value: "8"}, {Key: "max.message.bytes", Value: "10"}}
	err := checkOptions(1, 1, scenario.Options{Scenario: plan.Core, Set: set})
	if err == nil || !strings.Contains(err.Error(), "of max.message.bytes,") || !strings.Contains(err.Error(), "MESSAGE_TOO_LARGE") {
		t.Errorf("got %v, want only the setting at fault, with the brokers' error", err)
	}
}
