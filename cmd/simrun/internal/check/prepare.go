package check

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/clients"
	"trial/internal/phrase"
)

// prepare finds out what the cluster offers and permits, and then creates the topics.
func (s *session) prepare(ctx context.Context) error {
	if err := s.connect(ctx); err != nil {
		return err
	}
	s.Say(fmt.Sprintf("Cluster %s has %s. The topics, groups and transactional ids of this check begin with %s",
		s.saved.Cluster, phrase.Count(s.saved.Brokers, "broker"), s.saved.Prefix))
	if err := s.mayUseTopics(ctx); err != nil {
		return err
	}
	if err := s.chooseWorkloads(ctx); err != nil {
		return err
	}
	if err := s.createTopics(ctx); err != nil {
		return err
	}
	for _, l := range s.saved.LeftOut {
		s.Say("Left out: " + l.String())
	}
	return nil
}

// patience limits the waits at the start that end with an error or with fewer workloads.
func (s *session) patience(ctx context.Context, most time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, min(s.Wait, most))
}

func (s *session) connect(ctx context.Context) error {
	found, err := s.pool.Connect(ctx, s.Prefix+"admin", max(s.requestTimeout(), clients.AdminTimeout), s.Wait)
	if err != nil {
		return err
	}
	m := found.Metadata
	s.admin, s.versions = found.Caller, found.Versions
	for _, c := range s.caps {
		s.versions[kmsg.Key(c.Key)] = min(s.versions[kmsg.Key(c.Key)], c.Max)
	}
	if s.saved.Cluster, s.saved.Brokers = "without an id", len(m.Brokers); m.ClusterID != nil {
		s.saved.Cluster = *m.ClusterID
	}
	// Metadata 4 is the first version that can ask for a topic without creating it.
	if why := s.lacks(needs{kmsg.Produce: 3, kmsg.Fetch: 4, kmsg.ListOffsets: 1, kmsg.Metadata: 4, kmsg.CreateTopics: 0, kmsg.DeleteTopics: 0, kmsg.DescribeConfigs: 0}); why != "" {
		return errors.New(why + "; a check needs the requests of Kafka 0.11 or later")
	}
	s.saved.NoEpochs = s.lacks(needs{kmsg.Metadata: 7, kmsg.Fetch: 9}) != ""
	return nil
}

// needs are the lowest versions of requests.
type needs map[kmsg.Key]int16

// lacks says which of the versions some broker does not have; "" if all have them.
func (s *session) lacks(n needs) string {
	var list []string
	for _, key := range slices.Sorted(maps.Keys(n)) {
		if !s.versions.Has(key, n[key]) {
			list = append(list, fmt.Sprintf("%s v%d", key.Name(), n[key]))
		}
	}
	if list == nil {
		return ""
	}
	return "the brokers lack " + phrase.List(list, "and")
}

// chooseWorkloads leaves out what the cluster does not offer. A missing permission is an error, because the user can give it.
func (s *session) chooseWorkloads(ctx context.Context) error {
	ctx, cancel := s.patience(ctx, 15*time.Second)
	defer cancel()
	probes := []struct {
		workload, rules string
		needs           needs
		try             func() error
		hint            string
	}{
		{idempotence, "L2 for retries", needs{kmsg.InitProducerID: 0}, func() error { return s.initProducer(ctx, "") }, ""},
		// Before KIP-207 a new leader may respond with an old offset.
		{offsetQueries, "most of L8", needs{kmsg.ListOffsets: 5, kmsg.Metadata: 7}, func() error { return nil }, ""},
		{groups, "G2 to G10", needs{kmsg.JoinGroup: 1, kmsg.OffsetCommit: 2, kmsg.OffsetFetch: 2}, func() error { return s.tryGroups(ctx) }, "offsets.topic.replication.factor"},
		// KIP-360 and KIP-447. Without them a late request can count for the next transaction.
		{transactions, "T1 to T8, P4", needs{kmsg.InitProducerID: 3, kmsg.EndTxn: 0, kmsg.TxnOffsetCommit: 3, kmsg.OffsetFetch: 7},
			func() error { return s.initProducer(ctx, s.saved.Prefix+"x1") }, "transaction.state.log.replication.factor or transaction.state.log.min.isr"},
	}
	why, errs := make([]string, len(probes)), make([]error, len(probes))
	var all sync.WaitGroup
	for i, p := range probes {
		if why[i] = s.lacks(p.needs); slices.Contains(Workloads, p.workload) && !slices.Contains(s.Workloads, p.workload) {
			why[i] = "it is not in --workloads"
		} else if why[i] == "" {
			all.Go(func() { errs[i] = p.try() })
		}
	}
	all.Wait()
	s.saved.Workloads = []string{records}
	for i, p := range probes {
		switch err := errs[i]; {
		case denied(err):
			return s.needsACLs(p.workload, err)
		case errors.Is(err, kerr.CoordinatorNotAvailable):
			why[i] = fmt.Sprintf("the cluster has no coordinator (%v); %s may be above the number of brokers", err, p.hint)
		case err != nil:
			why[i] = "the first request failed: " + err.Error()
		}
		if why[i] == "" {
			s.saved.Workloads = append(s.saved.Workloads, p.workload)
		} else {
			s.saved.LeftOut = append(s.saved.LeftOut, LeftOut{p.workload, p.rules, why[i]})
		}
	}
	if s.saved.has(transactions) && !s.saved.has(groups) {
		s.saved.LeftOut = append(s.saved.LeftOut, LeftOut{"exactly-once processing", "T7, T8", "it needs groups"})
	}
	return nil
}

// tryGroups sends requests for a group that does not exist yet. They need the permissions of members and of the cleanup.
func (s *session) tryGroups(ctx context.Context) error {
	group := s.saved.Prefix + "g1"
	err := clients.Retry(ctx, func() error {
		req := kmsg.NewPtrHeartbeatRequest()
		req.Group, req.MemberID = group, "nobody"
		resp, err := toCoordinator[*kmsg.HeartbeatResponse](ctx, s.admin, ofGroup, group, req)
		if err != nil || slices.Contains([]int16{kerr.UnknownMemberID.Code, kerr.GroupIDNotFound.Code, kerr.IllegalGeneration.Code}, resp.ErrorCode) {
			return err
		}
		return clients.Refusal(resp.ErrorCode, nil)
	})
	if err != nil || !s.versions.Has(kmsg.DeleteGroups, 0) {
		return err
	}
	if err := s.deleteGroup(ctx, group); denied(err) {
		return err
	}
	return nil
}
