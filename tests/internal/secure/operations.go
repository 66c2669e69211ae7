package secure

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
	"trial/sim/testkit/servetest"
)

// Attempts write to the topic data, and read the record in the topic hidden.
const (
	dataTopic   = "data"
	hiddenTopic = "hidden"
)

// operation is a request that needs a permission. Its effect has a mark, which begins with m.
type operation struct {
	name    string
	at      string // the topic whose leader gets the request; empty: any broker
	request func(mark string) kmsg.Request
	code    func(kmsg.Response) int16 // 0 if the response shows success or data
	marks   func(*Cluster) []string   // of all effects; nil: the request has none
}

// permissions are what the operations need.
var permissions = []kmsg.CreateACLsRequestCreation{
	permission(kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTopic, "dat"),
	permission(kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "hid"),
	permission(kmsg.ACLOperationCreate, kmsg.ACLResourceTypeTopic, "m"),
	permission(kmsg.ACLOperationRead, kmsg.ACLResourceTypeGroup, "m"),
	permission(kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTransactionalId, "m"),
	permission(kmsg.ACLOperationAlter, kmsg.ACLResourceTypeCluster, "kafka-cluster"),
	permission(kmsg.ACLOperationAlterConfigs, kmsg.ACLResourceTypeCluster, "kafka-cluster"),
}

func permission(op kmsg.ACLOperation, typ kmsg.ACLResourceType, name string) kmsg.CreateACLsRequestCreation {
	e := kmsg.CreateACLsRequestCreation{ResourceType: typ, ResourceName: name, ResourcePatternType: kmsg.ACLResourcePatternTypePrefixed,
		Host: "*", Operation: op, PermissionType: kmsg.ACLPermissionTypeAllow}
	if typ == kmsg.ACLResourceTypeCluster {
		e.ResourcePatternType = kmsg.ACLResourcePatternTypeLiteral
	}
	return e
}

func produce(acks int16) func(string) kmsg.Request {
	return func(mark string) kmsg.Request {
		var b record.Builder
		b.Reset(nil)
		b.Add(1_700_000_000_000, nil, []byte(mark))
		return &kmsg.ProduceRequest{Version: 9, Acks: acks, TimeoutMillis: 60_000,
			Topics: []kmsg.ProduceRequestTopic{{Topic: dataTopic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: b.Batch()}}}}}
	}
}

