package responses_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/responses"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

// bench is one broker with the topic t, whose log has the offsets from 5 to 9.
type bench struct {
	*responses.Checker
	now   clock.Instant
	conns engine.ConnID
	image *image.Image

	static     map[string]string
	lostGroups bool
	refuses    bool
	verifies   bool // the sequence number 0 of a new transaction
}

const compressionType = "compression.type"

var tp = view.TP{Topic: "t", ID: [16]byte{1}}

func (b *bench) Image(int32) *image.Image { return b.image }

func (b *bench) Replicas(int32) []view.Replica {
	return []view.Replica{
		{TP: tp, Phase: "online", Leading: true, ISR: []int32{1}, LogStart: 5, HW: 10, LEO: 10},
		{TP: view.TP{Topic: checks.GroupTopic, ID: [16]byte{byte(len(checks.GroupTopic))}}, Phase: "online", Leading: true},
	}
}

func (b *bench) Replica(node int32, topic string, partition int32) (view.Replica, bool) {
	for _, r := range b.Replicas(node) {
		if r.Topic == topic && r.Partition == partition && b.image.TopicByID(r.ID) != nil {
			return r, true
		}
	}
	return view.Replica{}, false
}

func (b *bench) Producers(int32, view.TP) []view.Producer {
	return []view.Producer{{ID: 7, TxnFirst: -1, Batches: []view.ProducerSpan{{FirstSeq: 0, LastSeq: 4}}}}
}

func (b *bench) LowestVerified(int32, view.TP, int64) (int32, bool) { return 0, b.verifies }

func (b *bench) Refuses(int32) bool { return b.refuses }

func newBench(own bool) *bench {
	b := &bench{now: clock.Instant(10 * clock.Second), image: image.Empty(), static: map[string]string{}}
	cfg := responses.Config{Nodes: 1, Settings: []map[string]string{b.static}, ClientName: func(int32) string { return "c1" }}
	cfg.LostGroups = func() bool { return b.lostGroups }
	if own {
		cfg.State = b
	}
	b.Checker = responses.New(cfg)
	b.apply(&image.TopicRecord{Name: "t", TopicID: tp.ID})
	b.apply(&image.PartitionRecord{TopicID: tp.ID, Replicas: []int32{1}, ISR: []int32{1}, Leader: 1})
	return b
}

func (b *bench) apply(r image.Record) {
	e := b.image.Edit()
	if err := e.Apply(r, b.image.Offset()); err != nil {
		panic(err)
	}
	b.OnFact(b.now, 1, view.MetadataApplied{})
	b.image, _ = e.Done(b.image.Offset()+1, 1)
}

func (b *bench) set(name, value string) {
	b.apply(&image.ConfigRecord{ResourceType: image.ResourceTopic, ResourceName: "t", Name: name, Value: &value})
	b.OnFact(b.now, 1, view.ConfigSet{Name: name, Value: value})
}

// send passes a request on a new connection, and returns the function that answers it.
func (b *bench) send(req kmsg.Request) func(kmsg.Response) {
	b.conns++
	f := responses.Frame{At: b.now, Node: 1, Incarnation: 1, Conn: b.conns, Data: wire.AppendRequest(nil, req, 1, nil)}
	b.OnRequest(&f)
	return func(resp kmsg.Response) {
		resp.SetVersion(req.GetVersion())
		f.At, f.Data = b.now, wire.AppendResponse(nil, 1, resp)
		b.OnResponse(&f)
	}
}

func (b *bench) wait() { b.now = b.now.Add(6 * clock.Second) }
func (b *bench) reload() {
	b.OnFact(b.now, 1, view.BecameLeader{TP: view.TP{Topic: checks.GroupTopic}})
}
func (b *bench) list()  { b.send(&kmsg.ListGroupsRequest{})(&kmsg.ListGroupsResponse{}) }
func (b *bench) leave() { b.send(&kmsg.LeaveGroupRequest{Group: "g", MemberID: "m"}) }

