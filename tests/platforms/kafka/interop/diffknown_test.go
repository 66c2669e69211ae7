package interop

import (
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
)

// reason explains expected differences between the responses of some APIs. If apis is empty, it
// applies to all APIs.
type reason struct {
	why  string // text for testdata/answers.md
	apis []kmsg.Key
	fits func(d difference) bool
	ends func(d difference) bool // after such a difference the two sides have different state, so the sequence ends; nil: never
}

func always(difference) bool { return true }

// reasons lists all expected differences. Keep the entries few and general.
var reasons = []reason{
	{
		why:  "The assignors of share groups and streams groups choose among equal members and partitions by the order of hash maps in Kafka.",
		apis: []kmsg.Key{kmsg.ShareGroupHeartbeat, kmsg.ShareGroupDescribe, kmsg.StreamsGroupHeartbeat, kmsg.StreamsGroupDescribe},
		fits: func(d difference) bool {
			return strings.HasSuffix(d.path, ".Partitions") && len(d.kafka) == 1 && len(d.trial) == 1
		}, // another index, in lists of one length
		ends: always,
	},
	{
		why:  "A `metadata.version` before 4.0 is not supported.",
		apis: []kmsg.Key{kmsg.ApiVersions, kmsg.UpdateFeatures},
		fits: func(d difference) bool {
			return d.path == ".SupportedFeatures.MinVersion" && d.trial == "23" || strings.Contains(d.trial, "only supports versions 23-")
		},
	},
	{
		why:  "A broker and a controller here have one logger.",
		apis: []kmsg.Key{kmsg.DescribeConfigs},
		fits: func(d difference) bool {
			return strings.Contains(d.kafka, "Source:DYNAMIC_BROKER_LOGGER_CONFIG") && strings.Contains(d.trial, "Name:root ")
		},
	},
	{
		why:  "Kafka lists partitions with an error after the others, and then can name a topic twice in one response.",
		apis: []kmsg.Key{kmsg.Fetch},
		fits: func(d difference) bool {
			same := func(part string) bool { return strings.Count(d.kafka, part) == strings.Count(d.trial, part) }
			return d.path == ".Topics" && same("{Partition:") && same(" ErrorCode:0 ")
		},
	},
	{
		why: "A request that names a topic, a partition or a resource twice, or a topic without partitions: Kafka's hash maps keep one of them.",
		apis: []kmsg.Key{kmsg.Produce, kmsg.Fetch, kmsg.ListOffsets, kmsg.Metadata, kmsg.DeleteRecords, kmsg.AddPartitionsToTxn, kmsg.WriteTxnMarkers, kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.OffsetDelete,
			kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs},
		fits: func(d difference) bool {
			if strings.HasSuffix(d.api, "AlterConfigs") { // only controllers have such a map
				return d.path == ".Resources" && strings.Contains(d.kafka, "Duplicate resource.") && strings.Contains(d.trial, "Duplicate resource.")
			}
			other := "TopicID"
			switch {
			case d.api == "Metadata":
				other = "" // each element has only one of the two fields
			case d.step.version >= 13, d.api == "OffsetCommit" && d.step.version >= 10, d.api == "TxnOffsetCommit" && d.step.version >= 6:
				other = "Topic"
			}
			return repeats(reflect.ValueOf(d.step.req).Elem(), other)
		},
		ends: always,
	},
	{
		why:  "Kafka fails with an internal exception (UNKNOWN_SERVER_ERROR), which no client expects.",
		fits: func(d difference) bool { return strings.HasSuffix(d.path, ".ErrorCode") && d.kafka == "-1" },
		ends: always,
	},
	{
		why:  "Compressed batches have another size: the encoders are not Java's.",
		apis: []kmsg.Key{kmsg.DescribeLogDirs},
		fits: func(d difference) bool { return strings.HasSuffix(d.path, ".Size") },
	},
	{
		why:  "If one part of a request has several mistakes, Kafka reports the first one in the order of a hash map.",
		apis: []kmsg.Key{kmsg.AlterClientQuotas, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.CreateTopics, kmsg.UpdateFeatures},
		fits: func(d difference) bool {
			if d.kafka == "41" || strings.HasPrefix(d.kafka, "The active controller") || strings.HasPrefix(d.kafka, "This is not the correct controller") { // NOT_CONTROLLER: an election, see lane.late
				return false
			}
			return (strings.HasSuffix(d.path, ".ErrorMessage") || strings.HasSuffix(d.path, ".ErrorCode") && d.kafka != "0" && d.trial != "0") &&
				severalChanges(reflect.ValueOf(d.step.req).Elem())
		},
	},
	{
		why:  "Kafka responds to telemetry requests although it does not advertise them.",
		apis: []kmsg.Key{kmsg.GetTelemetrySubscriptions, kmsg.PushTelemetry},
		fits: func(d difference) bool { return d.trial == closedConn },
	},
	{
		why:  "Kafka sends no response to some wrong requests: Produce with null as records, AddPartitionsToTxn without a transaction, AlterConfigs with several resources of unknown types, JoinGroup that names a protocol twice, DescribeUserSCRAMCredentials for all users at a controller or without permission.",
		apis: []kmsg.Key{kmsg.Produce, kmsg.AddPartitionsToTxn, kmsg.AlterConfigs, kmsg.JoinGroup, kmsg.DescribeUserSCRAMCredentials},
		fits: func(d difference) bool {
			if d.kafka != noAnswer {
				return false
			}
			switch r := d.step.req.(type) {
			case *kmsg.ProduceRequest:
				return slices.ContainsFunc(r.Topics, func(t kmsg.ProduceRequestTopic) bool {
					return slices.ContainsFunc(t.Partitions, func(p kmsg.ProduceRequestTopicPartition) bool { return p.Records == nil })
				})
			case *kmsg.AddPartitionsToTxnRequest:
				return len(r.Transactions) == 0
			case *kmsg.JoinGroupRequest:
				return repeats(reflect.ValueOf(r).Elem(), "")
			case *kmsg.DescribeUserSCRAMCredentialsRequest:
				return (d.step.control || d.step.sender != asAdmin) && r.Users == nil
			}
			return strings.Count(d.trial, "Unknown resource type") > 1
		},
		ends: always,
	},
	{
		why:  "Which of a group's members gets which partition depends on the order of their ids, and these are random if the broker chooses them.",
		apis: []kmsg.Key{kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupDescribe, kmsg.SyncGroup},
		fits: func(d difference) bool { return d.anyOrder && strings.Contains(d.path, "Assignment") },
		ends: always,
	},
}

