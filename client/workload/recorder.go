package workload

import (
	"errors"

	"trial/checks/history"
	"trial/client"
	"trial/engine"
)

// Recorder adds the events of one process of a client to the history.
type Recorder struct {
	Host engine.Host
	Log  *history.History
}

// Add adds an event of this client, with the time of its clock.
func (r Recorder) Add(e history.Event) { r.add(&e) }

func (r Recorder) add(e *history.Event) {
	e.At, e.Client = r.Host.Now(), int32(r.Host.Node())
	r.Log.AddCopy(e)
}

// AdminRequest records the start of an admin request. The returned function records its result.
func (r Recorder) AdminRequest(why string) func(client.AdminReply) {
	op := r.Log.NewOp()
	r.Add(history.Event{Kind: history.AdminInvoked, Op: op, Why: why})
	return func(reply client.AdminReply) {
		r.Add(history.Event{Kind: history.AdminDone, Op: op, Outcome: reply.Outcome, Err: reply.Code, Why: why})
	}
}

// ListOffsets queries an offset, and records the request and the response. isOwn reports whether a response is certainly from t,
// and not from another topic of that name.
func (r Recorder) ListOffsets(a *client.Admin, t client.Topic, partition int32, query int64, committed bool, isOwn func(client.Offset) bool, then func(client.AdminReply, client.Offset)) {
	op := r.Log.NewOp()
	r.Add(history.Event{Kind: history.ListInvoked, Op: op, Topic: history.TopicID(t.ID), Partition: partition, Query: query, Committed: committed})
	a.ListOffsets(t.Name, partition, query, committed, func(reply client.AdminReply, o client.Offset) {
		e := history.Event{Kind: history.ListDone, Op: op, Outcome: reply.Outcome, Offset: o.Offset, LeaderEpoch: o.LeaderEpoch, Err: reply.Code}
		if query == client.OffsetEarliest { // that response has the leader epoch of the first record
			e.LeaderEpoch = o.AskedEpoch
		}
		if reply.Outcome != history.OK || !isOwn(o) {
			e.Outcome, e.Offset = history.Fail, -1 // a query has no effect
		}
		r.Add(e)
		then(reply, o)
	})
}

// FetchError records a corrupt batch in a consumer's session. It only logs other errors.
func (r Recorder) FetchError(session int32, id client.TopicID, topic string, partition int32, offset int64, err error) {
	if corrupt, is := errors.AsType[*client.CorruptError](err); is && session != 0 {
		r.Add(history.Event{Kind: history.Delivered, Session: session, Topic: history.TopicID(id), Partition: partition, Offset: offset, Bad: corrupt.Error()})
		return
	}
	r.Host.Logf(engine.Info, "consumer %s-%d@%d: %v", topic, partition, offset, err)
}

// Positioned returns the event for a call of a consumer's OnPosition.
func Positioned(k *client.Consumer, session int32, committed bool, topic string, id client.TopicID, partition int32, offset int64, why string) history.Event {
	return history.Event{
		Kind: history.Positioned, Session: session, Topic: history.TopicID(id), Partition: partition, Offset: offset, Why: why, Committed: committed,
		LeaderEpoch: k.ResetEpoch(topic, partition), Lagging: k.ResetByFollower(topic, partition),
	}
}

// OutcomeOf returns the outcome of an operation. unknown says that it may have taken effect despite its error.
func OutcomeOf(err error, unknown bool) history.Outcome {
	switch {
	case err == nil:
		return history.OK
	case unknown:
		return history.Info
	}
	return history.Fail
}