func (b *bench) join() {
	b.send(&kmsg.JoinGroupRequest{Group: "g", SessionTimeoutMillis: 6000})(&kmsg.JoinGroupResponse{MemberID: "m", Generation: 3})
	b.send(&kmsg.SyncGroupRequest{Group: "g", MemberID: "m", Generation: 3})(&kmsg.SyncGroupResponse{})
	b.beat(3, 0)
}

// joinWith joins as a static consumer. The group chooses its first assignor.
func (b *bench) joinWith(code int16, assignors ...string) {
	req := &kmsg.JoinGroupRequest{Version: 5, Group: "g", InstanceID: new("i"), ProtocolType: "consumer", SessionTimeoutMillis: 6000}
	for _, name := range assignors {
		req.Protocols = append(req.Protocols, kmsg.JoinGroupRequestProtocol{Name: name, Metadata: new(kmsg.ConsumerMemberMetadata).AppendTo(nil)})
	}
	b.send(req)(&kmsg.JoinGroupResponse{ErrorCode: code, MemberID: "m", Protocol: &assignors[0]})
}

// upgrade joins with the instance id of joinWith and the consumer protocol.
func (b *bench) upgrade(code int16) {
	b.send(&kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "new", InstanceID: new("i")})(&kmsg.ConsumerGroupHeartbeatResponse{ErrorCode: code})
}

func (b *bench) beat(generation int32, code int16) {
	b.send(&kmsg.HeartbeatRequest{Group: "g", MemberID: "m", Generation: generation})(&kmsg.HeartbeatResponse{ErrorCode: code})
}

func (b *bench) describe(state string) {
	b.send(&kmsg.DescribeGroupsRequest{Groups: []string{"g"}})(&kmsg.DescribeGroupsResponse{Groups: []kmsg.DescribeGroupsResponseGroup{{Group: "g", State: state}}})
}

func (b *bench) takeOver() func(kmsg.Response) {
	return b.send(&kmsg.InitProducerIDRequest{TransactionalID: new("x"), TransactionTimeoutMillis: 6000})
}

func (b *bench) begin() {
	b.takeOver()(&kmsg.InitProducerIDResponse{ProducerID: 7})
	b.send(&kmsg.AddOffsetsToTxnRequest{TransactionalID: "x", ProducerID: 7})(&kmsg.AddOffsetsToTxnResponse{})
}

func (b *bench) commit(code int16) {
	b.send(&kmsg.EndTxnRequest{TransactionalID: "x", ProducerID: 7, Commit: true})(&kmsg.EndTxnResponse{ErrorCode: code})
}

func batch(sequence int32) []byte {
	var b record.Builder
	b.Reset(nil)
	b.Add(1, nil, []byte("value"))
	b.SetProducer(7, 0, sequence)
	return b.Batch()
}

func (b *bench) produce(sequence int32) func(code int16) {
	answer := b.send(&kmsg.ProduceRequest{Version: 9, Acks: 1, Topics: []kmsg.ProduceRequestTopic{{Topic: "t", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch(sequence)}}}}})
	return func(code int16) {
		b.OnBatchFact(1, &view.Appended{TP: tp, AsLeader: true, Data: batch(sequence)})
		answer(&kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{{Topic: "t", Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: code}}}}})
	}
}

func (b *bench) produceInTxn(codes ...int16) {
	b.takeOver()(&kmsg.InitProducerIDResponse{ProducerID: 7})
	var records record.Builder
	records.Reset(nil)
	records.Add(1, nil, nil)
	records.SetProducer(7, 0, 0)
	records.SetTransactional()
	sent, got := kmsg.ProduceRequestTopic{Topic: "t"}, kmsg.ProduceResponseTopic{Topic: "t"}
	for i, code := range codes {
		sent.Partitions = append(sent.Partitions, kmsg.ProduceRequestTopicPartition{Partition: int32(i), Records: records.Batch()})
		got.Partitions = append(got.Partitions, kmsg.ProduceResponseTopicPartition{Partition: int32(i), ErrorCode: code})
	}
	b.send(&kmsg.ProduceRequest{Version: 12, TransactionID: new("x"), Topics: []kmsg.ProduceRequestTopic{sent}})(&kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{got}})
}

