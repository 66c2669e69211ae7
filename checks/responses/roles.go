package responses

import (
	"encoding/base64"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/traffic"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
)

// R5: a node refuses the requests of a role that it doesn't have. Only its own metadata counts, so a deposed leader may serve until
// it has applied its deposition.

var (
	onlyLeaders = apis{kmsg.ListOffsets, kmsg.OffsetForLeaderEpoch, kmsg.DeleteRecords, kmsg.WriteTxnMarkers, kmsg.ShareAcknowledge}
	onlyGroups  = slices.Concat(toGroups, shareResets, apis{
		kmsg.TxnOffsetCommit, kmsg.DeleteGroups, kmsg.ConsumerGroupDescribe, kmsg.ShareGroupDescribe, kmsg.StreamsGroupDescribe,
	})

	// stateErrors tell a client about its group or transaction, which only the coordinator knows.
	stateErrors = []int16{
		kerr.UnknownMemberID.Code, kerr.IllegalGeneration.Code, kerr.RebalanceInProgress.Code, kerr.FencedInstanceID.Code,
		kerr.FencedMemberEpoch.Code, kerr.StaleMemberEpoch.Code, kerr.MemberIDRequired.Code, kerr.GroupIDNotFound.Code, kerr.NonEmptyGroup.Code,
		kerr.ProducerFenced.Code, kerr.InvalidProducerIDMapping.Code, kerr.InvalidTxnState.Code, kerr.ConcurrentTransactions.Code,
		kerr.TransactionalIDNotFound.Code,
	}
)

// ofShareState reports whether an API is one that brokers send to share coordinators.
func ofShareState(key kmsg.Key) bool {
	return kmsg.InitializeShareGroupState <= key && key <= kmsg.ReadShareGroupStateSummary
}

// shard is the latest load of a coordinator's partition on a node.
type shard struct {
	leaderEpoch int32
	loaded      tick
	ended       bool
}

func (c *Checker) onCoordinatorLog(node int32, f *view.CoordinatorLog) {
	switch key := (replicaKey{f.Topic, node, f.Partition}); f.Step {
	case view.CoordinatorLoaded:
		c.shards[key] = &shard{leaderEpoch: f.LeaderEpoch, loaded: c.next()}
	case view.CoordinatorBegins, view.CoordinatorEnds:
		if s := c.shards[key]; s != nil {
			s.ended = true
		}
	}
}

// checkRole checks R5 for every part of a request that the node has served.
func (x *exchange) checkRole() {
	switch resp := x.resp.(type) {
	case *kmsg.FetchResponse:
		x.checkFetchRole(resp)
	case *kmsg.ProduceResponse:
		for i := range resp.Topics {
			t := &resp.Topics[i]
			for j := range t.Partitions {
				if p := &t.Partitions[j]; p.ErrorCode == 0 {
					x.mustLead(subject{topic: t.Topic, topicID: t.TopicID, partition: p.Partition})
				}
			}
		}
	case *kmsg.ShareFetchResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if len(p.AcquiredRecords) > 0 {
					x.mustLead(subject{topicID: t.TopicID, partition: p.Partition})
				}
			}
		}
	case *kmsg.FindCoordinatorResponse:
		x.checkFound(resp)
	case *kmsg.MetadataResponse: // frequent, and any broker serves it
	default:
		x.checkOtherRole()
	}
}

func (x *exchange) checkOtherRole() {
	switch {
	case x.request() == nil:
	case slices.Contains(onlyGroups, x.key):
		x.checkCoordinated(checks.GroupTopic)
	case slices.Contains(toTxns, x.key):
		x.checkCoordinated(checks.TxnTopic)
	case slices.Contains(onlyLeaders, x.key) || ofShareState(x.key):
		x.eachCode(func(code int16, s subject) {
			switch {
			case code != 0 || s == subject{}:
			case ofShareState(x.key):
				x.mustCoordinate(checks.ShareTopic, fmt.Sprintf("%s:%s:%d", valueOf[string](x, "GroupID"), base64.RawURLEncoding.EncodeToString(s.topicID[:]), s.partition))
			default:
				x.mustLead(s)
			}
		})
	}
}

// mustLead requires that the node has led a partition at some time during the exchange.
func (x *exchange) mustLead(s subject) {
	r := refusal{exchange: x, subject: s}
	leads := func(im *image.Image) bool {
		p := r.topicIn(im).Partition(s.partition)
		return p != nil && p.Leader == x.node
	}
	if x.r5.Evaluated++; !r.inImage(leads) {
		x.fail(x.r5, "success for %s-%d, although it is not the leader in its own metadata", r.topicName(), s.partition)
	}
}

