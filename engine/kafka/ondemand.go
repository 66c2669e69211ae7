package kafka

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/ondemand"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// DisturbedAPIs returns the keys of the APIs for which there may be rules: those that every release supports, and those that
// clients of share groups send. A client cannot use its connection without ApiVersions and the requests for SASL.
func DisturbedAPIs() (keys []int16) {
	for _, a := range releases[Release43].apis(clientAPIs()) {
		switch k := kmsg.Key(a.key); {
		case k == kmsg.ApiVersions, k == kmsg.SASLHandshake, k == kmsg.SASLAuthenticate:
		case k >= kmsg.InitializeShareGroupState && k <= kmsg.StreamsGroupDescribe: // for share coordinators and streams groups
		default:
			keys = append(keys, a.key)
		}
	}
	return keys
}

// disturbance is what rules have decided about a request.
type disturbance struct {
	delay  *ondemand.Rule   // the rule with the longest delay; nil: none
	errors []*ondemand.Rule // of a produce request, or of one in a share session
}

// slowDown sets the delay and the throttle time of a rule.
func (r *request) slowDown(x *ondemand.Rule) {
	if was := r.disturbance.delay; x.Delay > 0 && (was == nil || x.Delay > was.Delay) {
		r.disturbance.delay = x
	}
	r.throttleMs = max(r.throttleMs, int32(x.Throttle.Ms()))
}

// rules returns the rules that can match a request. Those with an error come last, because they may end the request.
func (r *request) rules() (list []*ondemand.Rule) {
	r.b.dropEndedRules()
	for _, fails := range [...]bool{false, true} {
		for _, x := range r.b.disturbances {
			if fails == (x.Error != 0) && r.matches(x) {
				list = append(list, x)
			}
		}
	}
	return list
}

// matches reports whether a rule can match the request, by its sender, its listener and its header.
func (r *request) matches(x *ondemand.Rule) bool {
	if x.Host != "" && (x.Host != r.subject.Host || !ondemand.CanGet(r.body, x.Error)) {
		return false
	}
	return !x.Isolate && x.Listeners.Has(r.conn.listener == controllerListener) && x.Matches(r.hdr.Key, r.hdr.ClientID)
}

// disturb applies the rules before the handler gets the request. A part of a request gets the error of only one rule, so
// the next rule remains for the retry. disturb returns false if it has sent the response.
func (r *request) disturb() bool {
	if slices.ContainsFunc(r.b.disturbances, func(x *ondemand.Rule) bool { return x.Isolate }) && r.fromOtherNode() {
		r.closeConnection("this node is cut off")
		return false
	}
	if kmsg.Key(r.hdr.Key) == kmsg.Fetch && r.conn.listener != controllerListener {
		return true // see delayedFetch.disturb: a session has partitions that are not in the request
	}
	if key := kmsg.Key(r.hdr.Key); key == kmsg.ShareFetch || key == kmsg.ShareAcknowledge {
		return true // see disturbShares
	}
	intact := r.body // the parts without an error
	for _, x := range r.rules() {
		hit, rest := x.Split(intact, func(id [16]byte) string { return r.b.topicName("", id, true) })
		if hit == nil || !x.Affects() {
			continue
		}
		if r.slowDown(x); x.Error == 0 {
			continue
		}
		if !r.fail(x, hit, rest) {
			return false
		}
		if intact = rest; intact == nil {
			break
		}
	}
	return true
}

// fromOtherNode reports whether another broker or controller has sent the request.
func (r *request) fromOtherNode() bool {
	client := r.client().ID
	return (r.conn.listener == controllerListener || ondemand.FromBroker(client)) && !strings.HasPrefix(client, r.b.clientID(""))
}

// fail gives an error to the part of a request that a rule matches. The handler gets the rest.
func (r *request) fail(x *ondemand.Rule, hit, rest kmsg.Request) bool {
	code := wire.CodeFor(kmsg.Key(r.hdr.Key), r.hdr.Version, x.Error)
	switch req := hit.(type) {
	case *kmsg.ProduceRequest:
		r.disturbance.errors = append(r.disturbance.errors, x)
		if followsAppend(x) {
			r.whenAnswered(func(resp kmsg.Response) { r.failAppended(resp.(*kmsg.ProduceResponse), x) })
		}
		return true
	case *kmsg.ListPartitionReassignmentsRequest: // only the response has an error
		r.Respond(errorResponse(req, code))
		return false
	case *kmsg.MetadataRequest:
		r.whenAnswered(func(resp kmsg.Response) { failMetadata(resp.(*kmsg.MetadataResponse), x) })
		return true
	case *kmsg.AddPartitionsToTxnRequest: // all partitions or none
		if req.Version >= 4 {
			r.Respond(failedTransactions(req, code))
			return false
		}
		resp := errorResponse(req, code)
		if rest != nil {
			ondemand.Merge(resp, errorResponse(rest, kerr.OperationNotAttempted.Code))
		}
		r.Respond(resp)
		return false
	}
	resp := errorResponse(hit, code)
	if x.AfterEffect {
		r.whenAnswered(func(answer kmsg.Response) { ondemand.ReplaceSuccess(answer, resp) })
		return true
	}
	if x.Topic != "" || len(x.Partitions) > 0 {
		resp = ondemand.Errors(hit, code, true)
	}
	if rest == nil {
		r.Respond(resp)
		return false
	}
	r.body = rest
	r.whenAnswered(func(answer kmsg.Response) { ondemand.Merge(answer, resp) })
	return true
}

