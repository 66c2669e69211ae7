package scripted

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// administer executes an action on topics, configs or permissions with an admin client, which the first one starts.
func (s *Clients) administer(a *plan.Action) (err error) {
	if s.admin == nil {
		if s.admin, err = s.Admin(plan.AdminName, s.AsSuperUser); err != nil {
			return err
		}
	}
	if len(a.Args) == 0 { // acl, user or quota
		change, err := a.AccessChange()
		if err == nil {
			s.follow(a, s.admin.ChangeAccess(change, nil))
		}
		return err
	}
	c, topic := s.admin, a.Args[0]
	switch a.Verb {
	case "create":
		t, err := a.Topic()
		if err != nil {
			return err
		}
		asked := c.createTopic(t, s.w.Plan.CreatedTopic(t))
		s.follow(a, asked)
		s.holdLookups(t.Name, asked)
	case "extend":
		n, err := strconv.ParseInt(a.Value(plan.PartitionsKey, ""), 10, 32)
		if err != nil {
			return err
		}
		s.follow(a, c.CreatePartitions(topic, int32(n)))
	case "delete":
		s.follow(a, c.DeleteTopic(topic))
	case "elect":
		s.follow(a, c.elect(a.Args[0] == "unclean", a.Args[1]))
	case "reassign":
		replicas, err := a.Replicas()
		if err != nil {
			return err
		}
		s.follow(a, c.reassign(a.Args[0], replicas))
	case "config":
		if topic == "group" {
			s.follow(a, c.SetGroupConfigs(a.Args[1], a.With...))
			break
		}
		for _, set := range a.With {
			if topic == "topic" {
				s.follow(a, c.SetTopicConfig(a.Args[1], set.Key, set.Value))
				continue
			}
			broker := int32(0)
			if len(a.Args) == 2 {
				broker = int32(s.w.NodeID(a.Args[1]))
			}
			s.follow(a, c.SetBrokerConfig(broker, set.Key, set.Value))
		}
	}
	return nil
}

// holdLookups keeps the metadata requests for a topic in flight until its creation has ended. Otherwise a client of
// the next action could create the topic first, with the broker's defaults.
func (s *Clients) holdLookups(topic string, creation *Asked) {
	if creation.Done() {
		return
	}
	release := s.w.HoldRequests(func(from engine.NodeID, frame []byte) bool {
		return from >= world.FirstSpareID && from != s.admin.node.ID && len(frame) >= 2 &&
			kmsg.Key(binary.BigEndian.Uint16(frame)) == kmsg.Metadata && bytes.Contains(frame, []byte(topic))
	})
	report := creation.then
	creation.then = func() { release(); report() }
}

// elect elects the preferred leader of a partition, or any replica (kafka-leader-election.sh).
func (a *Admin) elect(unclean bool, partition string) *Asked {
	topic, p := plan.SplitPartition(partition)
	return a.change("elect "+strings.TrimSpace(partition), kerr.ElectionNotNeeded, func(c *client.Admin, done func(client.AdminReply)) {
		if unclean {
			c.ElectUnclean(topic, p, done)
			return
		}
		c.ElectPreferred(topic, p, done)
	})
}

// Reassign moves a partition to some brokers, or cancels its reassignment if there are none. Kafka may then lose records within the
// fault budget.
func Reassign(a *Admin, topic string, partition int32, brokers []string) *Asked {
	var replicas []int32
	for _, name := range brokers {
		replicas = append(replicas, int32(a.s.w.NodeID(name)))
	}
	a.s.w.OutsideBudget = true
	return a.reassign(plan.PartitionName(topic, partition), replicas)
}

// reassign moves a partition, or cancels its reassignment if replicas is nil. Like kafka-reassign-partitions.sh it is
// a new client each time, which the operator points at a broker that is up. A long-lived client could wait for a dead
// broker instead, and the move would begin at a random time.
func (a *Admin) reassign(partition string, replicas []int32) *Asked {
	w, cfg := a.s.w, a.cfg
	if up := w.Plan.NodesWhere(func(id int32) bool { return w.Serves(w.NewestImage(), id) }); up != nil {
		at := slices.IndexFunc(cfg.BootstrapServers, func(addr string) bool { return strings.HasPrefix(addr, plan.NodeName(up[0])+":") })
		cfg.BootstrapServers = cfg.BootstrapServers[max(at, 0):][:1]
	}
	topic, p := plan.SplitPartition(partition)
	a.s.expectReplicas(topic, p, int32(len(replicas)))
	return a.change("reassign "+partition, kerr.NoReassignmentInProgress, func(_ *client.Admin, done func(client.AdminReply)) {
		tool, err := client.NewAdmin(w.Host(a.node.ID), cfg)
		if err != nil {
			done(client.AdminReply{Outcome: history.Fail, Err: err})
			return
		}
		tool.Reassign(topic, p, replicas, func(r client.AdminReply) { tool.Close(); done(r) })
	})
}
