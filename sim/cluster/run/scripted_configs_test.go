package run

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/client"
	"trial/clock"
	"trial/internal/kafka/record/codec"
	"trial/sim/cluster/scripted"
)

// fieldRow is a value for a field of a configuration. Unless it is refused, it must change what the client sends or what
// its caller gets, and the run must pass.
type fieldRow struct {
	field   string
	value   any    // nil for a callback, which must be called
	refused string // part of the error
	with    fields // the other fields, also of the run to compare with
	meets   string // a fault, or an event of fieldRun.happen
	shows   string // part of what the caller gets, only with the value
}

const (
	cutOff     = "cut subject | n1 for 20s"
	brokerDown = "kill n1 for 6s"
	brokerHung = "pause n1 for 20s"
)

var (
	impatient   = fields{"RequestTimeout": 2 * clock.Second, "MetadataMaxAge": 3 * clock.Second}
	plain       = fields{"EnableIdempotence": false}
	newProtocol = fields{"Protocol": client.ConsumerProtocol}
	asAlice     = fields{"Login": client.Login{User: "alice"}}
	byHand      = fields{"ManualPoll": true}
	toFirst     = client.AssignFunc(func(m []client.Subscriber, p []client.TopicPartition) map[string][]client.TopicPartition {
		return map[string][]client.TopicPartition{m[0].ID: p}
	})
)

var commonRows = []fieldRow{
	{field: "BootstrapServers", value: []string{"n1:1"}},
	{field: "ClientID", value: "another"},
	{field: "Stream", value: "another", meets: brokerDown},
	{field: "Login", value: client.Login{User: "alice"}, meets: "users"},
	{field: "Login", value: client.Login{Password: "secret"}, refused: "needs a cluster with Users"},
	{field: "ReconnectBackoff", value: clock.Second, meets: brokerDown},
	{field: "ReconnectBackoffMax", value: 10 * clock.Second, meets: brokerDown},
	{field: "ConnectionSetupTimeout", value: clock.Second, with: impatient, meets: cutOff},
	{field: "RequestTimeout", value: 2 * clock.Second, meets: brokerHung},
	{field: "RetryBackoff", value: clock.Second, meets: brokerDown},
	{field: "RetryBackoffMax", value: 100 * clock.Millisecond, meets: brokerDown},
	{field: "MetadataMaxAge", value: clock.Second},
	{field: "MetadataRecoveryStrategy", value: client.RecoverNone, meets: brokerDown},
	{field: "MetadataRecoveryRebootstrapTrigger", value: clock.Second, with: impatient, meets: brokerHung},
	{field: "AllowAutoTopicCreation", value: true, meets: "unknown topic"},
	{field: "ClientSoftwareName", value: "another"},
	{field: "ClientSoftwareVersion", value: "2.0"},
	{field: "MaxVersions", value: []client.VersionCap{{Key: 0, Max: 7}, {Key: 1, Max: 10}, {Key: 3, Max: 10}}},
	{field: "MaxVersions", value: []client.VersionCap{{Key: 3, Max: 9}}, refused: "version 10 of Metadata"},
	{field: "MaxVersions", value: []client.VersionCap{{Key: 999}}, refused: "write an API key"},
	{field: "IDsFromNames", value: true, refused: "must stay false"},
}

var sendRows = []fieldRow{
	{field: "Partitioner", value: client.PartitionerFunc(func(_ string, _, value []byte, _ int32) int32 { return int32(value[1]-'0') % 2 }), shows: "sent to [0 1 0 1 0 1 0 1]"},
	{field: "BatchSize", value: 0},
	{field: "Linger", value: 2 * clock.Second},
	{field: "MaxInFlight", value: 1, with: fields{"BatchSize": 0}},
	{field: "MaxRequestSize", value: 400, shows: client.ErrRecordTooLarge.Error()},
	{field: "BufferMemory", value: 1000, with: fields{"BatchSize": 0, "MaxBlock": clock.Second}, meets: "hold produce from subject for 20s", shows: client.ErrBufferFull.Error()},
	{field: "Retries", value: 1, with: impatient, meets: "hold produce from subject for 20s"},
	{field: "Compression", value: codec.Snappy},
	{field: "CompressionLevel", value: 1, with: fields{"Compression": codec.Gzip}},
	{field: "CompressionLevel", value: 10, with: fields{"Compression": codec.Gzip}, refused: "between 1 and 9"},
	{field: "CompressionLevel", value: 1, refused: "needs the Compression"},
	{field: "DeliveryTimeout", value: 3 * clock.Second, with: impatient, meets: brokerHung, shows: client.ErrDeliveryTimeout.Error()},
	{field: "MaxBlock", value: clock.Second, meets: "unknown topic"},
	{field: "Careful", value: true, meets: "new topic"},
	{field: "FirstBatchAlone", value: true, with: fields{"BatchSize": 0}},
	{field: "OnAttempt", shows: `OnAttempt "v0`},
	{field: "OnSpace", with: fields{"BatchSize": 0, "BufferMemory": 1000}},
}

