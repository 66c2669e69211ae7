package check

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/host/clients"
	"trial/internal/text/phrase"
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
	for _, c := range s.MaxVersions {
		s.versions[kmsg.Key(c.Key)] = min(s.versions[kmsg.Key(c.Key)], c.Max)
	}
	if s.saved.Cluster, s.saved.Brokers = "without an id", len(m.Brokers); m.ClusterID != nil {
		s.saved.Cluster = *m.ClusterID
	}
	lacks := s.versions.Lacks
	// Metadata 4 is the first version that can ask for a topic without creating it.
	if why := lacks(ask.ForRecords, ask.Versions{kmsg.Metadata: 4, kmsg.CreateTopics: 0, kmsg.DeleteTopics: 0, kmsg.DescribeConfigs: 0}); why != "" {
		return errors.New(why + "; a check needs the requests of Kafka 0.11 or later")
	}
	s.saved.NoEpochs = lacks(ask.Versions{kmsg.Metadata: 7, kmsg.Fetch: 9}) != ""
	return nil
}

// chooseWorkloads leaves out what the cluster does not offer. A missing permission is an error, because the user can give it.
func (s *session) chooseWorkloads(ctx context.Context) error {
	ctx, cancel := s.patience(ctx, 15*time.Second)
	defer cancel()
	lacks := s.versions.Lacks
	probes := []struct {
		workload, rules string
		lacking         string
		try             func() error
		hint            string
	}{
		{idempotence, "L2 for retries", lacks(ask.ForIdempotence), func() error { return s.initProducer(ctx, "") }, ""},
		// Before KIP-207 a new leader may respond with an old offset.
		{offsetQueries, "most of L8", lacks(ask.Versions{kmsg.ListOffsets: 5, kmsg.Metadata: 7}), func() error { return nil }, ""},
		{groups, "G2 to G10", lacks(ask.ForGroups, ask.Versions{kmsg.OffsetFetch: 2}), func() error { return s.tryGroups(ctx) }, "offsets.topic.replication.factor"},
		{transactions, "T1 to T8, P4", lacks(ask.ForTransactions, ask.ForExactlyOnce),
			func() error { return s.initProducer(ctx, s.saved.Prefix+"x1") }, "transaction.state.log.replication.factor or transaction.state.log.min.isr"},
	}
	why, errs := make([]string, len(probes)), make([]error, len(probes))
	var all sync.WaitGroup
	for i, p := range probes {
		if why[i] = p.lacking; slices.Contains(Workloads, p.workload) && !slices.Contains(s.Workloads, p.workload) {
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
		resp, err := ask.ToCoordinator[*kmsg.HeartbeatResponse](s.admin.Sender(ctx), ask.OfGroup, group, req)
		if err != nil || slices.Contains([]int16{kerr.UnknownMemberID.Code, kerr.GroupIDNotFound.Code, kerr.IllegalGeneration.Code}, resp.ErrorCode) {
			return err
		}
		return ask.Refusal(resp.ErrorCode, nil)
	})
	if err != nil || !s.versions.Has(kmsg.DeleteGroups, 0) {
		return err
	}
	if err := s.deleteGroup(ctx, group); denied(err) {
		return err
	}
	return nil
}
