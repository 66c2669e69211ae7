package kafka

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/record"
)

// coordinator returns the coordinator of a group (0) or a transactional id (1). It retries
// until there is one.
func (c *cluster) coordinator(kind int8, key string) int {
	c.t.Helper()
	for range 200 {
		for k := 1; k <= len(c.brokers); k++ {
			if !c.Running(engine.NodeID(k)) || !c.brokers[k-1].listening {
				continue
			}
			req := kmsg.NewPtrFindCoordinatorRequest()
			req.CoordinatorType, req.CoordinatorKeys = kind, []string{key}
			one := c.conn(k).call(req, 6).(*kmsg.FindCoordinatorResponse).Coordinators[0]
			if one.ErrorCode == 0 && c.Running(engine.NodeID(one.NodeID)) {
				return int(one.NodeID)
			}
			break
		}
		c.Run(100 * clock.Millisecond)
	}
	c.t.Fatalf("nobody coordinates %s", key)
	return 0
}

// ask repeats a request to the coordinator until the response has no retriable error.
func (c *cluster) ask(kind int8, key string, version int16, req kmsg.Request, code func(kmsg.Response) int16) kmsg.Response {
	c.t.Helper()
	for range 100 {
		resp := c.conn(c.coordinator(kind, key)).call(req, version)
		if got := code(resp); got == 0 || !kerr.IsRetriable(kerr.ErrorForCode(got)) && got != kerr.ConcurrentTransactions.Code {
			return resp
		}
		c.Run(50 * clock.Millisecond)
	}
	c.t.Fatalf("%T is not answered", req)
	return nil
}

func small(cfg *Config) {
	cfg.Settings["offsets.topic.num.partitions"], cfg.Settings["transaction.state.log.num.partitions"] = "2", "2"
	cfg.Settings["offsets.load.buffer.size"], cfg.Settings["transaction.state.log.load.buffer.size"] = "1", "1" // one batch at a time
	cfg.Settings["group.initial.rebalance.delay.ms"] = "0"
}