func (b *bench) fetch(offset int64, code int16) {
	b.send(&kmsg.FetchRequest{Version: 4, ReplicaID: -1, Topics: []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{FetchOffset: offset}}}}})(
		&kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Topic: "t", Partitions: []kmsg.FetchResponseTopicPartition{{ErrorCode: code, RecordBatches: batch(0)}}}}})
}

func (b *bench) create(topic, codec string, code int16) {
	t := kmsg.CreateTopicsRequestTopic{Topic: topic, NumPartitions: 1, ReplicationFactor: 1, Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: compressionType, Value: &codec}}}
	b.send(&kmsg.CreateTopicsRequest{Version: 4, Topics: []kmsg.CreateTopicsRequestTopic{t}})(&kmsg.CreateTopicsResponse{Topics: []kmsg.CreateTopicsResponseTopic{{Topic: topic, ErrorCode: code}}})
}

func (b *bench) showISR(isr ...int32) {
	p := kmsg.MetadataResponseTopicPartition{Leader: 1, Replicas: []int32{1}, ISR: isr}
	b.send(&kmsg.MetadataRequest{Version: 9})(&kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{{Topic: new("t"), Partitions: []kmsg.MetadataResponseTopicPartition{p}}}})
}

// Each violation is followed by the nearest cases that are allowed. Long because it is a table.
func TestResponses(t *testing.T) {
	unknown, fenced, large := kerr.UnknownMemberID.Code, kerr.ProducerFenced.Code, kerr.MessageTooLarge.Code
	for _, c := range []struct {
		name, own, other string // the violated rules on Trial's engine and on another one
		do               func(b *bench)
	}{
		{"an error of another API", "R1", "R1", func(b *bench) { b.beat(1, large) }},
		{"an unknown error", "R1", "R1", func(b *bench) { b.beat(1, 999) }},
		{"a retriable error", "", "", func(b *bench) { b.beat(1, kerr.NotCoordinator.Code) }},
		{"a retriable error of another API", "R1", "", func(b *bench) { b.beat(1, kerr.NotEnoughReplicas.Code) }},
		{"that a fault has chosen", "", "", func(b *bench) { b.refuses = true; b.beat(1, kerr.NotEnoughReplicas.Code) }},
		{"a retriable error of a later version", "R1", "", func(b *bench) { b.fetch(5, kerr.KafkaStorageError.Code) }},
		{"an exception", "R3", "", func(b *bench) { b.beat(1, kerr.UnknownServerError.Code) }},
		{"a denial without an authorizer", "R1", "", func(b *bench) { b.beat(1, kerr.GroupAuthorizationFailed.Code) }},
		{"an API that is not judged", "", "", func(b *bench) {
			b.send(&kmsg.PushTelemetryRequest{})(&kmsg.PushTelemetryResponse{ErrorCode: large})
		}},
		{"a wrong state of records that the request does not acknowledge", "R1", "R1", func(b *bench) {
			b.send(&kmsg.ShareFetchRequest{Version: 1})(&kmsg.ShareFetchResponse{Topics: []kmsg.ShareFetchResponseTopic{
				{Partitions: []kmsg.ShareFetchResponseTopicPartition{{AcknowledgeErrorCode: kerr.InvalidRecordState.Code}}},
			}})
		}},

		{"a member is unknown", "R1", "R1", func(b *bench) { b.join(); b.beat(3, unknown) }},
		{"after its session", "", "", func(b *bench) { b.join(); b.wait(); b.beat(3, unknown) }},
		{"while it leaves", "", "", func(b *bench) { b.join(); b.leave(); b.beat(3, unknown) }},
		{"to a new coordinator", "", "", func(b *bench) { b.join(); b.reload(); b.beat(3, unknown) }},
		{"after a fault", "R1", "", func(b *bench) { b.join(); b.OnFault(&checks.FaultEvent{Kind: checks.Cut}); b.beat(3, unknown) }},
		{"the current generation", "R1", "R1", func(b *bench) { b.join(); b.beat(3, kerr.IllegalGeneration.Code) }},
		{"an old generation", "", "", func(b *bench) { b.join(); b.beat(2, kerr.IllegalGeneration.Code) }},
		{"a list without a group", "R2", "R2", func(b *bench) { b.join(); b.list() }},
		{"whose partition has moved", "", "", func(b *bench) {
			b.join()
			b.OnFact(b.now, 1, view.PartitionRegistered{TP: view.TP{Topic: checks.GroupTopic}, Replicas: []int32{2}})
			b.list()
		}},
		{"whose disk has failed", "", "", func(b *bench) { b.join(); b.OnFact(b.now, 1, view.VolumeOffline{}); b.list() }},
		{"a group without a result", "R2", "R2", func(b *bench) { b.send(&kmsg.DeleteGroupsRequest{Groups: []string{"g"}})(&kmsg.DeleteGroupsResponse{}) }},
		{"a group without a state", "R2", "R2", func(b *bench) { b.describe("") }},
		{"a group without its member", "R2", "R2", func(b *bench) { b.join(); b.describe("Empty") }},
		{"a group whose member has expired", "", "", func(b *bench) { b.join(); b.wait(); b.describe("Empty") }},

		{"a classic member keeps its instance id", "R1", "R1", func(b *bench) { b.joinWith(0, "range"); b.upgrade(kerr.UnreleasedInstanceID.Code) }},
		{"one of the consumer protocol", "", "", func(b *bench) { b.upgrade(0); b.upgrade(kerr.UnreleasedInstanceID.Code) }},
		{"a classic member that has sent its heartbeat", "", "", func(b *bench) {
			b.joinWith(0, "range")
			b.send(&kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "m", MemberEpoch: 1})(&kmsg.ConsumerGroupHeartbeatResponse{})
			b.upgrade(kerr.UnreleasedInstanceID.Code)
		}},
		{"a refused upgrade", "R3", "", func(b *bench) { b.joinWith(0, "range"); b.upgrade(kerr.GroupIDNotFound.Code) }},
		{"of another type of group", "", "", func(b *bench) { b.join(); b.upgrade(kerr.GroupIDNotFound.Code) }},
		{"a refused classic member", "R3", "", func(b *bench) { b.upgrade(0); b.joinWith(kerr.InconsistentGroupProtocol.Code, "range") }},
		{"without the stored assignor", "", "", func(b *bench) {
			b.joinWith(0, "range", "sticky")
			b.reload()
			b.joinWith(kerr.InconsistentGroupProtocol.Code, "sticky")
		}},

		{"the only producer is fenced", "R1", "R1", func(b *bench) { b.begin(); b.commit(fenced) }},
		{"by another", "", "", func(b *bench) { b.begin(); b.takeOver(); b.commit(fenced) }},
		{"by its timeout", "", "", func(b *bench) { b.begin(); b.wait(); b.commit(fenced) }},
		{"an open transaction cannot end", "R1", "R1", func(b *bench) { b.begin(); b.commit(kerr.InvalidTxnState.Code) }},
		{"one that a batch has opened", "R1", "R1", func(b *bench) { b.produceInTxn(0); b.commit(kerr.InvalidTxnState.Code) }},
		{"the batch was refused", "", "", func(b *bench) { b.produceInTxn(kerr.NotEnoughReplicas.Code); b.commit(kerr.InvalidTxnState.Code) }},
		{"a batch is not attempted", "R1", "R1", func(b *bench) { b.produceInTxn(kerr.OperationNotAttempted.Code) }},
		{"beside an unknown partition", "", "", func(b *bench) { b.produceInTxn(kerr.OperationNotAttempted.Code, kerr.UnknownTopicOrPartition.Code) }},
		{"an ended transaction cannot end", "", "", func(b *bench) { b.begin(); b.commit(0); b.commit(kerr.InvalidTxnState.Code) }},

		{"a batch at the limit", "R3", "", func(b *bench) { b.set("max.message.bytes", "73"); b.produce(5)(large) }},
		{"above a limit that came and went", "", "", func(b *bench) {
			answer := b.produce(5)
			b.set("max.message.bytes", "72")
			b.set("max.message.bytes", "73")
			answer(large)
		}},
		{"a record needs no key", "R3", "", func(b *bench) { b.produce(5)(kerr.InvalidRecord.Code) }},
		{"it needs one", "", "", func(b *bench) { b.set("cleanup.policy", "compact"); b.produce(5)(kerr.InvalidRecord.Code) }},
		{"the next sequence number", "R3", "", func(b *bench) { b.produce(5)(kerr.OutOfOrderSequenceNumber.Code) }},
		{"a new transaction is being verified", "", "", func(b *bench) { b.verifies = true; b.produce(5)(kerr.OutOfOrderSequenceNumber.Code) }},
		{"a gap", "", "", func(b *bench) { b.produce(6)(kerr.OutOfOrderSequenceNumber.Code) }},
		{"the first offset", "R3", "", func(b *bench) { b.fetch(5, kerr.OffsetOutOfRange.Code) }},
		{"a deleted offset", "", "", func(b *bench) { b.fetch(4, kerr.OffsetOutOfRange.Code) }},

		{"the leader says that it is none", "R4", "", func(b *bench) { b.fetch(5, kerr.NotLeaderForPartition.Code) }},
		{"its role has just changed", "", "", func(b *bench) { b.reload(); b.fetch(5, kerr.NotLeaderForPartition.Code) }},
		{"an error on demand", "", "", func(b *bench) { b.refuses = true; b.fetch(5, kerr.NotLeaderForPartition.Code) }},
		{"a known partition", "R4", "", func(b *bench) { b.produce(5)(kerr.UnknownTopicOrPartition.Code) }},
		{"enough replicas", "R4", "", func(b *bench) { b.produce(5)(kerr.NotEnoughReplicas.Code) }},
		{"too few", "", "", func(b *bench) { b.set("min.insync.replicas", "2"); b.produce(5)(kerr.NotEnoughReplicas.Code) }},

		{"a batch is stored without the codec", "R3", "", func(b *bench) { b.set(compressionType, "lz4"); b.produce(5)(0) }},
		{"the codec came later", "", "", func(b *bench) { answer := b.produce(5); b.set(compressionType, "lz4"); answer(0) }},
		{"a batch is fetched without the codec", "R2", "R2", func(b *bench) { b.set(compressionType, "lz4"); b.create("t", "lz4", 0); b.fetch(5, 0) }},
		{"the topic existed", "", "", func(b *bench) { b.create("t", "lz4", kerr.TopicAlreadyExists.Code); b.fetch(5, 0) }},

		{"a new topic exists", "R3", "", func(b *bench) { b.create("u", "lz4", kerr.TopicAlreadyExists.Code) }},
		{"a created topic is missing", "R3 R3", "", func(b *bench) { b.create("u", "lz4", 0) }},
		{"it is not applied yet", "", "", func(b *bench) { b.OnFact(b.now, 1, view.ControllerImage{Offset: 9}); b.create("u", "lz4", 0) }},
		{"a valid config", "R3", "", func(b *bench) { b.create("u", "lz4", kerr.InvalidConfig.Code) }},
		{"an invalid one", "", "", func(b *bench) { b.create("u", "lz5", kerr.InvalidConfig.Code) }},
		{"another ISR", "R3", "", func(b *bench) { b.showISR(1, 2) }},
		{"the ISR", "", "", func(b *bench) { b.showISR(1) }},
	} {
		for i, want := range []string{c.own, c.other} {
			b := newBench(i == 0)
			c.do(b)
			if got := b.Findings().Violations(); !slices.EqualFunc(got, strings.Fields(want), func(v checks.Violation, rule string) bool { return v.Rule == rule }) {
				t.Errorf("%s (own engine: %t): want %q, got %v", c.name, i == 0, want, got)
			}
		}
	}
}

// A cause reads the request, so it must fit each API of its row. Another engine may send any error for any request.
func TestEveryCauseReadsItsRequests(t *testing.T) {
	for key := range kmsg.Key(kmsg.MaxKey + 1) {
		if key.Request() == nil {
			continue
		}
		for _, c := range newBench(true).Causes(1, key.Request()) {
			if c.Ignored {
				t.Errorf("the row for %s of %s is never used", c.Err.Message, key.Name())
			}
		}
	}
}
