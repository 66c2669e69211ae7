package client_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/clock"
)

// oldCluster returns brokers with the highest versions of some requests, and an admin.
func oldCluster(t *testing.T, versions map[kmsg.Key]int16) (*world, *client.Admin) {
	w := newWorld(t, 1, 3)
	for key, v := range versions {
		w.cluster.versions[int16(key)] = v
	}
	a, err := client.NewAdmin(w.Boot(101), client.DefaultAdminConfig(w.cluster.bootstrap()[0]))
	if err != nil {
		t.Fatal(err)
	}
	return w, a
}

func TestAnAdminFollowsTheControllerOfZooKeeper(t *testing.T) {
	w, a := oldCluster(t, map[kmsg.Key]int16{kmsg.DescribeQuorum: -1})
	var controller int32
	var asked []int32
	w.cluster.alter = func(_ *broker, m *kmsg.MetadataResponse) bool {
		m.ControllerID = controller
		return true
	}
	w.cluster.fault = func(b *broker, _ kmsg.Request) fault {
		if asked = append(asked, b.id); b.id != controller {
			return failBefore
		}
		return none
	}
	for i, name := range []string{"t", "u", "v"} {
		controller = []int32{3, 3, 2}[i]
		a.CreateTopic(client.TopicSpec{Name: name, Partitions: 1, Replicas: 1}, func(client.AdminReply) {})
		w.runUntil(w.Now().Add(5*clock.Second), nil)
	}
	a.AlterConfigs(client.ResourceBroker, "1", []client.ConfigChange{{Name: "log.roll.ms", Value: "60000"}}, func(client.AdminReply) {})
	w.runUntil(w.Now().Add(clock.Second), nil)
	if want := []int32{1, 3, 3, 3, 2, 1}; !slices.Equal(asked, want) || len(w.cluster.topics) != 3 {
		t.Errorf("requests went to %v, want %v; %d topics exist", asked, want, len(w.cluster.topics))
	}
}

func TestRequestsThatABrokerWouldMisunderstandFail(t *testing.T) {
	w, a := oldCluster(t, map[kmsg.Key]int16{kmsg.CreateTopics: 3, kmsg.ElectLeaders: 0, kmsg.ListOffsets: 4, kmsg.AlterPartitionAssignments: -1})
	w.cluster.create("t", 1)
	failed := 0
	done := func(r client.AdminReply) {
		if errors.Is(r.Err, client.ErrNoVersion) {
			failed++
		}
	}
	a.CreateTopic(client.TopicSpec{Name: "u", Partitions: -1, Replicas: -1}, done)
	a.ElectUnclean("t", 0, done)
	a.Reassign("t", 0, nil, done)
	a.ListOffsets("t", 0, client.OffsetMaxTimestamp, false, func(r client.AdminReply, _ client.Offset) { done(r) })
	if w.runUntil(w.Now().Add(clock.Second), nil); failed != 4 {
		t.Errorf("%d of 4 calls failed; the brokers got %v", failed, w.cluster.seen)
	}
}

// InitProducerId without the old epoch would let a fenced producer fence its successor.
func TestAProducerEndsIfItCannotRaiseItsEpoch(t *testing.T) {
	s := newTxnTest(t, 0, map[int16][]int16{int16(kmsg.Produce): {kerr.MessageTooLarge.Code}})
	s.w.cluster.versions[int16(kmsg.InitProducerID)] = 1
	s.init()
	s.begin(0)
	s.want("commit", outcome(s.end(true)), "abort it")
	s.want("abort", outcome(s.end(false)), "ok")
	s.want("asked", s.w.cluster.txns.asked, []string{"find", "init", "add", "produce", "abort"})
	s.want("ended", errors.Is(s.r.p.BeginTransaction(), client.ErrFenced), true)
}

func TestOffsetsOfATransactionNameTheirTopics(t *testing.T) {
	s := newTxnTest(t, 2, nil)
	s.init()
	s.begin()
	s.want("offsets", outcome(s.offsets()), "ok")
	s.want("version 5", slices.Contains(s.w.cluster.seen, "TxnOffsetCommitv5"), true)
}

func TestATimeoutOfAnOldCoordinatorLeavesOffsetsUnknown(t *testing.T) {
	s := newTxnTest(t, 0, map[int16][]int16{int16(kmsg.TxnOffsetCommit): {kerr.RequestTimedOut.Code, kerr.InvalidProducerEpoch.Code}})
	s.w.cluster.versions[int16(kmsg.EndTxn)] = 3
	s.init()
	s.begin()
	s.want("offsets", outcome(s.offsets()), "unknown")
}
