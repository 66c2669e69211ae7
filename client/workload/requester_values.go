package workload

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
)

const (
	requesterRecords = 2    // in a batch
	noNode           = 9999 // the id of no broker or controller
)

// requesterValues replace values of package requests that are illegal, wait too long, or would affect other clients.
var requesterValues = map[string][]any{
	"TimeoutMillis": {1000}, "TransactionTimeoutMillis": {300, 2000}, "SessionTimeoutMillis": {1000, 6000},
	"ReplicaID": {-1}, "Fetch.ID": {-1}, "Fetch.ClusterID": {nil}, "AllowAutoTopicCreation": {false}, "CoordinatorType": {0, 1},
	"UnregisterBroker.BrokerID": {noNode}, "VoterID": {noNode}, "RemoveRaftVoter.VoterDirectoryID": {[16]byte{15: 77}},
	"ResourceType": {2}, "DescribeConfigs.ResourceType": {2, 2, 2, 4, 32}, "ResourceTypes": {2, 4, 8, 16, 32}, "Op": {0, 0, 0, 1, 2, 3},
	"ResourcePatternType": {3, 4}, "Operation": {2, 3, 4, 8}, "PermissionType": {2, 3}, "Principal": {"User:random"},
	"DescribeACLs.ResourceType": {1, 2}, "DescribeACLs.ResourcePatternType": {1, 2, 3}, "DescribeACLs.Principal": {nil, nil, "User:random"},
	"DescribeACLs.Operation": {1, 1, 3}, "DescribeACLs.PermissionType": {1, 1, 3},
	"DeleteACLs.ResourcePatternType": {1, 3}, "DeleteACLs.Operation": {1, 3},
	"PrincipalType": {"User"}, "PrincipalName": {"random"},
	"MaxLifetimeMillis": {-1, 2000}, "RenewTimeMillis": {-1, 2000}, "ExpiryPeriodMillis": {-1, 2000},
	"Feature": {"metadata.version", "transaction.version", "group.version"}, "MaxVersionLevel": {0, 1, 2, 30},
	// A marker from a client ends a transaction without its coordinator, so it is for a producer that has none.
	"WriteTxnMarkers.ProducerID": {requests.NoProducer + 1}, "Committed": {false},
}

// values implements requests.Generator.Override.
func (w *requester) values(api, field string) (requests.Values, bool) {
	list := requesterValues[api+"."+field]
	switch {
	case list != nil:
	case field == "ValidateOnly":
		list = []any{w.reads}
	case field == "ReplicationFactor" && !w.reads:
		list = []any{w.cfg.Replicas}
	case field == "TransactionTimeoutMillis" && w.run.Retries != nil:
		// It also limits the writes of the coordinator, and followers may take replica.fetch.wait.max.ms to fetch them.
		list = []any{2000}
	case field == "HMAC":
		list = []any{w.token}
	case field == "TransactionID":
		list = []any{nil, w.name("xxxy")}
	default:
		list = requesterValues[field]
	}
	return requests.Values{Usual: list}, list != nil
}

// replicas returns distinct brokers. If too few are known, the request gets an error.
func (w *requester) replicas() []int32 {
	brokers := w.a.Cluster().Brokers()
	w.rng.Shuffle(len(brokers), func(i, j int) { brokers[i], brokers[j] = brokers[j], brokers[i] })
	return append(brokers, noNode)[:min(w.cfg.Replicas, len(brokers)+1)]
}

// confine sets the fields that depend on each other. Long because it is a flat switch.
func (w *requester) confine(req kmsg.Request) {
	switch req := req.(type) {
	case *kmsg.MetadataRequest:
		if req.Version < 4 { // these versions create the topics that they name
			req.Topics = nil
		}
	case *kmsg.ProduceRequest:
		if w.known.Producer == requests.NoProducer {
			req.TransactionID = nil
		}
		for _, t := range req.Topics {
			for i := range t.Partitions {
				w.known.Sequence = w.sequences[w.sequenceOf(t.Topic, t.Partitions[i].Partition)]
				t.Partitions[i].Records = w.known.Batch(requesterRecords, pick(w.rng, []bool{false, true}))
			}
		}
	case *kmsg.InitProducerIDRequest:
		if req.ProducerID == -1 || req.ProducerEpoch == -1 {
			req.ProducerID, req.ProducerEpoch = -1, -1
		}
	case *kmsg.JoinGroupRequest: // the client waits for the response
		req.RebalanceTimeoutMillis = 300
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if req.MemberEpoch == 0 {
			req.Topics, req.MemberID = []kmsg.ConsumerGroupHeartbeatRequestTopic{}, w.name("mn")
		} else if req.MemberID = w.known.Member; w.rng.Chance(1, 4) {
			req.MemberEpoch = -1
		}
	case *kmsg.CreateTopicsRequest:
		for i := range req.Topics {
			t := &req.Topics[i]
			for j := range t.ReplicaAssignment {
				t.NumPartitions, t.ReplicationFactor, t.ReplicaAssignment[j].Replicas = -1, -1, w.replicas()
			}
		}
	case *kmsg.CreatePartitionsRequest:
		for _, t := range req.Topics {
			for i := range t.Assignment {
				t.Assignment[i].Replicas = w.replicas()
			}
		}
	case *kmsg.AlterPartitionAssignmentsRequest:
		for _, t := range req.Topics {
			for i := range t.Partitions {
				t.Partitions[i].Replicas = pick(w.rng, [][]int32{nil, w.replicas(), w.replicas()})
			}
		}
	case *kmsg.DescribeConfigsRequest:
		for i := range req.Resources {
			if r := &req.Resources[i]; r.ResourceType == kmsg.ConfigResourceTypeBroker {
				r.ResourceName = pick(w.rng, []string{"", strconv.Itoa(int(w.node))})
			}
		}
	case *kmsg.DescribeClientQuotasRequest:
		for i := range req.Components {
			if c := &req.Components[i]; c.MatchType != kmsg.QuotasMatchTypeExact {
				c.Match = nil
			}
		}
	}
}
