package client_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/clock"
	"trial/internal/mutant"
)

// With SYN-L6 a consumer skips records when a response is truncated at the size limit.
func TestMutantSYNL6SkipsRecords(t *testing.T) {
	w := newWorld(t, 1, 3)
	top := w.cluster.create("t", 1)
	top.parts[0].fill(30)
	mutant.Use(t, "SYN-L6")
	r := startConsumer(w, func(cfg *client.ConsumerConfig) { cfg.MaxPartitionFetchBytes = 100 })
	r.w.After(0, func() { r.k.Assign("t", 0, client.OffsetEarliest) })
	w.runUntil(clock.Instant(10*clock.Second), func() bool { return r.at(0) == 30 })
	if got := len(r.got[0]); got == 0 || got >= 30 || r.at(0) != 30 {
		t.Errorf("got %d records, position %d", got, r.at(0))
	}
	if w.Probe("mutant.reached") == 0 {
		t.Errorf("probes %v", w.Probes())
	}
}

// With SYN-V8 a message that expires between two attempts gets no result.
func TestMutantSYNV8DropsMessages(t *testing.T) {
	for _, id := range []string{"", "SYN-V8"} {
		w := newWorld(t, 1, 3)
		w.cluster.create("t", 1)
		w.cluster.fault = func(_ *broker, req kmsg.Request) fault {
			if _, ok := req.(*kmsg.ProduceRequest); ok {
				return failBefore
			}
			return none
		}
		cfg := client.DefaultProducerConfig(w.cluster.bootstrap()...)
		cfg.RequestTimeout, cfg.DeliveryTimeout = clock.Second, 3*clock.Second
		mutant.Use(t, id)
		r := startProducer(w, cfg)
		r.w.After(0, func() { r.send("t", 0) })
		w.runUntil(clock.Instant(clock.Minute), nil)
		if r.msgs[0].done != (id == "") {
			t.Errorf("mutant %q: done %v", id, r.msgs[0].done)
		}
		if id != "" && (w.Probe("mutant.reached") == 0) {
			t.Errorf("probes %v", w.Probes())
		}
	}
}

// With GRP-10 a member never reads partitions whose topic had no name at the time of the
// assignment.
func TestMutantGRP10DropsPartitions(t *testing.T) {
	for _, id := range []string{"", "GRP-10"} {
		mutant.Use(t, id)
		s := assigned(t, func(cfg *client.GroupConfig) { cfg.Topics = []string{"t", "u"} }, heartbeatReply{epoch: 1, parts: []int32{0}, topic: 2})
		s.w.runUntil(clock.Instant(clock.Second), nil)
		s.w.cluster.create("u", 1)
		s.w.runUntil(clock.Instant(10*clock.Second), nil)
		if reads := len(s.m.Owned()) == 1; reads != (id == "") {
			t.Errorf("mutant %q: the member reads %v", id, s.m.Owned())
		}
	}
}

// With GRP-13 a partition is assigned to an earlier owner while its current owner reads it.
func TestMutantGRP13AcceptsOldClaims(t *testing.T) {
	for id, want := range map[string]string{"": "b", "GRP-13": "a"} {
		mutant.Use(t, id)
		s := joined(t, func(cfg *client.GroupConfig) { cfg.Assignor = client.CooperativeSticky })
		for i, name := range []string{"a", "b"} {
			claims := kmsg.ConsumerMemberMetadata{Version: 2, Topics: []string{"t"}, Generation: int32(2 * i)}
			claims.OwnedPartitions = []kmsg.ConsumerMemberMetadataOwnedPartition{{Topic: "t", Partitions: []int32{0}}}
			s.f.others = append(s.f.others, kmsg.JoinGroupResponseMember{MemberID: name, ProtocolMetadata: claims.AppendTo(nil)})
		}
		s.w.runUntil(clock.Instant(100*clock.Millisecond), nil)
		owner := ""
		for _, share := range s.f.shares {
			a := kmsg.NewConsumerMemberAssignment()
			if err := a.ReadFrom(share.MemberAssignment); err != nil {
				t.Fatal(err)
			}
			for _, topic := range a.Topics {
				if slices.Contains(topic.Partitions, 0) {
					owner += share.MemberID
				}
			}
		}
		if owner != want {
			t.Errorf("mutant %q: %q has t-0, want %q", id, owner, want)
		}
		if id != "" && (s.w.Probe("mutant.reached") == 0) {
			t.Errorf("probes %v", s.w.Probes())
		}
	}
}

// With GRP-15 the response to a commit of an earlier generation ends the current one.
func TestMutantGRP15LosesTheCurrentGeneration(t *testing.T) {
	for _, id := range []string{"", "GRP-15"} {
		mutant.Use(t, id)
		s := joined(t, func(cfg *client.GroupConfig) { cfg.Assignor = client.CooperativeSticky })
		s.w.runUntil(clock.Instant(clock.Second), nil)
		s.w.cluster.fault = func(*broker, kmsg.Request) fault {
			if s.f.code = kerr.IllegalGeneration.Code; s.f.generation == 1 { // an error that leads to a retry
				s.f.code = kerr.CoordinatorLoadInProgress.Code
			}
			return none
		}
		s.f.beat = kerr.RebalanceInProgress.Code
		s.m.Commit([]client.GroupOffset{{TopicPartition: client.TopicPartition{Topic: "t"}, Offset: 5}}, func(bool, error) {})
		s.w.runUntil(clock.Instant(5*clock.Second), nil)
		if name, _ := s.m.Generation(); (name == "m1") != (id == "") {
			t.Errorf("mutant %q: the member is %s now: %v", id, name, s.f.log)
		}
		if id != "" && s.w.Probe("mutant.reached") == 0 {
			t.Errorf("probes %v", s.w.Probes())
		}
	}
}
