package runner

import (
	"testing"

	"trial/faults"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/try/internal/ruling"
)

// failedInShape returns a run that has failed in a wide cluster before any fault.
func failedInShape(t *testing.T) *outcome {
	schedule, err := service.ParseSchedule("0s start-with 8 brokers", func(string, faults.Fault) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	o := &outcome{}
	o.Schedule, o.Failure = schedule, &ruling.Failure{Failure: promise.Failure{Kind: promise.NotWorking}}
	return o
}

func TestAStoredEntryAcceptsAFailureInAnotherShape(t *testing.T) {
	o := failedInShape(t)
	o.blameShape()
	released := baseline.Entry{Accepted: "later", Kind: promise.NotWorking, Known: "it may rely on its numbers of partitions and replicas"}
	if seen := search.MistakeOf(&o.Failure.Failure, nil, o.Failure.Known); !released.Covers(seen) {
		t.Errorf("%+v is not accepted", seen)
	}
}

func TestLibrdkafkaIsBlamedForMetadataThatItCannotParse(t *testing.T) {
	o := failedInShape(t)
	o.Output = []linux.Line{{Text: "%4|PROTOERR| Protocol parse failure for Metadata v13: Not enough room in tmpabuf (1 + 2)"}}
	o.blameShape()
	if o.Failure.Known.ID != "librdkafka-metadata-buffer" {
		t.Errorf("%+v", o.Failure.Known)
	}
}
