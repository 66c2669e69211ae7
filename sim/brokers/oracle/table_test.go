package oracle_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/data/xslices"
	"trial/sim/brokers/oracle"
)

// Trial's engine is an unknown broker here: it chooses its own ids.
func TestATableGroupsDifferencesAndSaysWhatItLeftOut(t *testing.T) {
	rec := must(oracle.Decode(oracle.Sample()[0]))
	rec.Settings["transaction.max.timeout.ms"] = "1"
	var table oracle.Table
	err := table.Add(rec, nil)
	if err != nil {
		t.Fatal(err)
	}
	left := 0
	for _, s := range table.NotCompared {
		left += s.Requests
	}
	if table.Compared < 1000 || table.Compared+left != table.Requests || table.Differing*50 > table.Compared || table.Ended != nil {
		t.Errorf("%+v", table)
	}
	refused := xslices.Find(table.Rows, func(r *oracle.Row) bool { return r.Kafka == "no error" && r.Engine == "INVALID_TRANSACTION_TIMEOUT" })
	if refused == nil || refused.Times < 2 {
		t.Errorf("no row for the refused transactions in %+v", table.Rows)
	}
	if slices.ContainsFunc(table.Rows, func(r oracle.Row) bool { return r.API == "EndTxn" }) {
		t.Errorf("consequences of that row are in %+v", table.Rows)
	}
}

func TestARequestGetsAnotherVersionOnlyWithAllItsFields(t *testing.T) {
	c := oracle.NewConverter([]oracle.Topic{{Name: "a", ID: [16]byte{1}}})
	byID := &kmsg.ProduceRequest{Version: 13, Topics: []kmsg.ProduceRequestTopic{{TopicID: [16]byte{1}}}}
	if !c.Convert(byID, 9) || byID.Topics[0].Topic != "a" {
		t.Errorf("%+v", byID)
	}
	if c.Convert(&kmsg.HeartbeatRequest{Version: 4, InstanceID: new("i")}, 2) {
		t.Error("a static member has become a dynamic one")
	}
}
