package control

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

// reassign requests other replicas for a partition. Without replicas it cancels a reassignment.
func (w *testWorld) reassign(ctl *controller, version int16, partition int32, replicas ...int32) *kerr.Error {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.Version, req.AllowReplicationFactorChange = version, false
	req.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: "t",
		Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Partition: partition, Replicas: replicas}}}}
	resp := w.ask(ctl, req).(*kmsg.AlterPartitionAssignmentsResponse)
	part := &resp.Topics[0].Partitions[0]
	err, _ := kerr.ErrorForCode(part.ErrorCode).(*kerr.Error)
	if err != nil && part.ErrorMessage != nil && *part.ErrorMessage == err.Description {
		w.t.Errorf("the error text only repeats the code: %s", *part.ErrorMessage)
	}
	return err
}

// A replica that is being added stays a replica if it is the only one that had all committed
// records.
func TestReassignmentKeepsTheOnlyPossibleLeader(t *testing.T) {
	for name, c := range map[string]struct {
		elr, known []int32
		to         []int32
		want       *kerr.Error
		after      []int32
	}{
		"eligible, called off":          {elr: ints(1), want: kerr.InvalidReplicaAssignment, after: ints(2, 3, 1)},
		"last known, called off":        {known: ints(1), want: kerr.InvalidReplicaAssignment, after: ints(2, 3, 1)},
		"another one can, called off":   {elr: ints(1, 2), after: ints(2)},
		"eligible, other targets":       {elr: ints(1), to: ints(2), after: ints(2, 3, 1)},
		"last known, other targets":     {known: ints(1), to: ints(2), after: ints(2, 3, 1)},
		"another one can, other target": {elr: ints(1, 2), to: ints(2), after: ints(2)},
	} {
		w, ctl := office(t)
		ctl.cfg.Settings = map[string]string{configs.WeaknessesRepaired: "true"}
		cluster(ctl, 3, 1)
		partition(ctl, image.Partition{Replicas: ints(2, 3, 1), Adding: ints(3, 1), ELR: c.elr, LastKnownELR: c.known, Leader: image.NoLeader})
		if got := w.reassign(ctl, 0, 0, c.to...); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
		if p := ctl.workingImage.Partition("t", 0); fmt.Sprint(p.Replicas) != fmt.Sprint(c.after) {
			t.Errorf("%s: replicas %v, want %v", name, p.Replicas, c.after)
		}
	}
}