// The next coordinator has the offsets that a group has committed.
func TestCommittedOffsetsSurviveACoordinatorChange(t *testing.T) {
	c, _ := three(t, small)
	join := kmsg.NewPtrJoinGroupRequest()
	join.Group, join.SessionTimeoutMillis, join.RebalanceTimeoutMillis, join.ProtocolType = "g", 10_000, 10_000, "consumer"
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name, p.Metadata = "range", []byte{1}
	join.Protocols = []kmsg.JoinGroupRequestProtocol{p}
	ofJoin := func(r kmsg.Response) int16 { return r.(*kmsg.JoinGroupResponse).ErrorCode }
	first := c.ask(0, "g", 9, join, ofJoin).(*kmsg.JoinGroupResponse)
	if first.ErrorCode != kerr.MemberIDRequired.Code {
		t.Fatalf("join without a member id: %+v", first)
	}
	join.MemberID = first.MemberID
	joined := c.ask(0, "g", 9, join, ofJoin).(*kmsg.JoinGroupResponse)
	if joined.ErrorCode != 0 || joined.LeaderID != joined.MemberID || len(joined.Members) != 1 {
		t.Fatalf("join: %+v", joined)
	}
	sync := kmsg.NewPtrSyncGroupRequest()
	sync.Group, sync.Generation, sync.MemberID = "g", joined.Generation, joined.MemberID
	sync.ProtocolType, sync.Protocol = joined.ProtocolType, joined.Protocol
	sync.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{{MemberID: joined.MemberID, MemberAssignment: []byte("all")}}
	synced := c.ask(0, "g", 5, sync, func(r kmsg.Response) int16 { return r.(*kmsg.SyncGroupResponse).ErrorCode }).(*kmsg.SyncGroupResponse)
	if synced.ErrorCode != 0 || string(synced.MemberAssignment) != "all" {
		t.Fatalf("sync: %+v", synced)
	}
	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Group, commit.Generation, commit.MemberID = "g", joined.Generation, joined.MemberID
	topic := kmsg.NewOffsetCommitRequestTopic()
	topic.Topic, topic.Partitions = "t", []kmsg.OffsetCommitRequestTopicPartition{{Offset: 7, LeaderEpoch: -1}}
	commit.Topics = []kmsg.OffsetCommitRequestTopic{topic}
	ofCommit := func(r kmsg.Response) int16 { return r.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode }
	if r := c.ask(0, "g", 9, commit, ofCommit); ofCommit(r) != 0 {
		t.Fatalf("commit: %+v", r)
	}
	old := c.coordinator(0, "g")
	c.Kill(engine.NodeID(old))
	c.Until("another coordinator", 30*clock.Second, func() bool {
		im := c.broker(int32(old%3 + 1)).image
		topic := im.Topic(groupTopic)
		return topic.Partitions[coordinatorPartition(topic, "g")].Leader != int32(old)
	})
	c.coordinator(0, "g")
	c.Run(clock.Second) // a fetch of offsets returns those below the high watermark, which rises when followers fetch
	fetch := kmsg.NewPtrOffsetFetchRequest()
	group := kmsg.NewOffsetFetchRequestGroup()
	group.Group = "g"
	fetch.Groups = []kmsg.OffsetFetchRequestGroup{group}
	got := c.ask(0, "g", 9, fetch, func(r kmsg.Response) int16 { return r.(*kmsg.OffsetFetchResponse).Groups[0].ErrorCode }).(*kmsg.OffsetFetchResponse).Groups[0]
	if len(got.Topics) != 1 || got.Topics[0].Partitions[0].Offset != 7 {
		t.Errorf("committed offsets: %+v", got)
	}
	one := kmsg.NewPtrOffsetFetchRequest() // versions below 8 are for one group, and version 1 has no field for its error
	one.Group, one.Topics = "g", []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{0}}}
	ofFetch := func(r kmsg.Response) int16 { return r.(*kmsg.OffsetFetchResponse).Topics[0].Partitions[0].ErrorCode }
	if r := c.ask(0, "g", 1, one, ofFetch).(*kmsg.OffsetFetchResponse); r.Topics[0].Partitions[0].Offset != 7 {
		t.Errorf("committed offset in version 1: %+v", r)
	}
	other := 6 - old - c.coordinator(0, "g") // the third broker
	if code := ofFetch(c.conn(other).call(one, 1)); code != kerr.NotCoordinator.Code {
		t.Errorf("version 1 from a broker that is not the coordinator: code %d", code)
	}
	beat := kmsg.NewPtrHeartbeatRequest()
	beat.Group, beat.Generation, beat.MemberID = "g", joined.Generation, joined.MemberID
	if r := c.ask(0, "g", 4, beat, func(r kmsg.Response) int16 { return r.(*kmsg.HeartbeatResponse).ErrorCode }).(*kmsg.HeartbeatResponse); r.ErrorCode != 0 {
		t.Errorf("the member is thrown out by the new coordinator: code %d", r.ErrorCode)
	}
}

// transactional returns a batch of a producer that is in a transaction.
func transactional(id int64, epoch int16, seq int32, value string) []byte {
	var w record.Builder
	w.Reset(nil)
	w.SetProducer(id, epoch, seq)
	w.SetTransactional()
	w.Add(1_700_000_000_000, nil, []byte(value))
	return w.Batch()
}

