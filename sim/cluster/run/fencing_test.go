package run_test

import (
	"maps"
	"slices"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

// A required refusal is checked only if such a request arrives. With -v the test prints the counts.
func TestDefaultSeedsMeetEachFence(t *testing.T) {
	const defaultSeeds = 125
	runs := min(defaultSeeds, sweep.Runs(t, 4))
	met := map[string]int{}
	for seed := range uint64(runs) {
		p, err := scenario.Draw(seed+1, scenario.Options{Scenario: plan.Core})
		if err != nil {
			t.Fatal(err)
		}
		run.CountFenced(p, met)
	}
	for _, name := range slices.Sorted(maps.Keys(met)) {
		t.Log(met[name], name)
	}
	commits := []string{"OffsetCommit", "TxnOffsetCommit"}
	classic := append([]string{"Heartbeat", "SyncGroup"}, commits...)
	reads := []string{"Fetch", "ListOffsets", "OffsetForLeaderEpoch"}
	txns := []string{"InitProducerID", "AddPartitionsToTxn", "AddOffsetsToTxn", "EndTxn"}
	consumer := append([]string{"ConsumerGroupHeartbeat", "OffsetFetch"}, commits...)
	members := append([]string{"JoinGroup", "LeaveGroup", "ConsumerGroupHeartbeat"}, classic...)
	for value, apis := range map[string][]string{
		"stale leader epoch": reads, "future leader epoch": reads, "stale quorum epoch": {"Fetch", "Vote"},
		"stale producer epoch": append([]string{"Produce", "TxnOffsetCommit", "WriteTxnMarkers"}, txns...), "future producer epoch": txns,
		"stale coordinator epoch": {"WriteTxnMarkers"}, "stale generation": classic, "future generation": classic,
		"stale member epoch": consumer, "future member epoch": consumer, "stale member id": members, "stale instance id": members,
	} {
		for _, api := range apis {
			common := api == "Fetch" && value == "stale leader epoch" // some others occur only twice in all default seeds
			if met[api+" with a "+value] == 0 && (common || runs == defaultSeeds) {
				t.Errorf("no %s has a %s", api, value)
			}
		}
	}
}
