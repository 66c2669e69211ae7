package runner

import (
	"fmt"
	"slices"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

var compacted = map[string]string{"cleanup.policy": "compact"}

func (s stand) pass(t *testing.T) played {
	t.Helper()
	r := s.run(t)
	if r.ended.Failed() || len(r.ended.Skipped) > 0 {
		t.Fatalf("%s: %+v %v", s.faults, r.ended.Failure, r.ended.Skipped)
	}
	return r
}

func TestTransactionsLeaveGapsAndKeepTheOrderOfTheLoad(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"1s transactions for 4s; 4.9s burst for 0.2s", "1s transactions for 4s; 3.1s kill n1, n2, n3 for 150s"} {
		r := stand{faults: "brief: " + line}.pass(t)
		acked := r.traffic.Inputs()
		inOrder := slices.IsSortedFunc(acked, func(a, b promise.Record) int { return int(a.Offset - b.Offset) })
		if markers := int(acked[len(acked)-1].Offset) + 1 - len(acked); markers < 5 || !inOrder || len(r.traffic.Records) != r.traffic.Sent {
			t.Errorf("%s: %d markers; %d of %d records were sent; in order: %v", line, markers, len(r.traffic.Records), r.traffic.Sent, inOrder)
		}
	}
}

func TestAnAbortedRecordMustHaveNoEffect(t *testing.T) {
	t.Parallel()
	s := stand{faults: "brief: 1s aborted-record", load: spec.Load{Aborts: true}}
	r := s.pass(t)
	aborted, acked := r.traffic.Aborted("orders"), r.traffic.Inputs()
	if len(aborted) != 1 || aborted[0].Offset < 0 || r.traffic.HasOddInput() || len(r.traffic.Unacknowledged("orders")) > 0 {
		t.Fatalf("the log must have one aborted record, which weakens no promise: %v", aborted)
	}
	last := acked[len(acked)-1].Key
	s.work = except(last, 0, last, aborted[0].Key)
	if f := s.run(t).ended.Failure; f == nil || f.Kind != promise.Uncommitted {
		t.Errorf("%+v", f)
	}
}

func TestAnOversizedRecordFillsTheLimitOfItsTopic(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{50_000, 3 << 20} {
		r := stand{faults: "brief: 1s oversized-record", configs: map[string]string{"max.message.bytes": fmt.Sprint(limit)}}.pass(t)
		if n := xslices.Count(r.traffic.Records, func(s load.SentRecord) bool { return s.OK() && len(s.Value) > limit-100 }); n != 1 {
			t.Errorf("%d records are at the limit %d", n, limit)
		}
	}
}

func TestTheShapesOfALogFollowTheDescription(t *testing.T) {
	shapes := []faults.Action{service.AbortedRecord, service.DeleteRecords, service.Compaction}
	for _, c := range []struct {
		stand
		want string
	}{
		{stand{load: spec.Load{Keys: 3}}, "[delete-records]"},
		{stand{load: spec.Load{Aborts: true}, configs: map[string]string{"retention.ms": "-1"}}, "[aborted-record]"},
		{stand{configs: compacted}, "[]"},
		{stand{configs: compacted, load: spec.Load{Keys: 3}}, "[compaction]"},
	} {
		got := xslices.Filter(c.spec(t).HarmlessEvents(), func(a faults.Action) bool { return slices.Contains(shapes, a) })
		if fmt.Sprint(got) != c.want {
			t.Errorf("%v, want %s", got, c.want)
		}
	}
}