// A read_committed consumer gets the records of a transaction only after its end, and never
// if it was aborted.
func TestReadCommittedReturnsCommittedTransactionsOnly(t *testing.T) {
	for _, version := range []int16{1, 2} {
		c, id := three(t, func(cfg *Config) {
			small(cfg)
			cfg.Features = map[string]int16{txnFeature: version}
		})
		committed := func() []string {
			req := fetchReq("t", id, 0, 0, 100, 1)
			req.IsolationLevel = 1
			p := c.conn(int(c.leader())).call(req, 17).(*kmsg.FetchResponse).Topics[0].Partitions[0]
			var aborted []int64
			for _, a := range p.AbortedTransactions {
				aborted = append(aborted, a.FirstOffset)
			}
			var got []string
			for _, b := range batches(p.RecordBatches) {
				if !b.Control() && !slices.Contains(aborted, b.BaseOffset()) {
					got = append(got, values(t, b)...)
				}
			}
			return got
		}
		init := kmsg.NewPtrInitProducerIDRequest()
		init.TransactionalID, init.TransactionTimeoutMillis = kmsg.StringPtr("x"), 60_000
		who := c.ask(1, "x", 4, init, func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode }).(*kmsg.InitProducerIDResponse)
		if who.ErrorCode != 0 {
			t.Fatalf("version %d: %+v", version, who)
		}
		pid, epoch, seq := who.ProducerID, who.ProducerEpoch, int32(0)
		for i, commit := range []bool{true, false, true} {
			value := []string{"a", "b", "c"}[i]
			if version == 1 {
				add := kmsg.NewPtrAddPartitionsToTxnRequest()
				add.TransactionalID, add.ProducerID, add.ProducerEpoch = "x", pid, epoch
				add.Topics = []kmsg.AddPartitionsToTxnRequestTopic{{Topic: "t", Partitions: []int32{0}}}
				ofAdd := func(r kmsg.Response) int16 {
					return r.(*kmsg.AddPartitionsToTxnResponse).Topics[0].Partitions[0].ErrorCode
				}
				if r := c.ask(1, "x", 3, add, ofAdd); ofAdd(r) != 0 {
					t.Fatalf("version %d: %+v", version, r)
				}
			}
			produce := produceReq("t", id, 0, -1, transactional(pid, epoch, seq, value))
			produce.TransactionID = kmsg.StringPtr("x")
			if p := c.conn(int(c.leader())).call(produce, 10+version).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; p.ErrorCode != 0 {
				t.Fatalf("version %d: produce: code %d", version, p.ErrorCode)
			}
			if slices.Contains(committed(), value) {
				t.Errorf("version %d: %s is read before the end of its transaction", version, value)
			}
			end := kmsg.NewPtrEndTxnRequest()
			end.TransactionalID, end.ProducerID, end.ProducerEpoch, end.Commit = "x", pid, epoch, commit
			r := c.ask(1, "x", 3+version, end, func(r kmsg.Response) int16 { return r.(*kmsg.EndTxnResponse).ErrorCode }).(*kmsg.EndTxnResponse)
			if r.ErrorCode != 0 {
				t.Fatalf("version %d: end: code %d", version, r.ErrorCode)
			}
			if seq++; version == 2 {
				pid, epoch, seq = r.ProducerID, r.ProducerEpoch, 0
			}
			c.Run(clock.Second)
		}
		if got := committed(); !slices.Equal(got, []string{"a", "c"}) {
			t.Errorf("version %d: committed are %v", version, got)
		}
	}
}

// A record that is sent directly after the end of a transaction waits for its markers, as
// long as the broker may retry.
func TestTheNextTransactionWaitsForTheMarkers(t *testing.T) {
	for _, x := range []struct {
		setting string
		want    int16
	}{{"100", 0}, {"0", kerr.ConcurrentTransactions.Code}} {
		c, id := three(t, func(cfg *Config) {
			small(cfg)
			cfg.Settings["add.partitions.to.txn.retry.backoff.max.ms"] = x.setting
		})
		init := kmsg.NewPtrInitProducerIDRequest()
		init.TransactionalID, init.TransactionTimeoutMillis = kmsg.StringPtr("x"), 60_000
		who := c.ask(1, "x", 4, init, func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode }).(*kmsg.InitProducerIDResponse)
		produce := func(epoch int16) int16 {
			req := produceReq("t", id, 0, -1, transactional(who.ProducerID, epoch, 0, "v"))
			req.TransactionID = kmsg.StringPtr("x")
			return c.conn(int(c.leader())).call(req, 12).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode
		}
		first := produce(who.ProducerEpoch)
		end := kmsg.NewPtrEndTxnRequest()
		end.TransactionalID, end.ProducerID, end.ProducerEpoch, end.Commit = "x", who.ProducerID, who.ProducerEpoch, true
		r := c.ask(1, "x", 5, end, func(r kmsg.Response) int16 { return r.(*kmsg.EndTxnResponse).ErrorCode }).(*kmsg.EndTxnResponse)
		if next := produce(r.ProducerEpoch); first != 0 || r.ErrorCode != 0 || next != x.want {
			t.Errorf("asking for %s ms: codes %d, %d, %d; want %d behind the end", x.setting, first, r.ErrorCode, next, x.want)
		}
	}
}

