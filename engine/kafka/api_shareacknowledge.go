package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group"
	"trial/engine/kafka/internal/share"
	"trial/engine/kafka/internal/share/state"
	"trial/internal/kafka/xkerr"
)

// shareRequest has what ShareAcknowledge and ShareFetch have in common.
type shareRequest struct {
	*request
	session *share.Session
	parts   []*sharePart
	index   map[share.TP]*sharePart
}

// sharePart is a partition of a request or of its response.
type sharePart struct {
	share.Fetched
	acks     []share.Ack
	acked    state.Result
	reported bool // the response contains it
}

// newShareRequest checks the group and the member. It returns nil if it has refused the request.
func newShareRequest(r *request, id, member *string) *shareRequest {
	switch {
	case id != nil && !r.allowedGroup(kmsg.ACLOperationRead, *id):
		r.refuse(kerr.GroupAuthorizationFailed)
	case id == nil || member == nil || !group.ValidShareMemberID(*member):
		r.refuse(kerr.InvalidRequest)
	default:
		return &shareRequest{request: r, index: map[share.TP]*sharePart{}}
	}
	return nil
}

// continueSession finds the session. It returns false if it has refused the request.
func (r *shareRequest) continueSession(id, member string, epoch int32) bool {
	var code int16
	r.session, code = r.b.shares().Continue(id, member, epoch)
	return code == 0 || r.refuse(xkerr.TypedErrorForCode(code))
}

// part returns the entry of a partition, and adds it if necessary.
func (r *shareRequest) part(topic [16]byte, partition int32) *sharePart {
	tp := share.TP{Topic: topic, Partition: partition}
	if r.index[tp] == nil {
		r.index[tp] = &sharePart{Fetched: share.Fetched{TP: tp}}
		r.parts = append(r.parts, r.index[tp])
	}
	return r.index[tp]
}

func (r *shareRequest) mayRead(topic string) bool {
	return r.allowedTopic(kmsg.ACLOperationRead, topic)
}

// acknowledge makes the acknowledgements of all partitions, and closes the session if the epoch says so. Then it
// calls then, unless the connection has ended.
func (r *shareRequest) acknowledge(epoch int32, renews bool, then func()) {
	all := newPending(func() {
		if epoch == share.ClosingEpoch {
			r.session.Close()
		}
		if !r.dropped() {
			then()
		}
	})
	some := false
	for _, p := range r.parts {
		switch t := r.b.image.TopicByID(p.Topic); {
		case t == nil:
			p.acked.Code = kerr.UnknownTopicID.Code
		case !share.ValidAcks(p.acks, renews):
			p.acked.Code = kerr.InvalidRequest.Code
		case !r.mayRead(t.Name):
			p.acked.Code = kerr.TopicAuthorizationFailed.Code
		case t.Partition(p.Partition) == nil:
			p.acked.Code = kerr.UnknownTopicOrPartition.Code
		case len(p.acks) > 0 && r.errorOnDemand(p.TP) != 0:
			p.acked.Code = r.errorOnDemand(p.TP)
		case len(p.acks) > 0:
			some = true
			all.add()
			r.session.Acknowledge(p.TP, p.acks, func(res state.Result) { p.acked = res; all.done() })
		}
	}
	for _, p := range r.parts {
		p.reported = some || p.acked.Code != 0
	}
	all.done()
}

// reportedByTopic returns the partitions of the response.
func (r *shareRequest) reportedByTopic() (topics [][]*sharePart) {
	index := map[[16]byte]int{}
	for _, p := range r.parts {
		if !p.reported {
			continue
		}
		if _, known := index[p.Topic]; !known {
			index[p.Topic], topics = len(topics), append(topics, nil)
		}
		topics[index[p.Topic]] = append(topics[index[p.Topic]], p)
	}
	return topics
}

// currentLeader returns the leader for a partition with NOT_LEADER_OR_FOLLOWER, and adds its address to nodes
// (KIP-951). For other partitions Kafka sends zeros, also if only the acknowledgements of a fetch have that error.
func (r *shareRequest) currentLeader(p *sharePart, code int16, nodes *[]kmsg.ShareFetchResponseNodeEndpoint) (id, epoch int32) {
	if code != kerr.NotLeaderForPartition.Code {
		return 0, 0
	}
	reg := r.b.image.TopicByID(p.Topic).Partition(p.Partition)
	if reg == nil {
		return -1, -1
	}
	leader := r.b.image.Broker(reg.Leader)
	host, port, ok := r.endpoint(leader)
	if ok && !slices.ContainsFunc(*nodes, func(n kmsg.ShareFetchResponseNodeEndpoint) bool { return n.NodeID == leader.ID }) {
		*nodes = append(*nodes, kmsg.ShareFetchResponseNodeEndpoint{NodeID: leader.ID, Host: host, Port: port, Rack: leader.Rack})
	}
	return reg.Leader, reg.LeaderEpoch
}

// handleShareAcknowledge answers ShareAcknowledge 1-2.
func handleShareAcknowledge(plain *request) {
	req := plain.body.(*kmsg.ShareAcknowledgeRequest)
	r := newShareRequest(plain, req.GroupID, req.MemberID)
	if r == nil || !r.continueSession(*req.GroupID, *req.MemberID, req.ShareSessionEpoch) {
		return
	}
	for _, t := range req.Topics {
		for _, in := range t.Partitions {
			p := r.part(t.TopicID, in.Partition)
			for _, a := range in.AcknowledgementBatches {
				p.acks = append(p.acks, share.Ack{First: a.FirstOffset, Last: a.LastOffset, Types: a.AcknowledgeTypes})
			}
		}
	}
	if r.b.disturbances != nil && !r.disturbShares(*req.GroupID, nil) {
		return
	}
	r.acknowledge(req.ShareSessionEpoch, req.IsRenewAck, r.respondToAcknowledge)
}

func (r *shareRequest) respondToAcknowledge() {
	resp := kmsg.NewPtrShareAcknowledgeResponse()
	resp.AcquisitionLockTimeoutMillis = int32(r.session.LockDuration().Ms())
	var nodes []kmsg.ShareFetchResponseNodeEndpoint
	for _, parts := range r.reportedByTopic() {
		t := kmsg.ShareAcknowledgeResponseTopic{TopicID: parts[0].Topic}
		for _, p := range parts {
			out := kmsg.ShareAcknowledgeResponseTopicPartition{Partition: p.Partition, ErrorCode: p.acked.Code, ErrorMessage: p.acked.NullableMessage()}
			out.CurrentLeader.LeaderID, out.CurrentLeader.LeaderEpoch = r.currentLeader(p, p.acked.Code, &nodes)
			t.Partitions = append(t.Partitions, out)
		}
		resp.Topics = append(resp.Topics, t)
	}
	for _, n := range nodes {
		resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.ShareAcknowledgeResponseNodeEndpoint(n))
	}
	r.Respond(resp)
}
