package run

import (
	"fmt"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

// extremeRows are legal values that take much longer than the defaults, or no time.
var extremeRows = []fieldRow{
	{field: "RetryBackoff", value: 2 * clock.Minute, with: fields{"RetryBackoffMax": 2 * clock.Minute}},
	{field: "ReconnectBackoff", value: 5 * clock.Minute, with: fields{"ReconnectBackoffMax": 5 * clock.Minute}},
	{field: "RequestTimeout", value: 600 * clock.Millisecond},
	{field: "ConnectionSetupTimeout", value: 10 * clock.Minute},
	{field: "MetadataMaxAge", value: 24 * clock.Hour},
}

// No combination of accepted values makes the checkers report a correct cluster.
func TestFieldsRaiseNoFalseAlarmUnderFaults(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 0, len(clientKinds)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, err := scenario.Draw(seed, scenario.Options{Brokers: 3, Mode: plan.Budget, For: 20 * clock.Second, NoClients: true,
				Topics: []plan.Topic{{Name: "orders", Partitions: 2, Replicas: 3}, {Name: "bills", Partitions: 1, Replicas: 3}}})
			ok(t, err)
			p.ServeShareGroups()
			p.Set("offsets.topic.num.partitions", "1")
			p.Set("transaction.state.log.num.partitions", "1")
			kind, draw := clientKinds[seed%uint64(len(clientKinds))], engine.NewStream(seed, "fields")
			meets := []string{"", cutOff, "kill subject for 2s", "pause subject for 10s", "stop subject for 1s"}
			for refused := true; refused; refused = err != nil {
				var set []fields
				for _, rows := range [][]fieldRow{kind.rows, extremeRows} {
					for _, row := range rows {
						if row.refused == "" && draw.Chance(1, 8) {
							set = append(set, row.with, fields{row.field: row.value})
						}
					}
				}
				_, err = runWithFields(t, p.Clone(), kind, meets[draw.Pick(len(meets))], set...)
			}
		})
	}
}
