package promise

import (
	"testing"

	"trial/checks/wiretap"
	"trial/sim/service/ledger"
)

func TestCompactionRemovesOnlyRecordsThatALaterOneReplaces(t *testing.T) {
	records := Records{{Topic: "t", Offset: 1}, {Topic: "t", Offset: 4}, {Topic: "t", Offset: 9}, {Topic: "t", Partition: 1, Offset: 5}}
	for compaction, gone := range map[bool]int{true: 1, false: 2} {
		d := ledger.Deletion{Partition: wiretap.Partition{Topic: "t"}, Below: 9, Compaction: compaction}
		for i, r := range records {
			if d.Removes(r, records) != (i < gone) {
				t.Errorf("%+v is wrong about %v", d, r)
			}
		}
	}
}
