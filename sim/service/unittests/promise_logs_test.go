package unittests_test

import (
	"testing"

	"trial/checks/wiretap"
	"trial/sim/report/recording"
	"trial/sim/service/promise"
)

func TestCompactionRemovesOnlyRecordsThatALaterOneReplaces(t *testing.T) {
	records := promise.Records{{Topic: "t", Offset: 1}, {Topic: "t", Offset: 4}, {Topic: "t", Offset: 9}, {Topic: "t", Partition: 1, Offset: 5}}
	for kind, gone := range map[recording.BrokerKind]int{recording.Compacted: 1, recording.Deleted: 2} {
		d := recording.BrokerEvent{Kind: kind, In: wiretap.Partition{Topic: "t"}, Offset: 9}
		for i, r := range records {
			if r.IsRemovedBy(&d, records) != (i < gone) {
				t.Errorf("%+v is wrong about %v", d, r)
			}
		}
	}
}