// Kafka retries only for Produce, and franz-go aborts its transaction after this error.
func TestOffsetsOfTheNextTransactionDoNotWaitForTheMarkers(t *testing.T) {
	c, _ := three(t, small)
	init := kmsg.NewPtrInitProducerIDRequest()
	init.TransactionalID, init.TransactionTimeoutMillis = new("x"), 60_000
	who := c.ask(1, "x", 4, init, func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode }).(*kmsg.InitProducerIDResponse)
	commit := kmsg.NewPtrTxnOffsetCommitRequest()
	commit.TransactionalID, commit.Group, commit.ProducerID, commit.ProducerEpoch = "x", "g", who.ProducerID, who.ProducerEpoch
	commit.Topics = []kmsg.TxnOffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: 7, LeaderEpoch: -1}}}}
	ofCommit := func(r kmsg.Response) int16 {
		return r.(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions[0].ErrorCode
	}
	first, coordinator := ofCommit(c.ask(0, "g", 5, commit, ofCommit)), c.conn(c.coordinator(0, "g"))
	end := kmsg.NewPtrEndTxnRequest()
	end.TransactionalID, end.ProducerID, end.ProducerEpoch, end.Commit = "x", who.ProducerID, who.ProducerEpoch, true
	commit.ProducerEpoch = c.ask(1, "x", 5, end, func(r kmsg.Response) int16 { return r.(*kmsg.EndTxnResponse).ErrorCode }).(*kmsg.EndTxnResponse).ProducerEpoch
	if next := ofCommit(coordinator.call(commit, 5)); first != 0 || next != kerr.ConcurrentTransactions.Code {
		t.Errorf("codes %d and %d; want 0 and CONCURRENT_TRANSACTIONS", first, next)
	}
}

func batches(data []byte) (list []record.Batch) {
	for len(data) > 0 {
		b, rest, err := record.Next(data)
		if err != nil {
			break
		}
		list, data = append(list, b), rest
	}
	return list
}

// The coordinator resolves a regular expression against all topics, including internal ones.
// group.consumer.migration.policy decides whether a classic group with members may be
// converted.
func TestConsumerGroupHeartbeatRegexAndMigration(t *testing.T) {
	c, _ := three(t, func(cfg *Config) {
		small(cfg)
		cfg.Settings["group.consumer.migration.policy"] = "downgrade"
	})
	beat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	beat.Group, beat.MemberID, beat.RebalanceTimeoutMillis, beat.Topics = "g", "k", 10_000, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	beat.SubscribedTopicRegex = kmsg.StringPtr("t|__consumer.*")
	code := func(r kmsg.Response) int16 { return r.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode }
	got := c.ask(0, "g", 1, beat, code).(*kmsg.ConsumerGroupHeartbeatResponse)
	if got.ErrorCode != 0 || len(got.Assignment.Topics) != 2 {
		t.Errorf("heartbeat: %+v", got)
	}
	describe := kmsg.NewPtrConsumerGroupDescribeRequest()
	describe.Groups, describe.IncludeAuthorizedOperations = []string{"g"}, true
	ofDescribe := func(r kmsg.Response) int16 { return r.(*kmsg.ConsumerGroupDescribeResponse).Groups[0].ErrorCode }
	if g := c.ask(0, "g", 1, describe, ofDescribe).(*kmsg.ConsumerGroupDescribeResponse).Groups[0]; g.AuthorizedOperations != 3400 {
		t.Errorf("described: %+v", g)
	}
	e := groupEnv{b: c.broker(1)}
	if s := e.Settings(); s.ConsumerUpgrade || !s.ConsumerDowngrade {
		t.Errorf("upgrade %v, downgrade %v", s.ConsumerUpgrade, s.ConsumerDowngrade)
	}
}

