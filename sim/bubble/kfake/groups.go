package kfake

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

// GroupInfo describes a consumer group or a share group.
type GroupInfo struct {
	Group   string
	State   string        // Empty, Stable and so on
	Epoch   int32         // group epoch; 0 for a classic group, because Kafka doesn't report its generation
	Members []GroupMember // sorted by id
	Commits map[string]map[int32]GroupCommit
}

// GroupCommit is a committed offset.
type GroupCommit struct {
	Offset      int64
	LeaderEpoch int32
	Metadata    string
	At          time.Time // always zero, because Kafka doesn't report the commit time
}

// GroupMember is a member of a group.
type GroupMember struct {
	MemberID         string
	InstanceID       *string
	ClientID         string
	ClientHost       string
	SubscribedTopics []string
	Assignment       map[string][]int32
}

// NumAssigned returns the number of partitions that the member has.
func (m *GroupMember) NumAssigned() (n int) {
	for _, partitions := range m.Assignment {
		n += len(partitions)
	}
	return n
}

// NumAssigned returns the number of partitions that all members have.
func (g *GroupInfo) NumAssigned() (n int) {
	for i := range g.Members {
		n += g.Members[i].NumAssigned()
	}
	return n
}

// GroupInfo returns the description of a group, or nil if it does not exist.
func (c *Cluster) GroupInfo(group string) *GroupInfo {
	ctx, cancel := c.limit()
	defer cancel()
	g, err := c.groupInfo(ctx, group)
	must("GroupInfo", err)
	return g
}

func (c *Cluster) groupInfo(ctx context.Context, group string) (*GroupInfo, error) {
	g := &GroupInfo{Group: group, Commits: map[string]map[int32]GroupCommit{}}
	modern, err := c.admin.DescribeConsumerGroups(ctx, group)
	if err != nil {
		return nil, err
	}
	if m := modern[group]; m.Err == nil {
		g.modern(m)
	} else if !errors.Is(m.Err, kerr.GroupIDNotFound) {
		return nil, m.Err
	} else {
		classic, err := c.admin.DescribeGroups(ctx, group)
		m := classic[group]
		if errors.Is(m.Err, kerr.GroupIDNotFound) || m.State == "Dead" {
			return c.shareGroupInfo(ctx, group)
		}
		if err := errors.Join(err, m.Err); err != nil {
			return nil, err
		}
		g.classic(m)
	}
	slices.SortFunc(g.Members, func(a, b GroupMember) int { return strings.Compare(a.MemberID, b.MemberID) })
	offsets, err := c.admin.FetchOffsets(ctx, group)
	for topic, partitions := range offsets {
		g.Commits[topic] = map[int32]GroupCommit{}
		for p, o := range partitions {
			g.Commits[topic][p] = GroupCommit{Offset: o.At, LeaderEpoch: o.LeaderEpoch, Metadata: o.Metadata}
		}
	}
	return g, err
}

func (g *GroupInfo) modern(d kadm.DescribedConsumerGroup) {
	g.State, g.Epoch = d.State, d.Epoch
	for _, m := range d.Members {
		g.Members = append(g.Members, GroupMember{m.MemberID, m.InstanceID, m.ClientID, m.ClientHost, m.SubscribedTopics, assignment(m.Assignment)})
	}
}

func (g *GroupInfo) classic(d kadm.DescribedGroup) {
	g.State = d.State
	for _, m := range d.Members {
		x := GroupMember{MemberID: m.MemberID, InstanceID: m.InstanceID, ClientID: m.ClientID, ClientHost: m.ClientHost, Assignment: map[string][]int32{}}
		if j, ok := m.Join.AsConsumer(); ok {
			x.SubscribedTopics = j.Topics
		}
		if a, ok := m.Assigned.AsConsumer(); ok {
			for _, t := range a.Topics {
				x.Assignment[t.Topic] = t.Partitions
			}
		}
		g.Members = append(g.Members, x)
	}
}

// WaitGroupStable waits until a group is stable with this number of members, or with any number if it is negative.
func (c *Cluster) WaitGroupStable(ctx context.Context, group string, members int) (*GroupInfo, error) {
	return c.WaitGroupInfo(ctx, group, func(g *GroupInfo) bool {
		return g != nil && g.State == "Stable" && (members < 0 || len(g.Members) == members)
	})
}

// WaitGroupInfo waits until fn returns true for a group. fn gets nil while the group does not exist.
func (c *Cluster) WaitGroupInfo(ctx context.Context, group string, fn func(*GroupInfo) bool) (*GroupInfo, error) {
	for {
		g, err := c.groupInfo(ctx, group)
		if err == nil && fn(g) {
			return g, nil
		}
		select {
		case <-ctx.Done():
			return g, ctx.Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// SetGroupConfigs sets configs of a group, which may not exist yet.
func (c *Cluster) SetGroupConfigs(group string, configs map[string]string) {
	ctx, cancel := c.limit()
	defer cancel()
	must("SetGroupConfigs", c.alterGroup(ctx, group, forKafka(configs)))
}

func (c *Cluster) alterGroup(ctx context.Context, group string, configs map[string]string) error {
	r := kmsg.NewIncrementalAlterConfigsRequestResource()
	r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeGroupConfig, group
	for name, value := range configs {
		v := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
		v.Name, v.Value = name, &value
		r.Configs = append(r.Configs, v)
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = append(req.Resources, r)
	resp, err := req.RequestWith(ctx, c.client)
	if err != nil {
		return err
	}
	return xkerr.ErrorForCode(resp.Resources[0].ErrorCode)
}
