package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/client/ask"
	"trial/client/workload"
	"trial/clock"
	"trial/host/clients"
	"trial/internal/data/xslices"
	"trial/sim/report/timeline"
)

// The workloads. The last two are parts of the first that old brokers lack.
const (
	records       = "records"
	groups        = "groups"
	transactions  = "transactions"
	idempotence   = "idempotence"
	offsetQueries = "offset queries"
)

// Workloads are those that the user can choose.
var Workloads = []string{records, groups, transactions}

const transactionTimeoutMs = 20_000

// The names of the clients that the judge must recognize.
const (
	consumerName = "consumer"
	probeName    = "probe"
	readerName   = "final read"
)

// running is a client that has not been stopped.
type running struct {
	*clients.Client
	info timeline.Client
}

// start starts a client, written as in a plan, for some topics of the check.
//
// Producers are careful and renew their epoch after each transaction of version 1. So the weaknesses of Java's producer
// (KAFKA-14034, KAFKA-14359, KIP-890) cannot look like faults of the cluster.
func (s *session) start(name, line string, topics ...string) (*running, error) {
	cfg, err := workload.Parse(fmt.Sprintf("%s careful=1 renewal=2 txn.timeout.ms=%d request.ms=%d group.session.ms=%d max.poll.ms=30000 metadata.age.ms=2000 reconnect.ms=500 fetch.wait.ms=200",
		line, transactionTimeoutMs, s.requestTimeout().Milliseconds(), cmp.Or(s.Properties.Session, 10*time.Second).Milliseconds()))
	if err != nil {
		return nil, err
	}
	if !s.saved.has(idempotence) || cfg.Acks == 1 {
		cfg.Idempotent, cfg.MaxInFlight = 0, 1
	}
	if name == readerName { // each partition waits for the last fetch of the one before it
		cfg.FetchWaitMs = 10
	}
	var list []workload.Topic
	for _, t := range s.saved.Topics {
		if topics == nil || slices.Contains(topics, t.Name) {
			list = append(list, workload.Topic{Name: s.saved.Prefix + t.Name, Partitions: int(t.Partitions)})
		}
	}
	c, err := s.pool.Add(cfg, list)
	if err != nil {
		return nil, err
	}
	r := &running{c, timeline.Client{ID: c.ID(), Name: name, Role: cfg.Role.String(), Group: int32(cfg.Group)}}
	if cfg.Role == workload.Producer {
		r.info.Acks = map[int]string{1: "1", -1: "all"}[cfg.Acks]
	}
	s.running, s.saved.Clients = append(s.running, r), append(s.saved.Clients, r.info)
	return r, nil
}

// stop ends all clients, cleanly if they need no more than grace.
func (s *session) stop(grace time.Duration) {
	all := s.running
	s.running = nil
	each := func(f func(*clients.Client)) {
		_ = s.pool.Do(func(clock.Instant) { // the next wait reports the error
			for _, c := range all {
				f(c.Client)
			}
		})
	}
	if grace > 0 {
		ctx, cancel := context.WithTimeout(s.stopping, grace)
		defer cancel()
		each((*clients.Client).Stop)
		_ = s.pool.Await(ctx, func() bool { return !slices.ContainsFunc(all, func(c *running) bool { return !c.Ended() }) })
	}
	each((*clients.Client).Kill)
}

// startWorkloads returns when each workload has had its first success.
func (s *session) startWorkloads(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	names := map[string]string{}
	for _, name := range []string{"g1", "g2", "x1", "x2", "x3", "producer", "consumer", "lister", "worker", "transactor", "dumper"} {
		names[name] = s.saved.Prefix + name
	}
	if err := s.pool.Do(func(clock.Instant) { s.pool.Run.Names = names }); err != nil {
		return err
	}
	if err := s.probe(ctx); denied(err) {
		return s.needsACLs("writing", err)
	} else if err != nil {
		return fmt.Errorf("the new topics (%s) accept no records: %w", s.saved.Topics[0].settings(), err)
	}
	acks, both := map[string]int{"1": 1, "all": -1}[s.Acks], s.saved.has(groups) && s.saved.has(transactions)
	for _, c := range []struct {
		runs               bool
		name, line, topics string
	}{
		{true, "producer-1", fmt.Sprintf("producer rate=%d acks=%d", s.Rate/2, acks), records},
		{true, "producer-2", fmt.Sprintf("producer rate=%d acks=%d", s.Rate-s.Rate/2, acks), records},
		{true, consumerName, "consumer", records},
		{s.saved.has(offsetQueries), "lister", "lister every.ms=100", records},
		{s.saved.has(groups), "member-1", "worker group=1 output=1 every.ms=500", records + " " + copies},
		{s.saved.has(groups), "member-2", "worker group=1 output=1 every.ms=500", records + " " + copies},
		{s.saved.has(transactions), "transactor", "transactor txn.id=1 records=4 rate=100 aborts=4 every.ms=200", transactions},
		{s.saved.has(transactions), "read_committed", "consumer committed=1", transactions},
		{both, "once-1", "worker group=2 output=1 promise=2 txn.id=2 aborts=10 every.ms=500", records + " " + transactions},
		{both, "once-2", "worker group=2 output=1 promise=2 txn.id=3 aborts=10 every.ms=500", records + " " + transactions},
	} {
		if !c.runs {
			continue
		}
		r, err := s.start(c.name, c.line, strings.Fields(c.topics)...)
		if err != nil {
			return err
		}
		if r.info.Group != 0 {
			s.ownGroups = xslices.AppendNew(s.ownGroups, fmt.Sprintf("%sg%d", s.saved.Prefix, r.info.Group))
		}
	}
	return s.awaitSuccesses(ctx)
}

