package kfake

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

// shortestLock is the shortest lock duration that Kafka allows, in milliseconds.
const shortestLock = 1000

// forKafka returns configs of the original in a form that Kafka accepts. Its locks expire by a timer, so it has no sweep
// interval. A lock duration that is too short becomes the shortest one.
func forKafka(configs map[string]string) map[string]string {
	configs = maps.Clone(configs)
	delete(configs, "share.record.lock.sweep.interval.ms")
	for _, name := range []string{"group.share.record.lock.duration.ms", "share.record.lock.duration.ms"} {
		if ms, err := strconv.Atoi(configs[name]); err == nil && ms > 0 && ms < shortestLock {
			configs[name] = strconv.Itoa(shortestLock)
		}
	}
	return configs
}

// findShareCoordinator looks for the coordinator of some share partition. The first attempt creates the topic of all of them.
func (c *Cluster) findShareCoordinator(ctx context.Context) error {
	const ofShares = 2
	resp, err := (&kmsg.FindCoordinatorRequest{CoordinatorType: ofShares, CoordinatorKeys: []string{"kfake:AAAAAAAAAAAAAAAAAAAAAg:0"}}).RequestWith(ctx, c.client)
	if err != nil {
		return err
	}
	return xkerr.ErrorForCode(resp.Coordinators[0].ErrorCode)
}

// shareGroupInfo returns nil if there is no share group with this name.
func (c *Cluster) shareGroupInfo(ctx context.Context, group string) (*GroupInfo, error) {
	all, err := c.admin.DescribeShareGroups(ctx, group)
	d := all[group]
	if errors.Is(d.Err, kerr.GroupIDNotFound) {
		return nil, nil
	}
	if err := errors.Join(err, d.Err); err != nil {
		return nil, err
	}
	g := &GroupInfo{Group: group, State: d.GroupState, Epoch: d.GroupEpoch}
	for _, m := range d.Members {
		g.Members = append(g.Members, GroupMember{m.MemberID, nil, m.ClientID, m.ClientHost, m.SubscribedTopicNames, assignment(m.Assignment)})
	}
	return g, nil
}

func assignment(set kadm.TopicsSet) map[string][]int32 {
	a := map[string][]int32{}
	set.EachPartitions(func(topic string, partitions []int32) { a[topic] = partitions })
	return a
}

// shareSession has the partitions that the client of a connection has in its share session. A request names only the changes.
type shareSession struct {
	mu         sync.Mutex
	partitions []entity
	withheld   []entity // the broker's session lacks them, because they had an error
}

// fault applies faults to a ShareFetch request; f may be nil. A partition with an error leaves the broker's session for one
// request, so that it acquires no records. Its acknowledgements still count. fault reports whether it has changed the request.
func (s *shareSession) fault(req *kmsg.ShareFetchRequest, f *faulted) (changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.follow(req)
	back := s.withheld
	s.withheld = nil
	for _, e := range s.partitions {
		var err *kerr.Error
		if f != nil {
			err = f.check(e)
		}
		if err != nil {
			s.withheld, changed = append(s.withheld, e), true
			withhold(req, f.resp.(*kmsg.ShareFetchResponse), e, err)
		} else if slices.Contains(back, e) && !names(req, e) {
			changed = true
			req.Topics = append(req.Topics, kmsg.ShareFetchRequestTopic{TopicID: e.id, Partitions: []kmsg.ShareFetchRequestTopicPartition{{Partition: e.partition}}})
		}
	}
	return changed
}

func (s *shareSession) follow(req *kmsg.ShareFetchRequest) {
	if req.ShareSessionEpoch == 0 {
		s.partitions, s.withheld = nil, nil
	}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			if e := (entity{id: t.TopicID, partition: p.Partition, group: groupOf(req)}); !slices.Contains(s.partitions, e) {
				s.partitions = append(s.partitions, e)
			}
		}
	}
	for _, t := range req.ForgottenTopicsData {
		s.partitions = slices.DeleteFunc(s.partitions, func(e entity) bool { return e.id == t.TopicID && slices.Contains(t.Partitions, e.partition) })
	}
}

func groupOf(req *kmsg.ShareFetchRequest) string {
	if req.GroupID == nil {
		return ""
	}
	return *req.GroupID
}

func names(req *kmsg.ShareFetchRequest, e entity) bool {
	return slices.ContainsFunc(req.Topics, func(t kmsg.ShareFetchRequestTopic) bool {
		return t.TopicID == e.id && slices.ContainsFunc(t.Partitions, func(p kmsg.ShareFetchRequestTopicPartition) bool { return p.Partition == e.partition })
	})
}

// withhold keeps the broker from fetching a partition, and from waiting for the others.
func withhold(req *kmsg.ShareFetchRequest, resp *kmsg.ShareFetchResponse, e entity, err *kerr.Error) {
	req.MaxWaitMillis = 0
	if req.ShareSessionEpoch == 0 { // it has no acknowledgements, and forgets nothing
		for i := range req.Topics {
			if t := &req.Topics[i]; t.TopicID == e.id {
				t.Partitions = slices.DeleteFunc(t.Partitions, func(p kmsg.ShareFetchRequestTopicPartition) bool { return p.Partition == e.partition })
			}
		}
	} else {
		req.ForgottenTopicsData = append(req.ForgottenTopicsData, kmsg.ShareFetchRequestForgottenTopicsData{TopicID: e.id, Partitions: []int32{e.partition}})
	}
	p := kmsg.NewShareFetchResponseTopicPartition()
	p.Partition, p.ErrorCode, p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch = e.partition, err.Code, -1, -1
	resp.Topics = append(resp.Topics, kmsg.ShareFetchResponseTopic{TopicID: e.id, Partitions: []kmsg.ShareFetchResponseTopicPartition{p}})
}
