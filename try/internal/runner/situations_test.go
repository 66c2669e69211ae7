package runner

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
	"trial/try/internal/report"
)

func TestEventsChangeTheLoad(t *testing.T) {
	t.Parallel()
	r := stand{faults: "1s burst for 0.2s / 1s large-records for 1s / 0s silence for 9s / 1s add-partitions / " +
		"1s repeated-record; 2s tombstone; 3s malformed-record; 4s oversized-record"}.run(t)
	if r.ended.Failed() || len(r.ended.Skipped) > 0 {
		t.Fatalf("%+v %v", r.ended.Failure, r.ended.Skipped)
	}
	count := func(round int, is func(promise.Record) bool) int {
		return xslices.Count(r.traffic.Records, func(s load.SentRecord) bool {
			return s.OK() && s.At >= r.w.Began(round) && (round == r.w.Round() || s.At < r.w.Began(round+1)) && is(s.Record())
		})
	}
	all := func(promise.Record) bool { return true }
	sized := func(n int) func(promise.Record) bool {
		return func(x promise.Record) bool { return len(x.Value) == n && json.Valid([]byte(x.Value)) }
	}
	for what, n := range map[string][2]int{
		"a burst":        {count(1, all), 300},
		"large records":  {count(2, sized(service.LargeSize)), 10},
		"a silence":      {count(3, all), 12},
		"new partitions": {count(4, func(x promise.Record) bool { return x.Partition > 0 }), 50},
		"odd records":    {count(5, all), 107},
		"no JSON":        {count(5, func(x promise.Record) bool { return !json.Valid([]byte(x.Value)) }), 2},
		"too large": {count(5, func(x promise.Record) bool {
			return len(x.Value) > service.DefaultSizeLimit-200 && json.Valid([]byte(x.Value))
		}), 1},
	} {
		if n[0] != n[1] {
			t.Errorf("%s: %d records, want %d", what, n[0], n[1])
		}
	}
	if covered := len(r.traffic.Acked["orders"]); covered != len(r.traffic.Records)-4 {
		t.Errorf("the promise covers %d of %d records, but odd ones may be skipped", covered, len(r.traffic.Records))
	}
}

// A service that ignores a failed delivery may lose only a record that is alone in its batch.
func TestTheLoadSendsSingleRecords(t *testing.T) {
	t.Parallel()
	r := stand{faults: "brief: 0s single-records for 9s; 3s deny write to app-1 for 4s"}.run(t)
	from := r.w.Began(1) + 3*time.Second
	times := xslices.Filter(r.traffic.Times, func(at time.Duration) bool { return from <= at && at < from+4*time.Second })
	if len(times) != 2 || times[1]-times[0] < time.Duration(service.SingleGap) {
		t.Errorf("the refusal at %v meets records at %v", from, times)
	}
}

// A client may leave a frozen broker only when its metadata is five minutes old.
func TestALateRecoveryIsOnlyAWarning(t *testing.T) {
	t.Parallel()
	work := func(key string) ([]string, time.Duration) {
		if key == "rec-40" {
			return []string{key}, 6 * time.Minute
		}
		return []string{key}, 0
	}
	o := stand{faults: "brief: 1s pause n2 for 90m", work: work}.run(t).ended
	if warning := o.Effects.Standstill.Warning; o.Failed() || !strings.Contains(warning, "while n2 was down") {
		t.Errorf("the warning is %q, and the failure %+v", warning, o.Failure)
	}
}

