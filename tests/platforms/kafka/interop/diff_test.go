package interop

import (
	"os"
	"strconv"
	"testing"
	"time"
)

// alike are the settings of both clusters. They switch off the short delay of Kafka's
// controller, which would take most of the time.
var alike = map[string]string{
	"controller.quorum.append.linger.ms": "0", "metadata.max.idle.interval.ms": "100", "group.initial.rebalance.delay.ms": "0", "group.min.session.timeout.ms": "1000", "log.retention.check.interval.ms": "3600000",
	"log.segment.delete.delay.ms": "1000", "log.index.size.max.bytes": "4096",
	"offsets.topic.num.partitions": "3", "transaction.state.log.num.partitions": "3",
	"share.coordinator.state.topic.num.partitions": "1", "share.coordinator.state.topic.replication.factor": "1", "share.coordinator.state.topic.min.isr": "1",
	"group.coordinator.append.linger.ms": "0", "share.coordinator.append.linger.ms": "0",
	"group.share.assignment.interval.ms": "0", "group.streams.assignment.interval.ms": "0", "group.streams.initial.rebalance.delay.ms": "0",
	"group.share.session.timeout.ms": patience, "group.share.max.session.timeout.ms": patience,
	"group.share.record.lock.duration.ms": patience, "group.share.max.record.lock.duration.ms": patience,
	"group.streams.session.timeout.ms": patience, "group.streams.max.session.timeout.ms": patience,
}

// patienceMs is the session timeout, the rebalance timeout and the lock duration in share groups and streams groups. No
// member or lock may expire while a slow request waits, or before the other broker has loaded its group. The rebalance
// timeout matters for a member that has not revoked a task at the end of its sequence.
const patienceMs = 3_600_000

var patience = strconv.Itoa(patienceMs)

// Environment variables of the test.
const (
	diffRequests = "INTEROP_REQUESTS" // number of requests to compare; 1000
	diffLimit    = "INTEROP_LIMIT"    // after this many seconds the test ends with fewer requests; 1500
	diffParallel = "INTEROP_LANES"    // replaces diffLanes; on a busy machine Kafka needs fewer
	diffSeed     = "INTEROP_SEED"     // seed for the generated requests; 1
	diffAPIs     = "INTEROP_APIS"     // names of APIs, separated by commas; about half of the requests belong to them
	diffDocs     = "INTEROP_DOCS"     // if set, the result is written to testdata/answers.md
	diffReplay   = "INTEROP_REPLAY"   // the value that was printed with a difference
)

// diffLanes is the number of sequences that run at the same time. Most of them wait for
// the disk or for a timer.
const diffLanes = 128

// compare does what the environment requests: it replays sequences, or it searches for differences and returns true.
func (h *hunt) compare() (searched bool) {
	if replay := os.Getenv(diffReplay); replay != "" {
		h.replay(replay)
		return false
	}
	began := time.Now()
	h.search(number(h.t, diffRequests, 1000), time.Duration(number(h.t, diffLimit, 1500))*time.Second)
	h.t.Logf("%d requests in %.1f s, %d sequences repeated, %d of them too slow to say", h.sent.Load(), time.Since(began).Seconds(), h.repeated.Load(), h.late.Load())
	h.report()
	return true
}

// newHunt prepares the comparison of two brokers. secure is nil if their listeners have no authentication.
func newHunt(t *testing.T, seed uint64, kafka, trial string, secure *security) *hunt {
	h := &hunt{t: t, seed: seed, found: map[string]*finding{}, tally: map[string]*tally{}}
	lanes := max(number(t, diffParallel, diffLanes), 1)
	if secure != nil {
		lanes = secure.lanes
	}
	for i := range lanes {
		l := &lane{kafka: &side{link: link{addr: kafka}}, trial: &side{link: link{addr: trial}}}
		if secure != nil {
			l.useAccount(*secure, i)
		}
		h.lanes = append(h.lanes, l)
	}
	t.Cleanup(func() {
		for _, l := range h.lanes {
			for _, s := range l.sides() {
				for _, c := range []*link{&s.link, &s.control, &s.user, &s.userControl, &s.fresh} {
					c.hangUp()
				}
			}
		}
	})
	h.prepare()
	return h
}

// number returns a number from the environment, or a default.
func number(t *testing.T, name string, otherwise int) int {
	s := os.Getenv(name)
	if s == "" {
		return otherwise
	}
	n, err := strconv.Atoi(s)
	if err != nil || n < 0 {
		t.Fatalf("%s=%s: must be a number of 0 or more", name, s)
	}
	return n
}
