package run

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/clock"
	"trial/sim"
	"trial/sim/cluster/scripted"
)

// rested returns a cluster with Kafka's default timeouts and a producer, after an idle time that is longer than all of them.
func rested(t *testing.T, parks bool, settings ...string) (*Stage, *scripted.Producer) {
	p := still(t, "t")
	p.Settings, p.Inspect, p.Buggify = nil, true, false
	for pair := range slices.Chunk(settings, 2) {
		p.Set(pair[0], pair[1])
	}
	s := stage(t, p)
	if parks {
		Park(s, 0)
	}
	writer, err := s.Producer("writer")
	ok(t, err)
	writer.Send("t", 0, nil, []byte("first"))
	idleFor := 11 * clock.Minute
	if !parks {
		idleFor = 10 * clock.Second
	}
	ok(t, s.RunFor(idleFor))
	if parks != s.run.isParked() {
		t.Fatalf("parked: %v", s.run.isParked())
	}
	return s, writer
}

func finish(t *testing.T, s *Stage) {
	t.Helper()
	if res := s.Finish(); res.Failed() {
		t.Error(res.Sentence())
	}
}

func TestParkingLeavesFewEvents(t *testing.T) {
	events := func(parks bool) uint64 {
		s, _ := rested(t, parks)
		before := s.run.Events()
		ok(t, s.RunFor(clock.Minute))
		return s.run.Events() - before
	}
	if awake, parked := events(false), events(true); 8*parked > awake {
		t.Errorf("%d events in an idle minute, and %d while parked", awake, parked)
	}
}

func TestTimeoutsContinueAfterParking(t *testing.T) {
	for _, x := range []struct {
		fault       string
		least, most clock.Duration
		happened    func(s *Stage, leader, controller string) bool
	}{
		{"pause leader of t-0 for 60s", 7 * clock.Second, 15 * clock.Second, func(s *Stage, leader, _ string) bool { return s.Fenced(leader) }},
		{"pause controller for 60s", 1400 * clock.Millisecond, 6 * clock.Second, func(s *Stage, _, controller string) bool {
			now, elected := s.Controller()
			return elected && now != controller
		}},
		{"hold fetch from follower of t-0 for 60s", 29 * clock.Second, 46 * clock.Second, func(s *Stage, _, _ string) bool { return len(s.ISR("t", 0)) < 3 }},
	} {
		s, writer := rested(t, true)
		leader, _ := s.Leader("t", 0)
		controller, _ := s.Controller()
		from := s.Now()
		ok(t, s.Fault(x.fault))
		writer.Send("t", 0, nil, []byte("second"))
		ok(t, s.Await(x.fault, x.most, func() bool { return x.happened(s, leader, controller) }))
		if took := s.Now().Sub(from); took < x.least {
			t.Errorf("%s: the timeout expired after only %v", x.fault, took)
		}
		finish(t, s)
	}
}

func TestParkedBrokersReplicate(t *testing.T) {
	for _, minBytes := range []string{"1", "100000"} {
		s, writer := rested(t, true, "replica.fetch.min.bytes", minBytes)
		sent := writer.Send("t", 0, nil, []byte("second"))
		ok(t, s.RunFor(1200*clock.Millisecond))
		for _, node := range s.Replicas("t", 0) {
			if hw, _, _ := s.Ends(node, "t", 0); hw != 2 || !sent.OK() {
				t.Errorf("replica.fetch.min.bytes=%s: %s has the high watermark %d; acknowledged: %v", minBytes, node, hw, sent.OK())
			}
		}
		finish(t, s)
	}
}

func TestParkedVotersHaveFetchedRecently(t *testing.T) {
	s, _ := rested(t, true)
	admin, err := s.Admin("admin")
	ok(t, err)
	ok(t, s.RunFor(clock.Second))
	var resp *kmsg.DescribeQuorumResponse
	scripted.WithClient(admin, func(a *client.Admin) {
		a.DescribeQuorum(func(r client.AdminReply, _ client.QuorumInfo) { resp, _ = r.Resp.(*kmsg.DescribeQuorumResponse) })
	})
	ok(t, s.Await("the response", clock.Second, func() bool { return resp != nil }))
	voters := resp.Topics[0].Partitions[0].CurrentVoters
	for _, v := range voters {
		if age := sim.DefaultEpochMs + s.Now().Ms() - v.LastFetchTimestamp; age > 600 || len(voters) < 2 {
			t.Errorf("n%d of %d voters has fetched %d ms ago", v.ReplicaID, len(voters), age)
		}
	}
}

func TestAWrittenFaultWaitsForBrokersThatWereParked(t *testing.T) {
	s, _ := rested(t, true)
	ok(t, s.Fault("after 30 broker-heartbeat timers of n1: kill n1 for 5s"))
	ok(t, s.Await("the kill", 61*clock.Second, func() bool { return !s.Up("n1") }))
}
