package kafka

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// stateless is a coordinator that ignores its records.
type stateless struct{}

func (stateless) Apply(*coord.Entry)       {}
func (stateless) ApplyMarker(coord.Marker) {}
func (stateless) Loaded(int32)             {}
func (stateless) Unload()                  {}

// oneRecord returns a broker and its partition t-0, which has one record.
func oneRecord(t *testing.T) (*cluster, *hosted) {
	c := newCluster(t, 1, 1, withRepairs)
	c.up()
	id := c.createTopic("t", 1, 1)
	c.produceAll(id, "a")
	return c, c.broker(1).parts.get(id, 0)
}

// loadShard lets a coordinator load a partition of broker 1.
func (c *cluster) loadShard(p *hosted) *coord.Shard {
	settings := func() coord.Settings { return coord.Settings{Timeout: clock.Minute, LoadBytes: 1000} }
	s := coord.New(c.broker(1).h, p.part, p.part.LeaderEpoch(), settings, func(coord.Writer) coord.StateMachine { return stateless{} })
	c.Run(clock.Second)
	return s
}

// Only the report lets an intact replica take over.
func TestACoordinatorReportsDamageThatItFindsWhileLoading(t *testing.T) {
	c, p := oneRecord(t)
	c.Rot(1, 0, "t-0/"+format.SegmentName(0, format.Log), record.HeaderBytes, 1) // the length of the record
	_, code := c.loadShard(p).StateMachine()
	if code != kerr.CoordinatorLoadInProgress.Code || !p.corruption.found {
		t.Errorf("code %d; the broker knows of the damage: %v", code, p.corruption.found)
	}
}

// A closed partition calls each new watcher at once.
func TestACoordinatorDoesNotWatchAClosedPartition(t *testing.T) {
	const events = 1000
	c, p := oneRecord(t)
	c.loadShard(p)
	p.part.Close()
	closed := c.Now()
	for range events {
		c.Step()
	}
	if took := c.Now().Sub(closed); took < clock.Second {
		t.Errorf("an idle broker had %d events within %v", events, took)
	}
}

func TestAMarkerGetsAResponseWhenItsCoordinatorEnds(t *testing.T) {
	c, p := oneRecord(t)
	s := c.loadShard(p)
	var codes []int16
	s.EndTransaction(replica.Marker{ProducerID: 7}, func(code int16) { codes = append(codes, code) })
	s.End()
	c.Run(clock.Second)
	if !slices.Equal(codes, []int16{kerr.NotCoordinator.Code}) {
		t.Errorf("the responses have the codes %v, want one NOT_COORDINATOR", codes)
	}
}