var producerRows = []fieldRow{
	{field: "Acks", value: client.AcksLeader, with: plain},
	{field: "EnableIdempotence", value: false},
	{field: "FirstSequence", value: 1<<31 - 3},
	{field: "FirstSequence", value: 1, with: plain, refused: "need EnableIdempotence"},
	{field: "TransactionalID", value: "t", refused: "TransactionalProducer"},
	{field: "TransactionTimeout", value: clock.Second, refused: "TransactionalProducer"},
	{field: "Renewal", value: client.RenewAlways, refused: "TransactionalProducer"},
}

var transactionRows = []fieldRow{
	{field: "Acks", value: client.AcksLeader, refused: "needs acks=all"},
	{field: "EnableIdempotence", value: false, refused: "needs enable.idempotence"},
	{field: "FirstSequence", value: 1, refused: "must be 0"},
	{field: "MaxRequestSize", value: 400, shows: client.ErrMustAbort.Error()},
	{field: "TransactionalID", value: "another"},
	{field: "TransactionalID", value: "", refused: "is empty"},
	{field: "TransactionTimeout", value: 2 * clock.Second},
	{field: "Renewal", value: client.RenewAlways, meets: "old transactions"},
	{field: "Renewal", value: 3, refused: "RenewAlways"},
}

var fetchRows = []fieldRow{
	{field: "FetchMinBytes", value: 1 << 20},
	{field: "FetchMaxWait", value: 20 * clock.Second},
	{field: "FetchMaxBytes", value: 1},
	{field: "Rack", value: "r1"},
}

var readRows = []fieldRow{
	{field: "MaxPartitionFetchBytes", value: 1},
	{field: "MaxPollRecords", value: 1},
	{field: "ReadCommitted", value: true},
	{field: "CheckCRCs", value: false, refused: "must stay true"},
	{field: "ResetRecreated", value: true, meets: "new topic"},
	{field: "OnRecord", shows: `OnRecord "v0`},
	{field: "OnPosition"},
	{field: "OnFetch"},
	{field: "ReuseFetches", value: true, with: fields{"OnFetch": nil}},
}

var consumerRows = []fieldRow{
	{field: "AutoOffsetReset", value: client.ResetLatest, meets: "seek too far"},
	{field: "OnError", with: fields{"AutoOffsetReset": client.ResetNone}, meets: "seek too far"},
}

var memberRows = []fieldRow{
	{field: "GroupID", value: "another"},
	{field: "Topics", value: []string{"orders", "bills"}},
	{field: "MaxPollInterval", value: 500 * clock.Millisecond, with: byHand},
	{field: "ManualPoll", value: true},
	{field: "OnAssigned"},
}

var groupRows = []fieldRow{
	{field: "AutoOffsetReset", value: client.ResetEarliest},
	{field: "AutoOffsetReset", value: client.ResetNone, shows: client.ErrNoOffset.Error()},
	{field: "AutoOffsetReset", value: client.ResetNone, with: newProtocol, shows: client.ErrNoOffset.Error()},
	{field: "Consumer.OnError", with: asAlice, meets: "ACLs"},
	{field: "MaxPollRecords", value: 1, with: byHand, shows: "polled 1\n"},
	{field: "Protocol", value: client.ConsumerProtocol},
	{field: "APITimeout", value: clock.Second, with: byHand, meets: brokerHung},
	{field: "InstanceID", value: "one"},
	{field: "SessionTimeout", value: 6 * clock.Second},
	{field: "HeartbeatInterval", value: clock.Second},
	{field: "Pattern", value: true, with: newProtocol},
	{field: "Pattern", value: true, refused: "needs group.protocol=consumer"},
	{field: "Assignor", value: client.RoundRobin},
	{field: "Assignor", value: client.Sticky, with: newProtocol},
	{field: "Assign", value: toFirst},
	{field: "Assign", value: toFirst, with: newProtocol, refused: "needs group.protocol=classic"},
	{field: "Assign", value: toFirst, with: fields{"Assignor": client.Sticky}, refused: "either Assign or Assignor"},
	{field: "Cooperative", value: true, with: fields{"Assign": toFirst}},
	{field: "Cooperative", value: true, refused: "CooperativeSticky"},
	{field: "OffsetRetention", value: clock.Second, meets: "stop subject for 10s"},
	{field: "OffsetRetention", value: clock.Second, with: newProtocol, refused: "offsets.retention.minutes"},
	{field: "OnAssigning"},
	{field: "OnAssigning", with: newProtocol, refused: "needs group.protocol=classic"},
	{field: "OnRevoked", meets: "stop subject for 1s"},
	{field: "OnLost", with: fields{"SessionTimeout": 6 * clock.Second}, meets: "pause subject for 10s"},
	{field: "OnLost", with: fields{"ManualPoll": true, "MaxPollInterval": 500 * clock.Millisecond}},
	{field: "OnError", with: fields{"SessionTimeout": 4 * clock.Second}},
	{field: "AutoCommit", value: false},
	{field: "AutoCommitInterval", value: clock.Second},
}

