package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/client"
	"trial/client/ask"
	"trial/clock"
	"trial/host/clients"
	"trial/internal/data/xslices"
)

// copies is the topic to which the plain group writes. The other topics have the names of their workloads.
const copies = "copies"

func (s *session) createTopics(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	if s.Replicas > s.saved.Brokers {
		return fmt.Errorf("--replicas is %d, but the cluster has only %d brokers", s.Replicas, s.saved.Brokers)
	}
	for _, t := range []struct{ name, workload, internal string }{{records, records, ""}, {copies, groups, checks.GroupTopic}, {transactions, transactions, checks.TxnTopic}} {
		if !s.saved.has(t.workload) {
			continue
		}
		made, err := s.createTopic(ctx, s.saved.Prefix+t.name)
		if denied(err) {
			return s.needsACLs("topic "+s.saved.Prefix+t.name, err)
		} else if err != nil {
			return fmt.Errorf("topic %s: %w", s.saved.Prefix+t.name, err)
		}
		made.Name = t.name
		s.saved.Topics = append(s.saved.Topics, made)
		if t.internal == "" {
			continue
		}
		brief, cancel := context.WithTimeout(ctx, 2*time.Second) // many clusters hide them
		if internal, _, err := s.describe(brief, t.internal); err == nil {
			s.saved.Internal = append(s.saved.Internal, internal)
		}
		cancel()
	}
	noIDs := slices.ContainsFunc(s.saved.Topics, func(t Topic) bool { return t.ID == topicID{} })
	for i, t := range s.saved.Topics {
		if noIDs {
			s.saved.Topics[i].ID = client.IDFromName(s.saved.Prefix + t.Name)
		}
	}
	return s.pool.Do(func(clock.Instant) { s.pool.Run.IDsFromNames = noIDs })
}

// createTopic creates a topic that keeps all records of the check, and reads its configs back.
func (s *session) createTopic(ctx context.Context, name string) (Topic, error) {
	keep := s.For + 10*s.Wait
	configs := map[string]string{"cleanup.policy": "delete", "retention.bytes": "-1", "retention.ms": fmt.Sprint((keep + 24*time.Hour).Milliseconds())}
	maps.Copy(configs, s.TopicConfigs)
	err := s.create(ctx, name, configs)
	if errors.Is(err, kerr.PolicyViolation) || errors.Is(err, kerr.InvalidConfig) { // the defaults may be good enough
		err = s.create(ctx, name, s.TopicConfigs)
	}
	if err != nil {
		return Topic{}, fmt.Errorf("it cannot be created: %w; see --replicas, --partitions and --topic-config", err)
	}
	t, configs, err := s.describe(ctx, name)
	if err != nil {
		return t, fmt.Errorf("its configs cannot be read: %w", err)
	}
	needed := map[string]int64{"retention.ms": keep.Milliseconds(), "retention.bytes": 1000 * (s.records() + int64(keep.Seconds())*100)}
	for _, config := range []string{"retention.ms", "retention.bytes"} {
		if n, err := strconv.ParseInt(configs[config], 10, 64); err == nil && n >= 0 && n < needed[config] {
			return t, fmt.Errorf("it has %s=%d, so records could be deleted during the check; it needs --topic-config %[1]s=%[3]d or more", config, n, needed[config])
		}
	}
	if strings.Contains(configs["cleanup.policy"], "compact") {
		return t, errors.New("it is compacted; the check needs --topic-config cleanup.policy=delete")
	}
	return t, s.tryRead(ctx, name)
}

func (s *session) create(ctx context.Context, name string, configs map[string]string) error {
	mayExist, err := s.admin.CreateTopic(ctx, name, cmp.Or(s.Partitions, min(max(s.saved.Brokers, 3), 12)), cmp.Or(s.Replicas, min(s.saved.Brokers, 3)), configs)
	if errors.Is(err, kerr.TopicAlreadyExists) && slices.Contains(s.ownTopics, name) { // see mayUseTopics
		return nil
	}
	if mayExist && !slices.Contains(s.ownTopics, name) {
		s.ownTopics = append(s.ownTopics, name)
	}
	return err
}

// describe reads what a topic really has. A broker may change or ignore what was requested.
func (s *session) describe(ctx context.Context, name string) (t Topic, configs map[string]string, err error) {
	err = clients.Retry(ctx, func() error {
		found, err := ask.Topic(s.admin.Sender(ctx), name)
		if err != nil {
			return err
		}
		t = Topic{Name: name, ID: found.TopicID, Partitions: int32(len(found.Partitions)), Replicas: int32(len(found.Partitions[0].Replicas))}
		configs, err = ask.TopicConfigs(s.admin.Sender(ctx), name)
		return err
	})
	minISR, _ := strconv.ParseInt(configs["min.insync.replicas"], 10, 32) // 0: the broker has no such config
	t.MinISR, t.Unclean = int32(minISR), strings.EqualFold(configs["unclean.leader.election.enable"], "true")
	t.AppendTime = configs["message.timestamp.type"] != "CreateTime"
	return t, configs, err
}

// tryRead returns an error if the user may not read a topic. A consumer would retry in silence.
func (s *session) tryRead(ctx context.Context, name string) error {
	req := kmsg.NewPtrFetchRequest()
	req.Topics = []kmsg.FetchRequestTopic{{Topic: name, Partitions: []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}}}
	resp, err := clients.Call[*kmsg.FetchResponse](ctx, s.admin, clients.AnyBroker, req)
	if err == nil && len(resp.Topics) == 1 && len(resp.Topics[0].Partitions) == 1 {
		if err := ask.Refusal(resp.Topics[0].Partitions[0].ErrorCode, nil); denied(err) {
			return err
		}
	}
	return nil
}

// cleanUp removes the groups and topics of the check, and returns a sentence for each one that may still exist.
func (s *session) cleanUp() []string {
	ctx, cancel := s.patience(s.ending, 30*time.Second)
	defer cancel()
	left := make([]string, len(s.ownTopics)+len(s.ownGroups))
	var all sync.WaitGroup
	for i, name := range slices.Concat(s.ownTopics, s.ownGroups) {
		kind, remove := "topic", s.admin.DeleteTopic
		if i >= len(s.ownTopics) {
			kind, remove = "group", s.deleteGroup
		}
		all.Go(func() {
			if err := remove(ctx, name); err != nil {
				left[i] = fmt.Sprintf("%s %s: %v", kind, name, err)
			}
		})
	}
	all.Wait()
	return xslices.Filter(left, func(s string) bool { return s != "" })
}
