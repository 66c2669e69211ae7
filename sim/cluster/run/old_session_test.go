package run

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
)

func TestABrokerThatExitsBehindItsOldSessionIsRestarted(t *testing.T) {
	p, err := plan.ParsePlan(`plan 2
for 5s
set broker.session.timeout.ms=40000
set initial.broker.registration.timeout.ms=30000
topic t partitions=1 replicas=3
client c1 producer partitions=1 rate=1
faults
4s kill n3 for 0.5s
`)
	ok(t, err)
	gaveUp := false
	r := Run(p, RunOptions{OnExit: func(_ clock.Instant, _ engine.NodeID, err error) {
		gaveUp = gaveUp || errors.Is(err, kerr.DuplicateBrokerRegistration)
	}})
	if r.Failed() || !gaveUp {
		t.Errorf("%s; a broker has given up: %v", r.Sentence(), gaveUp)
	}
}