func release(scripted.ShareRecord) client.Acknowledgement { return client.Release }

var shareRows = []fieldRow{
	{field: "Explicit", value: true, with: fields{"Handle": release}},
	{field: "APITimeout", value: clock.Second, with: fields{"ManualPoll": true, "RequestTimeout": 5 * clock.Minute}, meets: "slowdisk n1 by 6s for 60s"},
	{field: "RecordLimit", value: true},
	{field: "MaxPollRecords", value: 1, with: fields{"ManualPoll": true, "RecordLimit": true}, shows: "polled 1\n"},
	{field: "OnAcknowledged", shows: `OnAcknowledged "v`},
	{field: "OnError", with: asAlice, meets: "ACLs"},
	{field: "WorkTime", value: clock.Second},
	{field: "WorkTime", value: clock.Second, with: byHand, refused: "polls by itself"},
	{field: "Handle", value: release, with: fields{"Explicit": true}},
}

// clientKind is a client of a Stage.
type clientKind struct {
	name   string
	config reflect.Type
	rows   []fieldRow
	start  func(*fieldRun) (step func(), err error)
}

var clientKinds = []clientKind{
	{"Producer", reflect.TypeFor[client.ProducerConfig](), slices.Concat(commonRows, sendRows, producerRows), (*fieldRun).producer},
	{"TransactionalProducer", reflect.TypeFor[client.ProducerConfig](), slices.Concat(commonRows, sendRows, transactionRows), (*fieldRun).transactional},
	{"Consumer", reflect.TypeFor[client.ConsumerConfig](), slices.Concat(commonRows, fetchRows, readRows, consumerRows), (*fieldRun).consumer},
	{"GroupConsumer", reflect.TypeFor[scripted.GroupConsumerConfig](), slices.Concat(commonRows, fetchRows, readRows, memberRows, groupRows), (*fieldRun).member},
	{"ShareConsumer", reflect.TypeFor[scripted.ShareConsumerConfig](), slices.Concat(commonRows, fetchRows, memberRows, shareRows), (*fieldRun).sharer},
}

func TestEachFieldHasAnEffectOrIsRefused(t *testing.T) {
	for _, kind := range clientKinds {
		without := map[string]*fieldRun{}
		for _, row := range kind.rows {
			t.Run(kind.name+"/"+row.field, func(t *testing.T) {
				got, err := runWithFields(t, smallPlan(t), kind, row.meets, row.with, fields{row.field: row.value})
				if row.refused != "" {
					if err == nil || !strings.Contains(err.Error(), row.refused) {
						t.Errorf("got %v, want %q", err, row.refused)
					}
					return
				}
				ok(t, err)
				key := fmt.Sprint(row.with, row.meets)
				if without[key] == nil {
					without[key], err = runWithFields(t, smallPlan(t), kind, row.meets, row.with)
					ok(t, err)
				}
				before, after := without[key].seen.String(), got.seen.String()
				if before == after && without[key].requests == got.requests {
					t.Error("the value has no effect")
				}
				if row.shows != "" && (!strings.Contains(after, row.shows) || strings.Contains(before, row.shows)) {
					t.Errorf("want %q with the value, and only then:\n%.600s", row.shows, after)
				}
			})
		}
	}
}

func TestEachFieldHasARow(t *testing.T) {
	for _, kind := range clientKinds {
		config := reflect.New(kind.config).Elem()
		var check func(reflect.Value)
		check = func(part reflect.Value) {
			for f, v := range part.Fields() {
				if strings.HasSuffix(f.Type.Name(), "Config") {
					check(v)
				} else if !slices.ContainsFunc(kind.rows, func(r fieldRow) bool { return fieldOf(config, r.field).Addr().Equal(v.Addr()) }) {
					t.Errorf("%s: %s of %v has no row", kind.name, f.Name, part.Type())
				}
			}
		}
		check(config)
	}
}
