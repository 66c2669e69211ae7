package requests

import (
	"encoding/binary"
	"math"
	"reflect"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	records "trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

func topicName(g *Generator) any { return g.Name("aaab") }
func groupName(g *Generator) any { return g.Name("gggh") }
func txnName(g *Generator) any   { return g.Name("xxxy") }

var (
	topicValues = Values{[]any{Made(topicName)}, []any{Made(func(g *Generator) any { return g.Name("z") }), "", ".", "..", "a b", "\u00fc",
		Made(func(g *Generator) any { return strings.Repeat("l", 242) + g.Suffix }), strings.Repeat("l", 250), "__cluster_metadata"}}
	groupValues   = Values{[]any{Made(groupName)}, []any{Made(func(g *Generator) any { return g.Name("k") }), ""}}
	txnValues     = Values{[]any{Made(txnName)}, []any{""}}
	topicIDValues = Values{[]any{Late(idOfTopic)}, []any{[16]byte{}, [16]byte{15: 1}, [16]byte{15: 77}}}
	noTopicID     = Values{[]any{[16]byte{}}, []any{Late(func(k *Known, _ reflect.Value) any { return k.AnyTopicID() }), [16]byte{15: 77}}}
	int32Edges    = []any{-1, -2, 0, 1, 2, math.MaxInt32, math.MinInt32}
	epochValues   = Values{[]any{-1, -1, 0}, []any{1, 5, -2, math.MaxInt32}}
	memberValues  = Values{[]any{Late(func(k *Known, _ reflect.Value) any { return k.Member })}, []any{"", "nobody"}}
	waits         = Values{[]any{60000}, []any{math.MaxInt32}}
	flags         = Values{[]any{false, true}, nil}
	producerID    = Values{[]any{Late(func(k *Known, _ reflect.Value) any { return k.Producer })}, []any{-1, 0, 99999, int64(math.MaxInt64)}}
	producerEpoch = Values{[]any{Late(func(k *Known, _ reflect.Value) any { return k.Epoch })}, []any{-1, 0, 1, 7, math.MaxInt16}}
	brokers       = Values{[]any{1}, []any{0, 7, -1, math.MaxInt32}}
	principal     = Values{[]any{"User:u"}, []any{"", "u", ":", "Group:u"}}
	enum          = Values{[]any{0, 1, 2, 3}, []any{-1, 4, 5, 8, 12, 16, 32, 64, 127}}
)

// sameMember is the member that joined last, if there is one.
var sameMember = Late(func(k *Known, _ reflect.Value) any { return k.Member })

func idOfTopic(k *Known, in reflect.Value) any {
	name := in.FieldByName("Topic")
	if name.Kind() == reflect.Pointer {
		if name.IsNil() {
			return k.AnyTopicID()
		}
		name = name.Elem()
	}
	if !name.IsValid() {
		return k.AnyTopicID()
	}
	return k.TopicID(name.String())
}

// fields lists the values by field name, or by API and field name. An integer field
// without an entry gets its default or a limit of its type.
var fields = map[string]Values{
	"Topic":                topicValues,
	"TopicID":              topicIDValues,
	"TopicNames":           topicValues,
	"SubscribedTopicNames": topicValues,
	"Metadata.Topic":       {topicValues.Usual, append([]any{nil}, topicValues.Edge...)},
	"Metadata.TopicID":     noTopicID,
	"DeleteTopics.Topic":   {topicValues.Usual, []any{nil, "", "a b", "nope"}},
	"DeleteTopics.TopicID": noTopicID,

	"Group": groupValues, "Groups": groupValues, "GroupID": groupValues, "GroupIDs": groupValues,
	"CoordinatorKey": groupValues, "CoordinatorKeys": groupValues,
	"CoordinatorType":    {[]any{0, 0, 1}, []any{2, -1, 3}},
	"MemberID":           memberValues,
	"JoinGroup.MemberID": {[]any{"", sameMember, sameMember, sameMember}, []any{"nobody"}},
	"InstanceID":         {[]any{nil, nil, nil, "i"}, []any{"", "j"}},
	"Generation":         {[]any{Late(func(k *Known, _ reflect.Value) any { return k.Generation })}, []any{-1, 0, 1, 9}},
	"MemberEpoch":        {[]any{Late(func(k *Known, _ reflect.Value) any { return k.MemberEpoch })}, []any{-1, -2, 0, 1, 9, -3}},

	"ConsumerGroupHeartbeat.MemberID":    {[]any{Made(func(g *Generator) any { return g.Name("mn") }), ""}, []any{strings.Repeat("m", 40)}},
	"ConsumerGroupHeartbeat.MemberEpoch": {[]any{0, Late(func(k *Known, _ reflect.Value) any { return k.MemberEpoch })}, []any{-1, -2, 1, 9, -3}},
	"SubscribedTopicRegex":               {[]any{nil}, []any{"", "none.*", "("}},
	"ServerAssignor":                     {[]any{nil, "range", "uniform"}, []any{"", "sticky"}},

	"SessionTimeoutMillis":   {[]any{RebalanceMs}, []any{0, -1, 999, 1800001}},
	"RebalanceTimeoutMillis": {[]any{RebalanceMs}, []any{0, -1}},
	"ProtocolType":           {[]any{"consumer"}, []any{"", "connect", nil}},
	"Protocol":               {[]any{"range"}, []any{"", nil, "sticky"}},
	"JoinGroup.Name":         {[]any{"range", "roundrobin"}, []any{"", "own"}},
	"JoinGroup.Metadata":     {[]any{Made(subscription)}, []any{nil, []byte{1}}},
	"MemberAssignment":       {[]any{Made(assignment)}, []any{nil, []byte{1}}},
	"Reason":                 {[]any{nil}, []any{"", "why"}},
	"StatesFilter":           {[]any{"Stable", "Empty"}, []any{"", "empty", "nope"}},
	"TypesFilter":            {[]any{"classic", "consumer"}, []any{"", "Classic", "nope"}},

	"DescribeTopicPartitions.Partition": {[]any{0, 1}, []any{-1, 2}}, // Kafka adds 1 to it without an overflow check
	"Partition":                         {[]any{0, 0, 1}, []any{-1, 2, math.MaxInt32}}, "Partitions": {[]any{0, 1}, []any{-1, 2, math.MaxInt32}},
	"Offset": {[]any{0, 1, 2}, []any{-1, -2, 7, int64(math.MaxInt64)}}, "FetchOffset": {[]any{0, 0, 1}, []any{-1, 7, int64(math.MaxInt64)}},
	"LogStartOffset": {[]any{-1}, []any{0, 5}}, "HighWatermark": {[]any{int64(math.MaxInt64)}, []any{0}},
	"CurrentLeaderEpoch": epochValues, "LeaderEpoch": epochValues, "LastFetchedEpoch": {[]any{-1}, []any{0, 1}},
	"ListOffsets.Timestamp":  {[]any{-1, -2, SomeTime}, []any{-3, -4, -5, -6, -7, 0, int64(math.MaxInt64)}},
	"OffsetCommit.Timestamp": {[]any{-1}, []any{0}},
	"Metadata":               {[]any{"", "meta"}, []any{nil, strings.Repeat("m", 4096), strings.Repeat("m", 4097)}},
	"RetentionTimeMillis":    {[]any{-1}, []any{0, 1}},
	"IsolationLevel":         {[]any{0, 1}, []any{2, -1}},
	"ReplicaID":              {[]any{-1}, []any{-2, 0, 7}},
	"Fetch.ID":               {[]any{-1}, []any{7}},
	"Fetch.Epoch":            {[]any{-1}, []any{0}},
	"Fetch.ClusterID":        {[]any{nil}, []any{"", "no"}},
	"ReplicaDirectoryID":     {[]any{[16]byte{}}, nil},
	"MaxWaitMillis":          {[]any{0, 5}, []any{-1}},
	"MinBytes":               {[]any{0, 1}, []any{-1, 1000}},
	"MaxBytes":               {[]any{1 << 20}, []any{0, -1, 1, 100}},
	"PartitionMaxBytes":      {[]any{1 << 20}, []any{0, -1, 1, 100}},
	"SessionID":              {[]any{0, 0, Late(func(k *Known, _ reflect.Value) any { return k.Session })}, []any{77}},
	"SessionEpoch":           {[]any{-1, 0, Late(func(k *Known, _ reflect.Value) any { return k.SessionNext })}, []any{1, 9}},
	"Rack":                   {[]any{""}, []any{"r"}},
	"RackID":                 {[]any{nil}, []any{"", "r"}},
	"Acks":                   {[]any{-1, 1}, []any{0, 2, -2}},
	"Records":                {[]any{Late(batch)}, []any{Late(twoBatches), Late(badBatch), Late(emptyBatch), nil, []byte{}, []byte{1, 2, 3}}},
	"MaxNumOffsets":          {[]any{1}, []any{0}},

	"TransactionalID": txnValues, "TransactionalIDs": txnValues, "Produce.TransactionID": {[]any{nil}, []any{Made(txnName), ""}},
	"InitProducerID.TransactionalID": {[]any{nil, Made(txnName), Made(txnName)}, []any{""}},
	"InitProducerID.ProducerID":      {[]any{-1, -1, Late(func(k *Known, _ reflect.Value) any { return k.Producer })}, []any{0, 99999}},
	"InitProducerID.ProducerEpoch":   {[]any{-1, -1, Late(func(k *Known, _ reflect.Value) any { return k.Epoch })}, []any{0, 7}},
	"TransactionTimeoutMillis":       {[]any{60000}, []any{0, -1, 900000, 900001, math.MaxInt32}},
	"ProducerID":                     producerID, "ProducerEpoch": producerEpoch, "ProducerIDFilters": producerID,
	"WriteTxnMarkers.ProducerID": {append([]any{NoProducer + 1, NoProducer + 2}, producerID.Usual...), producerID.Edge},
	"Commit":                     flags, "Committed": flags, "VerifyOnly": flags,
	"CoordinatorEpoch": {[]any{0}, []any{-1, 5}}, "TransactionVersion": {[]any{0, 1, 2}, []any{-1, 3}},
	"StateFilters":           {[]any{"Empty", "Ongoing"}, []any{"", "empty", "nope"}},
	"DurationFilterMillis":   {[]any{-1}, []any{0, int64(math.MaxInt64)}},
	"TransactionalIDPattern": {[]any{nil}, []any{"", "x.*", "("}},

	"TimeoutMillis": waits, "ValidateOnly": flags,
	"NumPartitions": {[]any{2, 2, 1}, []any{-1, 0, -2}}, "ReplicationFactor": {[]any{1, 1, -1}, []any{0, 2, -2, math.MaxInt16}},
	"Replicas": brokers, "Count": {[]any{3, 4}, []any{0, 1, 2, -1}},
	"ElectionType": {[]any{0, 1}, []any{-1, 2}},
	"Dir":          {[]any{Late(func(k *Known, _ reflect.Value) any { return k.LogDir })}, []any{"", "/nowhere", "relative"}},

	"ResourceName": {[]any{Made(topicName)}, []any{"", "1", "7", "nope", "a b"}}, "ConfigNames": {[]any{Made(configName)}, []any{"", "nope"}},
	"AlterConfigs.Name": {[]any{Made(configName)}, []any{"", "nope"}}, "IncrementalAlterConfigs.Name": {[]any{Made(configName)}, []any{"", "nope"}},
	"CreateTopics.Name": {[]any{Made(configName)}, []any{"", "nope"}}, "Value": {[]any{Late(configValue)}, []any{nil, "", "abc", "-5"}},
	"Op": {[]any{0, 1, 2, 3}, []any{-1, 4}},

	"ResourceType": enum, "ResourcePatternType": enum, "Operation": enum, "PermissionType": enum, "ResourceTypes": enum,
	"Principal": principal, "Host": {[]any{"*"}, []any{"", "10.0.0.1"}},
	"EntityType": {[]any{"client-id", "user"}, []any{"", "ip", "nope"}}, "MatchType": {[]any{0, 1, 2}, []any{-1, 3}},
	"Match": {[]any{groupName2}, []any{nil, ""}}, "AlterClientQuotas.Type": {[]any{"client-id", "user"}, []any{"", "ip", "nope"}},
	"AlterClientQuotas.Name": {[]any{groupName2}, []any{""}}, "AlterClientQuotas.Key": {[]any{"producer_byte_rate", "consumer_byte_rate"}, []any{"", "nope", "connection_creation_rate"}},
	"AlterClientQuotas.Value":           {[]any{1_000_000_000}, []any{0, -1, math.Ldexp(1, -1)}},
	"DescribeUserSCRAMCredentials.Name": {[]any{groupName2}, []any{""}}, "AlterUserSCRAMCredentials.Name": {[]any{groupName2}, []any{""}},
	"Mechanism": {[]any{1, 2}, []any{0, 3}}, "SASLHandshake.Mechanism": {[]any{"PLAIN"}, []any{""}},
	"Iterations": {[]any{4096}, []any{0, 4095, 16385}}, "Salt": {[]any{[]byte("salt")}, []any{nil}}, "SaltedPassword": {[]any{[]byte(SaltedPassword)}, []any{nil}},

	"ClientSoftwareName": {[]any{"test"}, []any{"", "a b", "-x"}}, "ClientSoftwareVersion": {[]any{"1.0"}, []any{"", "-1"}},
	"ApiVersions.ClusterID": {[]any{nil}, nil}, "ApiVersions.NodeID": {[]any{-1}, nil},
	"EndpointType": {[]any{1}, []any{0, 2, 3}}, "ResponsePartitionLimit": {[]any{2000}, []any{0, 1, -1}},
	"Feature":                   {[]any{"metadata.version"}, []any{"", "nope", "kraft.version", "transaction.version", "group.version"}},
	"MaxVersionLevel":           {[]any{1, 30}, []any{0, -1, 2, 7, 999}},
	"UpgradeType":               {[]any{1, 2, 3}, []any{0, 4}},
	"DescribeQuorum.Topic":      {[]any{"__cluster_metadata"}, []any{"", "a"}},
	"UnregisterBroker.BrokerID": {[]any{7}, []any{-1, math.MaxInt32}},
	"VoterID":                   {[]any{7}, []any{-1}},
	"Port":                      {[]any{9}, nil},
}

// SaltedPassword is that of all generated credentials.
const SaltedPassword = "0123456789"

var groupName2 = Made(groupName)

// SomeTime is the default timestamp of generated records. It is fixed, so that all runs send
// the same records. Brokers accept such an old timestamp by default.
const SomeTime = int64(1_700_000_000_000)

// many lists the lengths of lists of structs. Other lists usually have one element.
var many = map[string][]int{
	"ReplicaAssignment": {0, 0, 0, 0, 0, 1, 2}, "CreateTopics.Configs": {0, 0, 0, 1, 2}, "Assignment": {0, 0, 0, 1, 2},
	"ForgottenTopics": {0, 0, 0, 1}, "DescribeClientQuotas.Components": {0, 1, 1, 2}, "Listeners": {1},
	"ConsumerGroupHeartbeat.Topics": {0, 0, 0, 1}, "SubscribedTopicNames": {1, 2}, "Metadata.Topics": {1, 1, 2, 0},
	"StatesFilter": {0, 0, 1}, "TypesFilter": {0, 0, 1}, "StateFilters": {0, 0, 1}, "ProducerIDFilters": {0, 0, 1},
	"ConfigNames": {0, 1, 2}, "Markers": {1, 1, 2, 3},
}

var configNames = []string{"retention.ms", "cleanup.policy", "max.message.bytes", "min.insync.replicas", "compression.type", "segment.bytes",
	"message.timestamp.type", "flush.messages", "delete.retention.ms", "retention.bytes"}

func configName(g *Generator) any { return configNames[g.IntN(len(configNames))] }

// configValue returns a valid value for the config that the same struct names.
func configValue(_ *Known, in reflect.Value) any {
	switch in.FieldByName("Name").String() {
	case "cleanup.policy":
		return "compact"
	case "compression.type":
		return "gzip"
	case "message.timestamp.type":
		return "CreateTime"
	case "min.insync.replicas":
		return "1"
	}
	return "2000000"
}

func subscription(g *Generator) any {
	m := kmsg.NewConsumerMemberMetadata()
	m.Topics = []string{g.Name("a")}
	return m.AppendTo(nil)
}

func assignment(g *Generator) any {
	m := kmsg.NewConsumerMemberAssignment()
	t := kmsg.NewConsumerMemberAssignmentTopic()
	t.Topic, t.Partitions = g.Name("a"), []int32{0, 1}
	m.Topics = append(m.Topics, t)
	return m.AppendTo(nil)
}

// Batch builds a batch of n records for k.Request. If the client has a producer id from an earlier
// response, the batch is idempotent.
func (k *Known) Batch(n int, compressed bool) []byte {
	var b records.Builder
	b.Reset(nil)
	for i := range n {
		b.Add(k.TimeMs+int64(i), []byte("k"), []byte("value"))
	}
	if k.Producer != NoProducer {
		b.SetProducer(k.Producer, k.Epoch, k.Sequence)
		k.Sequence += int32(n)
	}
	if r, ok := k.Request.(*kmsg.ProduceRequest); ok && r.TransactionID != nil {
		b.SetTransactional()
	}
	if compressed {
		b.Compress(codec.Snappy, 0)
	}
	return b.Batch()
}

func batch(k *Known, _ reflect.Value) any { return k.Batch(2, false) }
func twoBatches(k *Known, _ reflect.Value) any {
	return append(k.Batch(1, false), k.Batch(1, false)...)
}
func emptyBatch(k *Known, _ reflect.Value) any { return k.Batch(0, false) }

// badBatch has a wrong checksum.
func badBatch(k *Known, _ reflect.Value) any {
	b := k.Batch(1, false)
	binary.BigEndian.PutUint32(b[17:], 1)
	return b
}