var operations = []operation{
	{"Produce", dataTopic, produce(-1),
		func(r kmsg.Response) int16 { return r.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode }, dataRecords},
	{"Produce without response", dataTopic, produce(0), // see session.call
		func(r kmsg.Response) int16 { return r.(*kmsg.ApiVersionsResponse).ErrorCode }, dataRecords},
	{"Fetch", hiddenTopic, fetchHidden, func(r kmsg.Response) int16 {
		p := r.(*kmsg.FetchResponse).Topics[0].Partitions[0]
		return unless(len(p.RecordBatches) > 0, p.ErrorCode)
	}, nil},
	{"Metadata", "", func(string) kmsg.Request {
		return &kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr(hiddenTopic)}}}
	}, func(r kmsg.Response) int16 {
		t := r.(*kmsg.MetadataResponse).Topics[0]
		return unless(len(t.Partitions) > 0, t.ErrorCode)
	}, nil},
	{"OffsetCommit", "__consumer_offsets", func(mark string) kmsg.Request {
		return &kmsg.OffsetCommitRequest{Version: 8, Group: mark, Generation: -1,
			Topics: []kmsg.OffsetCommitRequestTopic{{Topic: hiddenTopic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{LeaderEpoch: -1}}}}}
	}, func(r kmsg.Response) int16 { return r.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode },
		func(c *Cluster) []string { return servetest.Must(c.admin.ListGroups(c.t.Context())).Groups() }},
	{"InitProducerId", "__transaction_state", func(mark string) kmsg.Request {
		return &kmsg.InitProducerIDRequest{Version: 4, TransactionalID: &mark, TransactionTimeoutMillis: 60_000, ProducerID: -1, ProducerEpoch: -1}
	}, func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode },
		func(c *Cluster) []string {
			return servetest.Must(c.admin.ListTransactions(c.t.Context(), nil, nil)).TransactionalIDs()
		}},
	{"CreateTopics", "", func(mark string) kmsg.Request {
		return &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 60_000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: mark, NumPartitions: 1, ReplicationFactor: 1}}}
	}, func(r kmsg.Response) int16 { return r.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode },
		func(c *Cluster) (names []string) {
			for _, t := range servetest.Must((&kmsg.MetadataRequest{}).RequestWith(c.t.Context(), c.client)).Topics {
				names = append(names, *t.Topic)
			}
			return names
		}},
	{"CreateAcls", "", func(mark string) kmsg.Request {
		e := permission(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeGroup, "other")
		e.Principal = "User:" + mark
		return &kmsg.CreateACLsRequest{Version: 3, Creations: []kmsg.CreateACLsRequestCreation{e}}
	}, func(r kmsg.Response) int16 { return r.(*kmsg.CreateACLsResponse).Results[0].ErrorCode },
		func(c *Cluster) (names []string) {
			for _, e := range c.image(0).ACLs() {
				names = append(names, strings.TrimPrefix(e.Principal, "User:"))
			}
			return names
		}},
	{"AlterUserScramCredentials", "", func(mark string) kmsg.Request {
		return &kmsg.AlterUserSCRAMCredentialsRequest{Upsertions: []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
			{Name: mark, Mechanism: 1, Iterations: 4096, Salt: []byte("s"), SaltedPassword: []byte("p")}}}
	}, func(r kmsg.Response) int16 { return r.(*kmsg.AlterUserSCRAMCredentialsResponse).Results[0].ErrorCode },
		func(c *Cluster) (names []string) {
			for _, u := range servetest.Must(c.admin.DescribeUserSCRAMs(c.t.Context())).Sorted() {
				names = append(names, u.User)
			}
			return names
		}},
	{"AlterClientQuotas", "", func(mark string) kmsg.Request {
		return &kmsg.AlterClientQuotasRequest{Version: 1, Entries: []kmsg.AlterClientQuotasRequestEntry{{
			Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "client-id", Name: &mark}}, Ops: []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: 1000}}}}}
	}, func(r kmsg.Response) int16 { return r.(*kmsg.AlterClientQuotasResponse).Entries[0].ErrorCode },
		func(c *Cluster) (names []string) {
			for _, q := range servetest.Must(c.admin.DescribeClientQuotas(c.t.Context(), false, []kadm.DescribeClientQuotaComponent{{Type: "client-id", MatchType: kmsg.QuotasMatchTypeAny}})) {
				names = append(names, *q.Entity[0].Name)
			}
			return names
		}},
}

// result returns the code of a response. A response without an entry for the request, as after an error of the whole request, is no
// success.
func (op *operation) result(resp kmsg.Response) (code int16) {
	defer func() {
		if recover() != nil {
			code = kerr.UnknownServerError.Code
		}
	}()
	return op.code(resp)
}

// unless returns the error code of a response, but 0 if the response has data.
func unless(hasData bool, code int16) int16 {
	if hasData {
		return 0
	}
	return code
}

func fetchHidden(string) kmsg.Request {
	req, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	p.PartitionMaxBytes = 1 << 20
	req.Version, req.ReplicaID, req.Topics = 12, -1, []kmsg.FetchRequestTopic{{Topic: hiddenTopic, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	return req
}

func dataRecords(c *Cluster) []string { return c.records(dataTopic) }

// records returns the values in a topic with one partition, up to a record that it adds.
func (c *Cluster) records(topic string) (values []string) {
	last := servetest.Must(c.client.ProduceSync(c.t.Context(), &kgo.Record{Topic: topic}).First())
	cl := servetest.Must(kgo.NewClient(append(slices.Clone(c.client.Opts()), kgo.ConsumeTopics(topic))...))
	defer cl.Close()
	for int64(len(values)) <= last.Offset {
		got := cl.PollFetches(c.t.Context())
		if err := got.Err(); err != nil {
			c.t.Fatal(err)
		}
		got.EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
	}
	return values
}