// severalChanges reports whether a request changes several configs or quotas of one resource, or several features.
func severalChanges(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Struct:
		for _, name := range []string{"Configs", "Ops", "Entity", "FeatureUpdates"} {
			if f := v.FieldByName(name); f.IsValid() && f.Len() > 1 {
				return true
			}
		}
		for _, name := range []string{"Resources", "Topics", "Entries"} {
			if f := v.FieldByName(name); f.IsValid() && severalChanges(f) {
				return true
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			if severalChanges(v.Index(i)) {
				return true
			}
		}
	}
	return false
}

// explained returns the reason for a difference, or nil if it is not expected.
func explained(d difference) *reason {
	for i := range reasons {
		r := &reasons[i]
		key := kmsg.Key(d.step.req.Key())
		if (len(r.apis) == 0 || slices.Contains(r.apis, key)) && r.fits(d) {
			return r
		}
	}
	return nil
}

// repeats reports whether a list of a request contains something twice, or an element with an
// empty list. other is the field that the request's version does not use: a topic's name or
// its id.
func repeats(v reflect.Value, other string) bool {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Name != "UnknownTags" && repeats(v.Field(i), other) {
				return true
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return false
		}
		var seen []string
		for i := range v.Len() {
			e := v.Index(i)
			if repeats(e, other) || hasEmptyList(e) {
				return true
			}
			name := requests.Identity(e, other)
			if slices.Contains(seen, name) {
				return true
			}
			seen = append(seen, name)
		}
	}
	return false
}

func hasEmptyList(v reflect.Value) bool {
	if v.Kind() != reflect.Struct {
		return false
	}
	for i := range v.NumField() {
		if f := v.Field(i); f.Kind() == reflect.Slice && f.Type().Elem().Kind() != reflect.Uint8 && f.Len() == 0 {
			return true
		}
	}
	return false
}