// Broker 1 is fenced, and only the added replica 3 is in sync.
func TestACancellationIgnoresWhoCanLead(t *testing.T) {
	for _, c := range []struct {
		unclean, repaired string
		want              string
	}{
		{"false", "false", "refused"},
		{"true", "false", "leader -1, ISR [1]"},
		{"true", "true", "refused"},
	} {
		w, ctl := office(t)
		ctl.cfg.Settings = map[string]string{"unclean.leader.election.enable": c.unclean, configs.WeaknessesRepaired: c.repaired}
		cluster(ctl, 3, 1)
		partition(ctl, image.Partition{Replicas: ints(3, 2, 1), Adding: ints(3, 2), Removing: ints(1), ISR: ints(3), Leader: 3})
		got := "refused"
		if w.reassign(ctl, 0, 0) == nil {
			p := ctl.workingImage.Partition("t", 0)
			got = fmt.Sprintf("leader %d, ISR %v", p.Leader, p.ISR)
		}
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestAFormerReplicaInTheELRIsAddedOnlyIfItWouldNotLeadAtOnce(t *testing.T) {
	for down, want := range map[int32]*kerr.Error{1: nil, 2: kerr.UnknownServerError} {
		w, ctl := office(t, func(c *Config) { c.ELR = true })
		cluster(ctl, 3, down, 3)
		partition(ctl, image.Partition{Replicas: ints(3), ELR: ints(1, 3), Leader: image.NoLeader})
		if got := w.reassign(ctl, 0, 0, 1); got != want || ctl.workingImage.Partition("t", 0).Leader != image.NoLeader {
			t.Errorf("n%d is down: %v, want %v; %+v", down, got, want, ctl.workingImage.Partition("t", 0))
		}
	}
}

func TestAStoppedBrokerLeavesTheISRAgainWhenItsSessionExpires(t *testing.T) {
	w, ctl := office(t, func(c *Config) { c.ELR = true })
	cluster(ctl, 3, 2)
	ctl.sess.open(2)
	ctl.sess.of(2).lastContact = w.Now()
	partition(ctl, image.Partition{Replicas: ints(2), ISR: ints(2), Leader: image.NoLeader}) // as after an unclean cancellation
	w.Run(11 * clock.Second)
	if p := ctl.workingImage.Partition("t", 0); len(p.ISR) > 0 || fmt.Sprint(p.ELR) != "[2]" {
		t.Errorf("%+v", p)
	}
}

func TestReassignmentsStartChangeAndAreCancelled(t *testing.T) {
	w, ctl := office(t)
	cluster(ctl, 5)
	partition(ctl, image.Partition{Replicas: ints(1, 2, 3), ISR: ints(1, 2, 3), Leader: 1})
	reassign := func(version int16, partition int32, replicas ...int32) *kerr.Error {
		return w.reassign(ctl, version, partition, replicas...)
	}
	for _, c := range []struct {
		replicas []int32
		version  int16
		want     *kerr.Error
		after    image.Partition
	}{
		{nil, 0, kerr.NoReassignmentInProgress, image.Partition{Replicas: ints(1, 2, 3)}},
		{ints(1, 2, 9), 0, kerr.InvalidReplicaAssignment, image.Partition{Replicas: ints(1, 2, 3)}},
		{ints(1, 2, 2), 0, kerr.InvalidReplicaAssignment, image.Partition{Replicas: ints(1, 2, 3)}},
		{[]int32{}, 0, kerr.InvalidReplicaAssignment, image.Partition{Replicas: ints(1, 2, 3)}},
		{ints(1, 2), 1, kerr.InvalidReplicationFactor, image.Partition{Replicas: ints(1, 2, 3)}},
		{ints(1, 2, 3), 0, nil, image.Partition{Replicas: ints(1, 2, 3)}},
		{ints(3, 1, 2), 0, nil, image.Partition{Replicas: ints(3, 1, 2)}}, // a different preferred leader
		{ints(4, 5, 1), 1, nil, image.Partition{Replicas: ints(4, 5, 1, 2, 3), Adding: ints(4, 5), Removing: ints(2, 3)}},
		{ints(4, 2, 1), 0, nil, image.Partition{Replicas: ints(4, 2, 1, 3), Adding: ints(4), Removing: ints(3)}},
		{nil, 0, nil, image.Partition{Replicas: ints(2, 1, 3)}},
	} {
		if got := reassign(c.version, 0, c.replicas...); got != c.want {
			t.Errorf("to %v: %v, want %v", c.replicas, got, c.want)
		}
		p := ctl.workingImage.Partition("t", 0)
		got := image.Partition{Replicas: p.Replicas, Adding: nilIfEmpty(p.Adding), Removing: nilIfEmpty(p.Removing)}
		if diff := cmp.Diff(c.after, got); diff != "" {
			t.Fatalf("to %v (-want +got)\n%s", c.replicas, diff)
		}
		list := w.ask(ctl, kmsg.NewPtrListPartitionReassignmentsRequest()).(*kmsg.ListPartitionReassignmentsResponse)
		if (len(list.Topics) > 0) != p.Reassigning() {
			t.Errorf("listed: %+v", list.Topics)
		} else if p.Reassigning() {
			if l := list.Topics[0].Partitions[0]; fmt.Sprint(l.Replicas, l.AddingReplicas, l.RemovingReplicas) != fmt.Sprint(p.Replicas, p.Adding, p.Removing) {
				t.Errorf("listed: %+v", l)
			}
		}
	}
	if got := reassign(0, 7, 1); got != kerr.UnknownTopicOrPartition {
		t.Errorf("an unknown partition: %v", got)
	}
}

// lastKnownLeaderIsNew returns a partition without a leader. Replica 2 is eligible, but may still crash. Then only
// replica 1 can lead, which a reassignment is adding.
func lastKnownLeaderIsNew(t *testing.T) (*testWorld, *controller) {
	w, ctl := office(t)
	cluster(ctl, 3, 1, 2)
	partition(ctl, image.Partition{Replicas: ints(2, 3, 1), Adding: ints(3, 1), ELR: ints(2), LastKnownELR: ints(1), Leader: image.NoLeader})
	return w, ctl
}

func TestACancellationMustNotRemoveTheLastKnownLeader(t *testing.T) {
	w, ctl := lastKnownLeaderIsNew(t)
	if got := w.reassign(ctl, 0, 0); got != kerr.InvalidReplicaAssignment {
		t.Errorf("%v, want INVALID_REPLICA_ASSIGNMENT", got)
	}
}

func TestANewTargetKeepsTheLastKnownLeader(t *testing.T) {
	w, ctl := lastKnownLeaderIsNew(t)
	if err := w.reassign(ctl, 0, 0, 2); err != nil {
		t.Fatal(err)
	}
	if got := ctl.workingImage.Partition("t", 0).Replicas; !slices.Contains(got, 1) {
		t.Errorf("the replicas are %v", got)
	}
}