// checkFetchRole needs no history of the metadata, which would be too costly for every fetch. So it skips a fetch during which that has changed.
func (x *exchange) checkFetchRole(resp *kmsg.FetchResponse) {
	n := &x.nodes[x.node]
	if len(resp.Topics) == 0 || n.applied > x.began {
		return
	}
	im := x.cfg.State.Image(x.node)
	for i := 0; im != nil && i < len(resp.Topics); i++ {
		t := &resp.Topics[i]
		r := refusal{exchange: x, subject: subject{topic: t.Topic, topicID: t.TopicID}}
		for j := range t.Partitions {
			got := &t.Partitions[j]
			if got.ErrorCode != 0 {
				continue
			}
			x.r5.Evaluated++
			if wire.IsMetadataTopic(t.Topic, t.TopicID) {
				if !n.leadsQuorum && n.quorumRole < x.began {
					x.fail(x.r5, "success for the metadata log, although it does not lead the quorum")
				}
				continue
			}
			switch p := r.topicIn(im).Partition(got.Partition); {
			case p != nil && p.Leader == x.node:
			case p == nil || !slices.Contains(p.Replicas, x.node):
				x.fail(x.r5, "success for %s-%d, although it has no replica in its own metadata", r.topicName(), got.Partition)
			case x.version < 11 || fromFollower(x.request()): // only newer consumers may read from a follower (KIP-392)
				x.fail(x.r5, "success for %s-%d, although it is not the leader in its own metadata", r.topicName(), got.Partition)
			}
		}
	}
}

// checkCoordinated checks the groups or transactional ids for which a response has nothing but successes and stateErrors.
func (x *exchange) checkCoordinated(topic string) {
	var served, refused []string
	x.eachCode(func(code int16, s subject) {
		if s == (subject{}) && (x.key == kmsg.AddPartitionsToTxn || x.key == kmsg.OffsetFetch && x.version < 2) {
			return // they have the errors in their partitions, of which there may be none
		}
		key := (&refusal{exchange: x, subject: s}).coordinatorKey()
		// TxnOffsetCommit also has the errors of the other coordinator.
		if code == 0 || x.key != kmsg.TxnOffsetCommit && slices.Contains(stateErrors, code) && !x.forced(code) {
			served = xslices.AppendNew(served, key)
		} else {
			refused = append(refused, key)
		}
	})
	for _, key := range served {
		if key != "" && !slices.Contains(refused, key) {
			x.mustCoordinate(topic, key)
		}
	}
}

// mustCoordinate requires that the node has led the partition of a key at some time during the exchange, and has loaded it in that
// leader epoch. A coordinator that still loads accepts any Heartbeat (GroupCoordinatorService.heartbeat).
func (x *exchange) mustCoordinate(topic, key string) {
	why := "it does not lead its partition of " + topic + " in its own metadata"
	coordinates := func(im *image.Image) bool {
		t := im.Topic(topic)
		if t == nil {
			return true
		}
		index := traffic.PartitionOf(key, int32(len(t.Partitions)))
		if t.Partitions[index].Leader != x.node {
			return false
		}
		why = "it has not loaded its partition of " + topic + " in the current leader epoch"
		s := x.shards[replicaKey{topic, x.node, index}]
		return x.key == kmsg.Heartbeat || s != nil && s.leaderEpoch >= t.Partitions[index].LeaderEpoch
	}
	if x.r5.Evaluated++; !(&refusal{exchange: x}).inImage(coordinates) {
		x.fail(x.r5, "a result for %q, although %s", key, checks.Words(why))
	}
}

// checkFound checks R3 for FindCoordinator: it names the leader of the partition of each key.
func (x *exchange) checkFound(resp *kmsg.FindCoordinatorResponse) {
	req, ok := x.request().(*kmsg.FindCoordinatorRequest)
	topics, found := []string{checks.GroupTopic, checks.TxnTopic}, resp.Coordinators
	if !ok || req.CoordinatorType < 0 || int(req.CoordinatorType) >= len(topics) {
		return
	}
	if x.version < 4 {
		found = []kmsg.FindCoordinatorResponseCoordinator{{Key: req.CoordinatorKey, NodeID: resp.NodeID, ErrorCode: resp.ErrorCode}}
	}
	for _, c := range found {
		x.agrees(func(im *image.Image) *checks.Sentence {
			t := im.Topic(topics[req.CoordinatorType])
			if c.ErrorCode != 0 || t != nil && t.Partitions[traffic.PartitionOf(c.Key, int32(len(t.Partitions)))].Leader == c.NodeID {
				return nil
			}
			return checks.Say("n%d for %q, which does not lead its partition", c.NodeID, c.Key)
		})
	}
}
