package unittests_test

import (
	"testing"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

func TestASituationNeedsAnUnfinishedRecord(t *testing.T) {
	const s = time.Second
	work := rounds.WorkOn(promise.Records{{Value: "a", At: 4 * s}}, []promise.Effect{{ID: "a", At: 6 * s}, {ID: "a", At: 20 * s}})
	for line, occurs := range map[string]bool{
		"1s kill app-1 for 1s":               false,
		"1s kill app-1 for 4s":               true,
		"7s kill app-1 for 4s":               false, // a repetition is no work
		"1s kill app-1 after commit for 4s":  false,
		"5s kill app-1 after commit for 1s":  true,
		"9s kill app-1 before commit for 1s": true,
		"9s tombstone":                       true,
	} {
		f, err := service.ParseEntry(line)
		j := rounds.Injector{Injections: []*rounds.Injection{{Fault: f, Hits: promise.Faults{{At: f.At}}}}}
		if why := j.Missed(work); err != nil || (why == "") != occurs {
			t.Errorf("%s: %q, %v", line, why, err)
		}
		j.Injections = append(j.Injections, &rounds.Injection{Fault: f})
		if j.Missed(work) == "" {
			t.Errorf("%s occurs although a second fault has not happened", line)
		}
	}
}