// failedTransactions returns the response of a coordinator to another broker, with an error for each partition.
func failedTransactions(req *kmsg.AddPartitionsToTxnRequest, code int16) kmsg.Response {
	resp := kmsg.NewPtrAddPartitionsToTxnResponse()
	for i := range req.Transactions {
		txn := kmsg.AddPartitionsToTxnResponseTransaction{TransactionalID: req.Transactions[i].TransactionalID}
		for _, in := range req.Transactions[i].Topics {
			t := kmsg.AddPartitionsToTxnResponseTransactionTopic{Topic: in.Topic}
			for _, id := range in.Partitions {
				t.Partitions = append(t.Partitions, kmsg.AddPartitionsToTxnResponseTransactionTopicPartition{Partition: id, ErrorCode: code})
			}
			txn.Topics = append(txn.Topics, t)
		}
		resp.Transactions = append(resp.Transactions, txn)
	}
	return resp
}

// followsAppend reports whether a broker returns the error of a rule for a produce request after it has appended the records.
func followsAppend(x *ondemand.Rule) bool {
	return x.AfterEffect || x.Error == kerr.RequestTimedOut.Code || x.Error == kerr.NotEnoughReplicasAfterAppend.Code
}

// produceError returns the error on demand that prevents the append to a partition.
func (r *request) produceError(topic string, partition int32) int16 {
	if x := r.produceRule(topic, partition); x != nil && !followsAppend(x) {
		return x.Error
	}
	return 0
}

// produceRule returns the rule that gives an error to a partition of a produce request; nil if there is none.
func (r *request) produceRule(topic string, partition int32) *ondemand.Rule {
	for _, x := range r.disturbance.errors {
		if x.Covers(topic, partition) {
			return x
		}
	}
	return nil
}

// failAppended gives partitions an error that a broker returns after it has appended the records.
func (r *request) failAppended(resp *kmsg.ProduceResponse, x *ondemand.Rule) {
	for i := range resp.Topics {
		t := &resp.Topics[i]
		topic := r.b.topicName(t.Topic, t.TopicID, t.Topic == "")
		for j := range t.Partitions {
			if p := &t.Partitions[j]; p.ErrorCode == 0 && r.produceRule(topic, p.Partition) == x {
				p.ErrorCode = x.Error
			}
		}
	}
}

// failMetadata gives an error to topics, or to single partitions of them.
func failMetadata(resp *kmsg.MetadataResponse, x *ondemand.Rule) {
	if x.Error == xkerr.RebootstrapRequired.Code {
		resp.ErrorCode = x.Error
		return
	}
	for i := range resp.Topics {
		t := &resp.Topics[i]
		if x.Topic != "" && (t.Topic == nil || *t.Topic != x.Topic) {
			continue
		}
		if len(x.Partitions) == 0 {
			t.ErrorCode, t.Partitions = x.Error, []kmsg.MetadataResponseTopicPartition{}
			continue
		}
		for j := range t.Partitions {
			if p := &t.Partitions[j]; slices.Contains(x.Partitions, p.Partition) {
				if p.ErrorCode = x.Error; x.Error == kerr.LeaderNotAvailable.Code {
					p.Leader = -1
				}
			}
		}
	}
}

// disturb applies the rules to the partitions of a fetch request, including those of its session.
func (f *delayedFetch) disturb() {
	var failed []*ondemand.Rule
	for _, x := range f.r.rules() {
		covers := func(s *fetchSlot) bool { return s.coveredBy(x) && !slices.ContainsFunc(failed, s.coveredBy) }
		if !slices.ContainsFunc(f.slots, covers) || !x.Affects() {
			continue
		}
		f.r.slowDown(x)
		f.resp.ThrottleMillis = f.r.throttleMs
		switch x.Error {
		case 0:
			continue
		case kerr.FetchSessionIDNotFound.Code, kerr.InvalidFetchSessionEpoch.Code, kerr.FetchSessionTopicIDError.Code:
			f.resp.ErrorCode = x.Error
			f.releaseSlots()
			return
		}
		for _, s := range f.slots {
			if covers(s) {
				s.part, s.code, s.sameArgs = nil, x.Error, false
			}
		}
		failed = append(failed, x)
	}
}

func (s *fetchSlot) coveredBy(x *ondemand.Rule) bool {
	if s.topic != nil {
		return x.Covers(s.topic.Name, s.key.Partition)
	}
	return x.Covers(s.key.Topic, s.key.Partition)
}
