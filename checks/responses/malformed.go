package responses

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/kafka/wire"
)

// repeats reports whether two elements of a list have the same key.
func repeats[T any, K comparable](list []T, key func(T) K) bool {
	seen := map[K]bool{}
	for _, e := range list {
		seen[key(e)] = true
	}
	return len(seen) < len(list)
}

func itself[T any](v T) T { return v }

func blank(s *string) bool { return s != nil && strings.TrimSpace(*s) == "" }

var softwareName = regexp.MustCompile(`^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?$`)

// malformed reports whether any part of the request is malformed: Kafka often refuses all parts then. Long because it is a
// flat switch.
func malformed(r *refusal) bool {
	switch req := r.decoded.(type) {
	case *kmsg.ApiVersionsRequest:
		return req.Version >= 3 && !(softwareName.MatchString(req.ClientSoftwareName) && softwareName.MatchString(req.ClientSoftwareVersion)) ||
			(req.ClusterID == nil) != (req.NodeID == -1)
	case *kmsg.ProduceRequest:
		return blank(req.TransactionID)
	case *kmsg.ListOffsetsRequest:
		return repeats(req.Topics, func(t kmsg.ListOffsetsRequestTopic) string { return t.Topic }) || slices.ContainsFunc(req.Topics, func(t kmsg.ListOffsetsRequestTopic) bool {
			return repeats(t.Partitions, func(p kmsg.ListOffsetsRequestTopicPartition) int32 { return p.Partition })
		})
	case *kmsg.MetadataRequest:
		return slices.ContainsFunc(req.Topics, func(t kmsg.MetadataRequestTopic) bool { return t.Topic == nil || t.TopicID != [16]byte{} }) && req.Version < 12
	case *kmsg.DescribeTopicPartitionsRequest:
		c := req.Cursor
		return c != nil && (c.Partition < 0 || len(req.Topics) > 0 &&
			!slices.ContainsFunc(req.Topics, func(t kmsg.DescribeTopicPartitionsRequestTopic) bool { return t.Topic == c.Topic }))
	case *kmsg.FindCoordinatorRequest: // the keys of share partitions are not judged
		return req.CoordinatorType != 0 && req.CoordinatorType != 1
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return malformedHeartbeat(req) || len(r.frame) > math.MaxInt16 // a name may be too long for a record
	case *kmsg.InitProducerIDRequest:
		return blank(req.TransactionalID) || (req.ProducerID == -1) != (req.ProducerEpoch == -1)
	case *kmsg.AddPartitionsToTxnRequest, *kmsg.AddOffsetsToTxnRequest, *kmsg.EndTxnRequest, *kmsg.TxnOffsetCommitRequest, *kmsg.DescribeTransactionsRequest:
		return r.name == "" && valueOf[string](r.exchange, "TransactionalID") == ""
	case *kmsg.CreateTopicsRequest:
		return repeats(req.Topics, func(t newTopic) string { return t.Topic }) || slices.ContainsFunc(req.Topics, func(t newTopic) bool {
			return t.Topic == wire.MetadataTopic || len(t.ReplicaAssignment) > 0 && (t.NumPartitions != -1 || t.ReplicationFactor != -1)
		})
	case *kmsg.CreatePartitionsRequest:
		return repeats(req.Topics, func(t kmsg.CreatePartitionsRequestTopic) string { return t.Topic })
	case *kmsg.DeleteTopicsRequest:
		return repeats(req.TopicNames, itself) || repeats(req.Topics, func(t kmsg.DeleteTopicsRequestTopic) string { return fmt.Sprint(text(t.Topic), t.TopicID) }) ||
			slices.ContainsFunc(req.Topics, func(t kmsg.DeleteTopicsRequestTopic) bool { // a name and an id may be of one topic
				return (t.Topic == nil) == (t.TopicID == [16]byte{}) || (t.Topic == nil) != (req.Topics[0].Topic == nil)
			})
	case *kmsg.DescribeConfigsRequest:
		return slices.ContainsFunc(req.Resources, func(d kmsg.DescribeConfigsRequestResource) bool { return r.badResource(d.ResourceType, d.ResourceName) })
	case *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return r.malformedAlteration()
	case *kmsg.ElectLeadersRequest:
		return req.ElectionType != 0 && req.ElectionType != 1
	case *kmsg.DescribeQuorumRequest:
		return len(req.Topics) != 1 || req.Topics[0].Topic != wire.MetadataTopic || len(req.Topics[0].Partitions) != 1
	case *kmsg.DescribeClusterRequest: // it asks a controller for brokers
		return req.Version == 0
	}
	if slices.Contains(ofOtherGroups, r.key) {
		return malformedOfOtherGroups(r) || len(r.frame) > math.MaxInt16
	}
	return malformedAccess(r)
}

