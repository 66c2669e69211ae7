package kafka

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/ondemand"
	"trial/internal/timers"
)

// Disturb replaces the rules for requests that get an error or a late response on demand. Without
// rules requests are as fast as before.
func (b *Broker) Disturb(rules []*ondemand.Rule) {
	b.disturbances = nil
	for _, x := range rules {
		if !x.Over() {
			b.disturbances = append(b.disturbances, x)
		}
	}
}

// AddDisturbance adds a rule to those of Disturb.
func (b *Broker) AddDisturbance(x *ondemand.Rule) { b.Disturb(append(b.disturbances, x)) }

// DisturbedAPIs returns the keys of the APIs for which there may be rules: those that are supported, except
// ApiVersions and those for SASL, without which a client cannot use its connection.
func DisturbedAPIs() (keys []int16) {
	for _, a := range clientAPIs() {
		if k := kmsg.Key(a.key); k != kmsg.ApiVersions && k != kmsg.SASLHandshake && k != kmsg.SASLAuthenticate && !unsupported(k) {
			keys = append(keys, a.key)
		}
	}
	return keys
}

// unsupported reports whether an API belongs to share groups or streams groups.
func unsupported(k kmsg.Key) bool {
	return strings.Contains(k.Name(), "Share") || strings.Contains(k.Name(), "Streams")
}

// disturbance is what rules have decided about a request.
type disturbance struct {
	delay  clock.Duration
	errors []*ondemand.Rule // of a produce request
}

// slowDown sets the delay and the throttle time of a rule.
func (r *request) slowDown(x *ondemand.Rule) {
	r.disturbance.delay = max(r.disturbance.delay, x.Delay)
	r.throttleMs = max(r.throttleMs, int32(x.Throttle.Ms()))
}

// rules returns the rules that can match a request.
func (r *request) rules() (list []*ondemand.Rule) {
	over := false
	for _, x := range r.b.disturbances {
		if x.Over() {
			over = true
		} else if !x.Isolate && x.Listeners.Has(r.conn.listener == controllerListener) && x.Matches(r.hdr.Key, r.hdr.ClientID) {
			list = append(list, x)
		}
	}
	if over {
		r.b.Disturb(r.b.disturbances)
	}
	return list
}

// disturb applies the rules before the handler gets the request. It returns false if it has sent the response.
func (r *request) disturb() bool {
	if slices.ContainsFunc(r.b.disturbances, func(x *ondemand.Rule) bool { return x.Isolate }) && r.fromOtherNode() {
		r.closeConnection("this node is cut off")
		return false
	}
	if kmsg.Key(r.hdr.Key) == kmsg.Fetch && r.conn.listener != controllerListener {
		return true // see delayedFetch.disturb: a session has partitions that are not in the request
	}
	for _, x := range r.rules() {
		hit, rest := x.Split(r.body, func(id [16]byte) string { return r.b.topicName("", id, true) })
		if hit == nil || !x.Affects() {
			continue
		}
		r.slowDown(x)
		if x.Error != 0 && !r.fail(x, hit, rest) {
			return false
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
	switch req := hit.(type) {
	case *kmsg.ProduceRequest:
		if x.Error == kerr.RequestTimedOut.Code || x.Error == kerr.NotEnoughReplicasAfterAppend.Code {
			r.whenAnswered(func(resp kmsg.Response) { r.failAppended(resp.(*kmsg.ProduceResponse), x) })
		} else {
			r.disturbance.errors = append(r.disturbance.errors, x)
		}
		return true
	case *kmsg.MetadataRequest:
		r.whenAnswered(func(resp kmsg.Response) { failMetadata(resp.(*kmsg.MetadataResponse), x) })
		return true
	case *kmsg.AddPartitionsToTxnRequest: // all partitions or none
		if req.Version >= 4 {
			r.Respond(failedTransactions(req, x.Error))
			return false
		}
		resp := errorResponse(req, x.Error)
		if rest != nil {
			ondemand.Merge(resp, errorResponse(rest, kerr.OperationNotAttempted.Code))
		}
		r.Respond(resp)
		return false
	}
	resp := errorResponse(hit, x.Error)
	if x.Topic != "" || len(x.Partitions) > 0 {
		resp = ondemand.Errors(hit, x.Error, true)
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

// produceError returns the error on demand for a partition of a produce request.
func (r *request) produceError(topic string, partition int32) int16 {
	for _, x := range r.disturbance.errors {
		if x.Covers(topic, partition) {
			return x.Error
		}
	}
	return 0
}

// failAppended gives partitions an error that a broker returns after it has appended the records.
func (r *request) failAppended(resp *kmsg.ProduceResponse, x *ondemand.Rule) {
	for i := range resp.Topics {
		t := &resp.Topics[i]
		topic := r.b.topicName(t.Topic, t.TopicID, t.Topic == "")
		for j := range t.Partitions {
			if p := &t.Partitions[j]; p.ErrorCode == 0 && x.Covers(topic, p.Partition) {
				p.ErrorCode = x.Error
			}
		}
	}
}

// failMetadata gives an error to topics, or to single partitions of them.
func failMetadata(resp *kmsg.MetadataResponse, x *ondemand.Rule) {
	if x.Error == kerr.RebootstrapRequired.Code {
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
	for _, x := range f.r.rules() {
		covers := func(s *fetchSlot) bool {
			topic := s.key.Topic
			if s.topic != nil {
				topic = s.topic.Name
			}
			return x.Covers(topic, s.key.Partition)
		}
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
	}
}

// postpone delays a complete response on demand. It reads the logs again when the time has passed.
func (f *delayedFetch) postpone() {
	d := f.r.disturbance.delay
	f.r.disturbance.delay = 0
	f.unwatch()
	if f.conn.cancel == nil {
		f.b.metrics.DelayedFetches++
		f.conn.cancel = f.onCancel
	}
	f.b.h.SetTimer(&f.timer, f.b.h.Now().Add(d))
}

// sendLater sends the response to a finished request after a delay, unless the connection ends before.
func (c *conn) sendLater(buf *engine.Buf, d clock.Duration) {
	t := &engine.Timer{Class: timers.DelayedResponse, Fire: func() {
		c.cancel = nil
		c.b.idle.use(c)
		c.b.h.Send(c.id, buf)
	}}
	c.cancel = func() {
		c.b.h.StopTimer(t)
		c.b.h.Release(buf)
	}
	c.b.h.SetTimer(t, c.b.h.Now().Add(d))
}
