package runner

import (
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

func TestAVariedRecordNeedsNoEffectButTheNextOneDoes(t *testing.T) {
	t.Parallel()
	s := stand{faults: "brief: 1.05s varied-record with amount=0"}
	r := s.run(t)
	i := len(xslices.Filter(r.traffic.Records, func(x load.SentRecord) bool { return x.At < time.Duration(r.w.Faults()[0].At) }))
	varied, next := r.traffic.Records[i], r.traffic.Records[i+1]
	if r.ended.Failed() || !strings.HasSuffix(string(varied.Value), `"amount":0}`) {
		t.Fatalf("%s: %+v", varied.Value, r.ended.Failure)
	}
	s.work = except(string(varied.Key), 0)
	if r := s.run(t); r.ended.Failed() {
		t.Error(r.ended.Failure.Text())
	}
	s.work = except(string(next.Key), 0)
	if r := s.run(t); !r.ended.Failed() || !strings.Contains(r.ended.Failure.Text(), " with amount=0: orders-0@") {
		t.Errorf("%+v", r.ended.Failure)
	}
}

func TestAHotKeyGetsAllRecords(t *testing.T) {
	t.Parallel()
	r := stand{faults: "1s hot-key for 1s", load: spec.Load{Keys: 50, Key: "{{id}}"}}.run(t)
	from := r.w.Began(1) + time.Second
	during := xslices.Filter(r.traffic.Records, func(x load.SentRecord) bool { return from < x.At && x.At < from+time.Second })
	hot := xslices.Count(during, func(x load.SentRecord) bool { return strings.Contains(string(x.Value), `"key-1"`) })
	if r.ended.Failed() || hot != 24 || len(during) != hot {
		t.Errorf("%d of %d records have the key; %+v", hot, len(during), r.ended.Failure)
	}
}

func TestConcurrentCopiesCountOnlyIfALaterCopyIsRemoved(t *testing.T) {
	t.Parallel()
	// The first copy is the one that follows after a pause.
	for removed, fails := range map[int]bool{0: false, 1: true, 100: false} {
		seen, copies := map[string]bool{}, 0
		r := stand{faults: "brief: 1s concurrent-copies", kind: promise.Once, work: func(key string) ([]string, time.Duration) {
			if seen[key] {
				copies++
			}
			if seen[key] && copies <= removed {
				return nil, 0
			}
			seen[key] = true
			return []string{key}, 0
		}}.run(t)
		if r.ended.Failed() != fails || copies != 4 {
			t.Errorf("a service that removes %d of %d copies: %+v", removed, copies, r.ended.Failure)
		}
	}
}
