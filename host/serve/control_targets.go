package serve

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/faults"
)

// leaderTries is the number of attempts to find a broker with a role.
const leaderTries = 100

// visit runs f with a broker in its event loop, also while it is paused.
func (c *Cluster) visit(id int32, f func(*kafka.Broker)) error {
	n, err := c.node(id)
	if err != nil {
		return err
	}
	return n.Visit(func() { f(c.programs[c.indexOf(id)].Load()) })
}

// newestImage returns the newest metadata of the brokers that have not ended.
func (c *Cluster) newestImage() *image.Image {
	newest := image.Empty()
	for _, id := range c.IDs() {
		_ = c.visit(id, func(b *kafka.Broker) { // it may be down
			if b.Image().Offset() > newest.Offset() {
				newest = b.Image()
			}
		})
	}
	return newest
}

// clusterIDs returns the ids of all brokers, including those of other processes.
func (c *Cluster) clusterIDs() []int32 {
	ids := append(c.IDs(), peerIDs(c.cfg.Peers)...)
	if c.cfg.Own != nil {
		for _, b := range c.newestImage().Brokers() {
			ids = append(ids, b.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// separate reports whether the other nodes of the cluster, if there are any, run in other processes.
func (c *Cluster) separate() bool { return len(c.cfg.Peers) > 0 || c.cfg.Own != nil }

// otherProcess is the error for a broker of the cluster that this process does not run.
type otherProcess int32

func (id otherProcess) Error() string {
	return fmt.Sprintf("broker %d runs in another process; send this to the address of its --metrics", int32(id))
}

// local returns an error unless this process runs a broker.
func (c *Cluster) local(id int32) error {
	_, err := c.node(id)
	if err != nil && slices.Contains(c.clusterIDs(), id) {
		return otherProcess(id)
	}
	return err
}

// checkTarget returns an error if a target cannot be a broker of the cluster. It does not wait for an election.
func (c *Cluster) checkTarget(t faults.Target) error {
	switch t.Node {
	case faults.Rest, faults.Controller:
		return nil
	case faults.Leader, faults.Follower:
		_, err := c.partition(t)
		return err
	}
	id, err := c.brokerID(t)
	if err == nil && !slices.Contains(c.clusterIDs(), id) {
		err = fmt.Errorf("no broker %d; there are %v", id, c.clusterIDs())
	}
	return err
}

func (c *Cluster) brokerID(t faults.Target) (int32, error) {
	n, err := strconv.ParseInt(strings.TrimPrefix(t.Node, "n"), 10, 32)
	if err != nil {
		return 0, fmt.Errorf("%s is no broker; write its id, as in n%d, leader of orders-0, follower of orders-0 or controller", t, c.IDs()[0])
	}
	return int32(n), nil
}

// partition returns the partition of a role.
func (c *Cluster) partition(t faults.Target) (*image.Partition, error) {
	at := strings.LastIndexByte(t.Of, '-')
	n, bad := strconv.ParseInt(t.Of[at+1:], 10, 32)
	if at <= 0 || bad != nil {
		return nil, fmt.Errorf("%q is no partition; write topic-number, as in orders-0", t.Of)
	}
	im := c.newestImage()
	topic := im.Topic(t.Of[:at])
	switch p := topic.Partition(int32(n)); {
	case im.Offset() == 0:
		return nil, fmt.Errorf("no broker is running, so %s is unknown; write the id of the broker", t)
	case topic == nil:
		return nil, fmt.Errorf("no partition %s%s", t.Of, didYouMean(t.Of[:at], c.topics()))
	case p == nil:
		return nil, fmt.Errorf("no partition %s; the last one is %s-%d", t.Of, topic.Name, len(topic.Partitions)-1)
	case t.Node == faults.Follower && len(p.Replicas) < 2:
		return nil, fmt.Errorf("%s has only one replica, so it has no follower", t.Of)
	default:
		return p, nil
	}
}

// targets returns the ids of the brokers that a fault names, including those of other processes. The target "rest"
// stands for all brokers except others.
func (c *Cluster) targets(list []faults.Target, others []int32) (ids []int32, err error) {
	for _, t := range list {
		var id int32
		switch t.Node {
		case faults.Rest:
			ids = append(ids, slices.DeleteFunc(c.clusterIDs(), func(id int32) bool { return slices.Contains(others, id) })...)
			continue
		case faults.Controller, faults.Leader, faults.Follower:
			id, err = c.awaitRole(t)
		default:
			id, err = c.brokerID(t)
		}
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// awaitRole returns the broker with a role. During an election there is none, so it waits for some time.
func (c *Cluster) awaitRole(t faults.Target) (int32, error) {
	for range leaderTries {
		if id, err := c.role(t); err != nil || id >= 0 {
			return id, err
		}
		if !slices.ContainsFunc(c.IDs(), c.Running) {
			break
		}
		time.Sleep(startPause)
	}
	return -1, fmt.Errorf("there is no %s at the moment", t)
}

// role returns the broker that has a role now, -1 if there is none.
func (c *Cluster) role(t faults.Target) (int32, error) {
	if t.Node == faults.Controller {
		controller, newest := int32(-1), int32(-1)
		for _, id := range c.IDs() {
			_ = c.visit(id, func(b *kafka.Broker) { // it may be down
				if leader, epoch := kafka.Inspect(b).Controller(); leader >= 0 && epoch > newest {
					controller, newest = leader, epoch
				}
			})
		}
		return controller, nil
	}
	p, err := c.partition(t)
	if err != nil {
		return -1, err
	}
	if t.Node == faults.Leader {
		return p.Leader, nil
	}
	if i := slices.IndexFunc(p.Replicas, func(r int32) bool { return r != p.Leader && slices.Contains(p.ISR, r) }); i >= 0 {
		return p.Replicas[i], nil
	}
	return -1, nil
}