// An invalid request gets the same error from every broker.
func TestInvalidTransactionRequestsFailOnEveryBroker(t *testing.T) {
	c, _ := three(t, small)
	other := c.conn(1 + c.coordinator(1, "x")%3)
	code := func(req kmsg.Request, version int16) int16 {
		switch r := other.call(req, version).(type) {
		case *kmsg.InitProducerIDResponse:
			return r.ErrorCode
		case *kmsg.EndTxnResponse:
			return r.ErrorCode
		case *kmsg.DescribeTransactionsResponse:
			return r.TransactionStates[0].ErrorCode
		case *kmsg.AddPartitionsToTxnResponse:
			return r.Topics[0].Partitions[0].ErrorCode
		}
		return -1
	}
	init, end, describe, add := kmsg.NewPtrInitProducerIDRequest(), kmsg.NewPtrEndTxnRequest(), kmsg.NewPtrDescribeTransactionsRequest(), kmsg.NewPtrAddPartitionsToTxnRequest()
	init.TransactionalID, init.TransactionTimeoutMillis = kmsg.StringPtr("x"), 60_000
	add.TransactionalID, add.Topics = "x", []kmsg.AddPartitionsToTxnRequestTopic{{Topic: "t", Partitions: []int32{0}}}
	want := func(what string, got int16, want *kerr.Error) {
		t.Helper()
		if got != want.Code {
			t.Errorf("%s: %v, want %v", what, kerr.ErrorForCode(got), want)
		}
	}
	want("InitProducerId", code(init, 4), kerr.NotCoordinator)
	want("AddPartitionsToTxn", code(add, 3), kerr.NotCoordinator)
	init.TransactionTimeoutMillis = 0
	want("a timeout of 0", code(init, 4), kerr.InvalidTransactionTimeout)
	add.Topics = append(add.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: "unknown", Partitions: []int32{0}})
	want("beside an unknown topic", code(add, 3), kerr.OperationNotAttempted)
	describe.TransactionalIDs = []string{""}
	want("EndTxn without an id", code(end, 4), kerr.InvalidRequest)
	want("DescribeTransactions without an id", code(describe, 0), kerr.InvalidRequest)
}

// A change of a transactional id waits for followers for at most the timeout of the
// transaction (TransactionStateManager.appendTransactionToLog).
func TestTransactionStateChangesWaitForTheTransactionTimeout(t *testing.T) {
	c, _ := three(t, small)
	node := c.coordinator(1, "x")
	c.awaitTopic(txnTopic)
	init := kmsg.NewPtrInitProducerIDRequest()
	init.TransactionalID, init.TransactionTimeoutMillis = kmsg.StringPtr("x"), 1000
	c.ask(1, "x", 4, init, func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode })
	c.isolate(engine.NodeID(node))
	start := c.Now()
	code := c.conn(node).call(init, 4).(*kmsg.InitProducerIDResponse).ErrorCode
	if took := c.Now().Sub(start); code != kerr.CoordinatorNotAvailable.Code || took < clock.Second || took > 2*clock.Second {
		t.Errorf("%v after %v", kerr.ErrorForCode(code), took)
	}
}

func TestTheLargestOffsetRetentionDoesNotOverflow(t *testing.T) {
	c := single(t, "offsets.retention.minutes", "2147483647")
	const year = 365 * 24 * clock.Hour
	if got := (groupEnv{b: c.broker(1)}).Settings().OffsetsRetention; got < 10*year {
		t.Errorf("offsets expire after %v", got)
	}
}