func (s *session) awaitSuccesses(ctx context.Context) error {
	var why error
	err := s.pool.Await(ctx, func() bool {
		for _, c := range s.running {
			if slices.ContainsFunc(s.running, func(o *running) bool { // a member may get no partition
				return s.tally.succeeded[o.ID()] && (o == c || c.info.Group != 0 && o.info.Group == c.info.Group)
			}) {
				continue
			}
			why = fmt.Errorf("the client %s had no success within %v (--wait): %s", c.info.Name, s.Wait, cmp.Or(c.Trouble(), "it got no error"))
			if strings.Contains(c.Trouble(), "INVALID_SESSION_TIMEOUT") {
				why = errors.New("the brokers reject the session timeout of group members: set session.timeout.ms in --command-config to their group.min.session.timeout.ms")
				return true
			}
			return false
		}
		why = nil
		return true
	})
	return cmp.Or(why, err)
}

// probe writes with acks=all until each partition has acknowledged a record.
func (s *session) probe(ctx context.Context) error {
	partitions := 0
	for _, t := range s.saved.Topics {
		partitions += int(t.Partitions)
	}
	if err := s.pool.Do(func(clock.Instant) { s.tally.written, s.tally.refused = map[checks.Part]bool{}, 0 }); err != nil {
		return err
	}
	c, err := s.start(probeName, fmt.Sprintf("producer spread=%d rate=%d max.outstanding=%d", workload.SpreadTurns, min(20*partitions, 1000), 20*partitions))
	if err != nil {
		return err
	}
	defer s.stop(time.Second)
	var why error
	err = s.pool.Await(ctx, func() bool {
		if why = ask.Refusal(s.tally.refused, nil); why != nil || len(s.tally.written) >= partitions {
			return true
		}
		why = fmt.Errorf("%d of %d partitions acknowledge no record with acks=all: %s", partitions-len(s.tally.written), partitions, cmp.Or(c.Trouble(), "they may lack a leader or in-sync replicas"))
		return false
	})
	return cmp.Or(why, err)
}

// tally follows the history, in the event loop.
type tally struct {
	acked     int64
	sending   map[int64]checks.Part // by operation
	written   map[checks.Part]bool  // since the last probe began
	refused   int16                 // the error of a record that has failed since then
	succeeded map[int32]bool        // by client
	unread    bool                  // the final read of a partition has failed
}

func (t *tally) add(e *history.Event) {
	if t.sending == nil {
		t.sending, t.written, t.succeeded = map[int64]checks.Part{}, map[checks.Part]bool{}, map[int32]bool{}
	}
	ok := e.Outcome == history.OK
	switch e.Kind {
	case history.SendInvoked:
		if e.Txn == 0 && e.From == 0 {
			t.sending[e.Op] = partOf(e)
		}
	case history.SendDone:
		p, plain := t.sending[e.Op]
		if delete(t.sending, e.Op); ok {
			t.acked++
		} else if e.Outcome == history.Fail {
			t.refused = e.Err
		}
		if ok && plain {
			t.written[p], t.succeeded[e.Client] = true, true
		}
	case history.Fetched, history.ListDone, history.CommitDone, history.TxnEndDone:
		t.succeeded[e.Client] = t.succeeded[e.Client] || ok && (e.Kind != history.TxnEndDone || e.Commit)
	case history.DumpEnd, history.CommittedDumpEnd:
		t.unread = t.unread || e.Why != ""
	}
}

func partOf(e *history.Event) checks.Part { return checks.Part{Topic: e.Topic, Partition: e.Partition} }