func malformedHeartbeat(req *kmsg.ConsumerGroupHeartbeatRequest) bool {
	switch {
	case blank(&req.Group), blank(req.InstanceID), blank(req.RackID), blank(&req.MemberID) && (req.Version > 0 || req.MemberEpoch != 0):
		return true
	case req.MemberEpoch == 0:
		return req.RebalanceTimeoutMillis == -1 || req.Topics == nil || len(req.Topics) > 0 || len(req.SubscribedTopicNames) == 0 && text(req.SubscribedTopicRegex) == ""
	}
	return req.MemberEpoch < -2 || req.MemberEpoch == -2 && req.InstanceID == nil
}

func (r *refusal) badResource(typ kmsg.ConfigResourceType, name string) bool {
	switch typ {
	case kmsg.ConfigResourceTypeTopic:
		return name == ""
	case kmsg.ConfigResourceTypeGroupConfig, kmsg.ConfigResourceTypeClientMetrics:
		return name == "" || otherEngine(r)
	case kmsg.ConfigResourceTypeBroker, kmsg.ConfigResourceTypeBrokerLogger: // another engine may number its brokers in its own way
		return name != strconv.Itoa(int(r.node)) && (name != "" || typ != kmsg.ConfigResourceTypeBroker) || otherEngine(r)
	}
	return true
}

// listOffsetsSince has the first version of ListOffsets for each special timestamp.
var listOffsetsSince = map[int64]int16{-1: 0, -2: 0, -3: 7, -4: 8, -5: 9, -6: 11}

func unsupported(r *refusal) bool {
	switch req := r.decoded.(type) {
	case *kmsg.ApiVersionsRequest:
		return req.Version > 4
	case *kmsg.ListOffsetsRequest:
		return slices.ContainsFunc(req.Topics, func(t kmsg.ListOffsetsRequestTopic) bool {
			return slices.ContainsFunc(t.Partitions, func(p kmsg.ListOffsetsRequestTopicPartition) bool {
				since, known := listOffsetsSince[p.Timestamp]
				return p.Timestamp < 0 && (!known || req.Version < since)
			})
		})
	case *kmsg.OffsetCommitRequest:
		return req.Version < 9 && r.group(req.Group).types&^classic != 0
	case *kmsg.ConsumerGroupHeartbeatRequest, *kmsg.ConsumerGroupDescribeRequest:
		return r.inImage(func(im *image.Image) bool { return im.Feature("group.version") == 0 }) ||
			r.inSetting("group.coordinator.rebalance.protocols", func(v string) bool { return !strings.Contains(v, "consumer") })
	case *kmsg.ListConfigResourcesRequest:
		return slices.ContainsFunc(req.ResourceTypes, func(t int8) bool { return !slices.Contains([]int8{2, 4, 8, 16, 32}, t) })
	case *kmsg.CreateACLsRequest, *kmsg.DescribeClientQuotasRequest, *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return malformed(r)
	}
	return false
}

// withoutCode reports whether the request causes an exception in Kafka that has no error code.
func withoutCode(r *refusal) bool {
	switch req := r.decoded.(type) {
	case *kmsg.ProduceRequest:
		return badBatch(r)
	case *kmsg.MetadataRequest:
		return slices.ContainsFunc(req.Topics, func(t kmsg.MetadataRequestTopic) bool { return t.Topic == nil })
	case *kmsg.JoinGroupRequest: // a pending member cannot be static
		return req.MemberID != "" && req.InstanceID != nil && r.group(req.Group).find(req.MemberID) == nil
	case *kmsg.WriteTxnMarkersRequest:
		return markerTooLarge(r) || slices.ContainsFunc(req.Markers, func(m kmsg.WriteTxnMarkersRequestMarker) bool {
			return m.ProducerID < 0 || m.ProducerEpoch < 0 || m.TransactionVersion < 0 || m.TransactionVersion > 2
		})
	case *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return malformed(r)
	case *kmsg.DescribeDelegationTokenRequest, *kmsg.DescribeUserSCRAMCredentialsRequest: // a controller advertises them without a handler
		return true
	}
	return false
}

func badEndpointType(r *refusal) bool {
	t := r.decoded.(*kmsg.DescribeClusterRequest).EndpointType
	return t != 1 && t != 2
}

func otherCluster(r *refusal) bool {
	id := valueOf[*string](r.exchange, "ClusterID")
	return id != nil && (*id != r.cfg.ClusterID || otherEngine(r))
}

// otherNode reports whether the client expects another cluster or node at this address (KIP-1242).
func otherNode(r *refusal) bool {
	id := r.decoded.(*kmsg.ApiVersionsRequest).NodeID
	return otherCluster(r) || id != -1 && id != r.node
}
