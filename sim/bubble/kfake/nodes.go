package kfake

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

// layout is what the methods have changed in a cluster, and may have to restore.
type layout struct {
	mu      sync.Mutex      // never held during a request, which would stop the clock of a bubble
	removed map[int32]voter // by the id of Trial's broker
	factors map[partitionID]factor
}

// voter is the request that adds a removed broker to the metadata quorum again; nil if it was an observer.
type voter = *kmsg.AddRaftVoterRequest

func (l *layout) change(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
}

func (l *layout) isRemoved(id int32) (removed bool) {
	l.change(func() { _, removed = l.removed[id] })
	return removed
}

// known checks the id of a broker in the argument of a method.
func (c *Cluster) known(nodeID int32) error {
	if nodeID < 0 || int(nodeID) >= len(c.listeners) {
		return fmt.Errorf("kfake: node %d not found; there are 0 to %d", nodeID, len(c.listeners)-1)
	}
	if c.layout.isRemoved(nodeID + 1) {
		return fmt.Errorf("kfake: node %d not found; it was removed", nodeID)
	}
	return nil
}

// RemoveNode removes a broker as an administrator does: its replicas move to the other brokers, it leaves the metadata
// quorum, and it shuts down gracefully. The last broker cannot be removed.
func (c *Cluster) RemoveNode(nodeID int32) error {
	if err := c.known(nodeID); err != nil {
		return err
	}
	ctx, cancel := c.limit()
	defer cancel()
	id := nodeID + 1
	serving, err := c.serving(ctx)
	if err != nil {
		return err
	}
	others := without(serving, id)
	if len(others) == 0 {
		return errors.New("kfake: cannot remove all brokers")
	}
	if err := c.spread(ctx, others, id); err != nil {
		return fmt.Errorf("kfake: moving the replicas of node %d: %w", nodeID, err)
	}
	again, err := c.leaveQuorum(ctx, id)
	if err != nil {
		return fmt.Errorf("kfake: removing node %d from the metadata quorum: %w", nodeID, err)
	}
	if err := c.brokers.stop(ctx, id); err != nil {
		return err
	}
	c.layout.change(func() { c.layout.removed[id] = again })
	return c.listed(ctx, id, false)
}

// AddNode restarts a broker that RemoveNode removed, on its old port. It becomes a replica of the partitions that have
// been short of one since then. New brokers can't be added.
func (c *Cluster) AddNode(nodeID int32, port int) (int32, int, error) {
	ctx, cancel := c.limit()
	defer cancel()
	id := nodeID + 1
	serving, err := c.serving(ctx)
	switch {
	case err != nil:
		return nodeID, port, err
	case nodeID < 0 || int(nodeID) >= len(c.listeners):
		return nodeID, port, errors.New("kfake: AddNode only starts brokers that RemoveNode has stopped: start the cluster with all brokers, and remove some")
	case slices.Contains(serving, id):
		return nodeID, port, fmt.Errorf("kfake: node %d already exists", nodeID)
	}
	if err := c.startAgain(ctx, id); err != nil {
		return nodeID, port, err
	}
	var again voter
	c.layout.change(func() {
		again = c.layout.removed[id]
		delete(c.layout.removed, id)
	})
	if again != nil {
		if err := c.changeVoters(ctx, again, xkerr.DuplicateVoter); err != nil {
			return nodeID, port, fmt.Errorf("kfake: adding node %d to the metadata quorum: %w", nodeID, err)
		}
	}
	_, p, _ := net.SplitHostPort(c.listeners[nodeID].Addr().String())
	port, _ = strconv.Atoi(p)
	return nodeID, port, c.spread(ctx, append(serving, id), -1)
}

// startAgain starts a broker that is down or stopping, and waits until it serves.
func (c *Cluster) startAgain(ctx context.Context, id int32) error {
	if err := c.retry(ctx, func() error { return c.brokers.start(id) }); err != nil {
		return err
	}
	return c.listed(ctx, id, true)
}

// serving returns the brokers in the metadata.
func (c *Cluster) serving(ctx context.Context) ([]int32, error) {
	m, err := c.admin.BrokerMetadata(ctx)
	return slices.DeleteFunc(m.Brokers.NodeIDs(), c.layout.isRemoved), err
}

// listed waits until the metadata of all brokers contains a broker, or does not contain it.
func (c *Cluster) listed(ctx context.Context, id int32, want bool) error {
	return c.everywhere(ctx, func(m *kmsg.MetadataResponse) bool {
		return slices.ContainsFunc(m.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == id }) == want
	})
}

func without(ids []int32, id int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(other int32) bool { return other == id })
}