func TestOnlyHarmlessEventsAreGenerated(t *testing.T) {
	for name, c := range map[string]struct {
		stand
		lacks []string
	}{
		"the default load": {stand{}, nil},
		"a deadline":       {stand{kind: promise.Within, within: time.Minute}, nil},
		"an order":         {stand{kind: promise.InOrderByKey}, []string{"add-partitions"}},
		"keys that repeat": {stand{load: spec.Load{Keys: 3}}, []string{"add-partitions"}},
		"no JSON":          {stand{load: spec.Load{Value: "order {{id}}"}}, []string{"oversized-record", "large-records"}},
		"a file":           {stand{lines: 3}, []string{"add-partitions", "add-topics", "repeated-record", "tombstone", "malformed-record", "oversized-record", "delete-records", "burst", "large-records", "transactions"}},
	} {
		var lacks []string
		harmless := c.spec(t).HarmlessEvents()
		described := []faults.Action{service.HotKey, service.ConcurrentCopies, service.ReversedParts, service.AbortedRecord, service.Compaction} // see TestEventsOfInputFollowTheDescription
		for _, event := range service.Events() {
			if !slices.Contains(harmless, event) && !slices.Contains(described, event) && event != service.EndHalfLoad {
				lacks = append(lacks, string(event))
			}
		}
		if !slices.Equal(lacks, c.lacks) {
			t.Errorf("%s: it lacks %q, want %q", name, lacks, c.lacks)
		}
	}
}

func TestARoundCountsOnlyIfItsFaultsHaveMetRecords(t *testing.T) {
	t.Parallel()
	for want, s := range map[string]stand{
		"": {faults: "brief: 1s kill app-1 for 1s"},
		`app-1 did not reach the injection point "after commit" within 9s`: {faults: "brief: 1s kill app-1 after commit within 9s for 1s"},
		"no record was in flight at that point":                            {faults: "15s kill app-1 for 0.1s", lines: 5},
		"the services sent no such request in that time":                   {faults: "brief: 1s refuse call at endpoint with 503 for 1s"},
	} {
		if got := s.run(t).ended.found.Missed; got != want {
			t.Errorf("%s: %q, want %q", s.faults, got, want)
		}
	}
}

func TestABriefRoundHasFewRecordsAndSomeAfterTheRecovery(t *testing.T) {
	t.Parallel()
	const text = "brief: 1s cut app-1 | n1 for 100s; 2s add-replica app"
	r := stand{faults: text}.run(t)
	after := xslices.Count(r.traffic.Times, func(at time.Duration) bool { return at > r.w.Injector.Until })
	if r.ended.Failed() || r.ended.FaultsText() != text || r.ended.Load.Records > 150 || after < 15 || !r.w.Machine("app-3").Running() {
		t.Errorf("%s: %d records, %d after the fault; %+v", r.ended.FaultsText(), r.ended.Load.Records, after, r.ended.Failure)
	}
}

func TestPromisesAreCheckedBeforeLaterRecordsRepairTheDamage(t *testing.T) {
	t.Parallel()
	var held []string // the effect of a record comes only with the next one
	work := func(key string) ([]string, time.Duration) {
		if n, _ := strconv.Atoi(strings.TrimPrefix(key, "rec-")); n <= 20 {
			return []string{key}, 0
		}
		done := held
		held = []string{key}
		return done, 0
	}
	o := stand{faults: "brief: 1s end-load", work: work}.run(t).ended
	if o.Verdict() != report.Fail || o.Load.Records > 31 {
		t.Errorf("%s after %d records", o.Verdict(), o.Load.Records)
	}
}

func TestTheLoadEndsForHalfOfTheKeysUntilTheCheck(t *testing.T) {
	t.Parallel()
	r := stand{faults: "brief: 0s end-half-load; 1s cut app-1 | n1 for 9s", load: spec.Load{Keys: 4, Value: "{{id}}"}, byValue: true}.run(t)
	keys := func(from, to time.Duration) int {
		sent := xslices.Filter(r.traffic.Records, func(s load.SentRecord) bool { return from <= s.At && s.At < to })
		return len(xslices.Union(xslices.Map(sent, func(s load.SentRecord) string { return s.Record().Key })))
	}
	end := r.w.Injector.Until + afterFault
	if during, after := keys(r.w.Began(1)+1, end), keys(end, r.w.Now()); r.ended.Failed() || during != 2 || after != 4 {
		t.Errorf("%d keys during the fault, and %d after the check: %+v", during, after, r.ended.Failure)
	}
}
