package workload

import (
	"errors"

	"trial/checks/history"
	"trial/client"
)

// RecordedMember records the assignments and commits of a group member.
type RecordedMember struct {
	Recorder
	Group    int32  // its number in the history
	Instance string // group.instance.id, or ""
}

// Owned is a partition from its assignment until its revocation or loss.
type Owned struct {
	client.TopicPartition
	ID         client.TopicID
	Session    int32
	Generation int32
}

// Position is an offset that a member commits.
type Position struct {
	client.GroupOffset
	ID      client.TopicID
	Session int32
	Why     string // for the history
}

// Own begins the session of a partition.
func (r RecordedMember) Own(k *client.Consumer, p client.TopicPartition) Owned {
	t, _ := k.Cluster().Topic(p.Topic)
	return Owned{TopicPartition: p, ID: t.ID, Session: r.Log.NewSession()}
}

// Assignment records that a partition is Assigned, Revoked or Lost. Only Assigned needs m.
func (r RecordedMember) Assignment(kind history.Kind, m *client.Member, p Owned, why string) {
	e := history.Event{Kind: kind, Group: r.Group, Generation: p.Generation, Session: p.Session, Topic: history.TopicID(p.ID), Partition: p.Partition, Why: why}
	if r.Instance != "" {
		e.Key = history.HashKey([]byte(r.Instance))
	}
	if kind == history.Assigned {
		e.Timestamp = int64(m.Since())
	}
	r.Add(e)
}

// Commit commits positions without a transaction. done is called when the result is in the history.
func (r RecordedMember) Commit(m *client.Member, positions []Position, done func(history.Outcome, error)) {
	_, generation := m.Generation()
	e := history.Event{Kind: history.CommitInvoked, Client: int32(r.Host.Node()), Group: r.Group, Generation: generation}
	offsets, record := r.commitRequest(e, history.CommitDone, positions)
	m.Commit(offsets, func(again bool, err error) {
		_, unknown := errors.AsType[client.ErrCommitUnknown](err)
		record(OutcomeOf(err, unknown), again, err)
		done(OutcomeOf(err, unknown), err)
	})
}

// commitRequest adds a copy of e for each position. The returned function adds their results.
func (r Recorder) commitRequest(e history.Event, done history.Kind, positions []Position) (offsets []client.GroupOffset, _ func(outcome history.Outcome, again bool, err error)) {
	var ops []int64
	for _, p := range positions {
		e.At, e.Op, e.Why = r.Host.Now(), r.Log.NewOp(), p.Why
		e.Session, e.Topic, e.Partition, e.Offset = p.Session, history.TopicID(p.ID), p.Partition, p.Offset
		r.Log.Add(e)
		offsets, ops = append(offsets, p.GroupOffset), append(ops, e.Op)
	}
	return offsets, func(outcome history.Outcome, again bool, err error) {
		for _, op := range ops {
			r.Log.Add(history.Event{Kind: done, At: r.Host.Now(), Client: e.Client, Op: op, Outcome: outcome, Err: client.Code(err), Again: again})
		}
	}
}
