package client

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/kafka/xkerr"
)

// shareAcks are acknowledgements in one partition, for the broker that has locked their records.
type shareAcks struct {
	sharePartition
	records []*ShareRecord // by offset
	commit  *shareCommit   // nil: they go with a fetch, or with the end of the session
}

// shareCommit is one call of commitSync or commitAsync.
type shareCommit struct {
	deadline clock.Instant
	open     int
	results  []ShareResult
	done     func([]ShareResult) // may be nil
}

func (k *ShareConsumer) newCommit(done func([]ShareResult)) *shareCommit {
	return &shareCommit{deadline: k.h.Now().Add(k.cfg.APITimeout), done: done}
}

// queue adds acknowledged records to the sessions in which they were acquired.
func (k *ShareConsumer) queue(records []*ShareRecord, commit *shareCommit) {
	for _, r := range records {
		s, p := k.session(r.node), sharePartition{idPartition{r.TopicID, r.Partition}, r.Topic}
		i := slices.IndexFunc(s.acks, func(a *shareAcks) bool { return a.sharePartition == p && a.commit == commit })
		if i < 0 {
			i, s.acks = len(s.acks), append(s.acks, &shareAcks{sharePartition: p, commit: commit})
			if commit != nil {
				commit.open++
			}
		}
		a := s.acks[i]
		at, _ := slices.BinarySearchFunc(a.records, r.Offset+1, func(x *ShareRecord, offset int64) int { return cmp.Compare(x.Offset, offset) })
		a.records = slices.Insert(a.records, at, r)
	}
	if commit != nil && commit.open == 0 && commit.done != nil {
		k.c.later(func() { commit.done(nil) })
	}
}

// batches returns the acknowledgements as ranges of offsets. Of two deliveries of an offset the later one counts.
func (a *shareAcks) batches() (list []kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch) {
	for i, r := range a.records {
		if i+1 < len(a.records) && a.records[i+1].Offset == r.Offset {
			continue
		}
		if n := len(list); n == 0 || list[n-1].LastOffset+1 != r.Offset {
			list = append(list, kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{FirstOffset: r.Offset})
		}
		b := &list[len(list)-1]
		b.LastOffset, b.AcknowledgeTypes = r.Offset, append(b.AcknowledgeTypes, int8(r.ack))
	}
	for i := range list {
		if types := list[i].AcknowledgeTypes; slices.Min(types) == slices.Max(types) {
			list[i].AcknowledgeTypes = types[:1]
		}
	}
	return list
}

func renews(acks []*shareAcks) bool {
	return slices.ContainsFunc(acks, func(a *shareAcks) bool {
		return slices.ContainsFunc(a.records, func(r *ShareRecord) bool { return r.ack == Renew })
	})
}

// takeAcks removes the acknowledgements of a partition from a list and returns them, or nil.
func takeAcks(acks *[]*shareAcks, p idPartition) *shareAcks {
	i := slices.IndexFunc(*acks, func(a *shareAcks) bool { return a.idPartition == p })
	if i < 0 {
		return nil
	}
	a := (*acks)[i]
	*acks = slices.Delete(*acks, i, i+1)
	return a
}

// sendable takes the acknowledgements of a commit from a session. Those whose locks have ended with the session or with
// the leader fail, with Java's error.
func (k *ShareConsumer) sendable(s *shareSession, commit *shareCommit) (acks []*shareAcks) {
	s.acks = slices.DeleteFunc(s.acks, func(a *shareAcks) bool {
		switch leader, _, known := k.c.Leader(a.name, a.partition); {
		case a.commit != commit:
			return false
		case s.epoch == sessionOpens || k.c.broker(s.node) == nil || known && leader != s.node:
			k.h.Probe("client.share.locks-lost")
			k.complete(a, kerr.NotLeaderForPartition)
		case commit != nil && s.fails > 0 && !k.h.Now().Before(commit.deadline):
			k.complete(a, kerr.RequestTimedOut)
		default:
			acks = append(acks, a)
		}
		return true
	})
	return acks
}

// complete gives acknowledgements their result. The callbacks follow in a later event.
func (k *ShareConsumer) complete(a *shareAcks, err error) {
	result := ShareResult{TopicPartition: TopicPartition{Topic: a.name, Partition: a.partition}, Err: err}
	var renewals []*ShareRecord
	for _, r := range a.records {
		if !r.internal {
			result.Records = append(result.Records, r)
		}
		if r.ack == Renew {
			renewals = append(renewals, r)
		}
	}
	k.c.later(func() {
		if k.renewing -= len(renewals); err == nil {
			k.renewed = append(k.renewed, renewals...)
		}
		if k.cfg.OnAcknowledged != nil && len(result.Records) > 0 {
			k.cfg.OnAcknowledged(result)
		}
		if c := a.commit; c != nil && c.done != nil && !k.ended {
			if len(result.Records) > 0 {
				c.results = append(c.results, result)
			}
			if c.open--; c.open == 0 {
				c.done(c.results)
			}
		}
	})
}

func (k *ShareConsumer) completeAll(acks []*shareAcks, err error) {
	for _, a := range acks {
		k.complete(a, err)
	}
}

// sendCommits sends the oldest commit of each free session, and reports whether a commit has no result yet.
func (k *ShareConsumer) sendCommits() (committing bool) {
	for _, s := range k.sessions {
		for !k.ended {
			i := slices.IndexFunc(s.acks, func(a *shareAcks) bool { return a.commit != nil })
			if i < 0 || !s.free(k.h.Now()) {
				committing = committing || i >= 0
				break
			}
			if acks := k.sendable(s, s.acks[i].commit); len(acks) > 0 {
				k.acknowledge(s, s.epoch, acks)
			}
		}
	}
	return committing || k.commitsInFlight > 0
}

// closeSessions closes each session when it is free. After the last one the member leaves.
func (k *ShareConsumer) closeSessions() {
	k.sessions = slices.DeleteFunc(k.sessions, func(s *shareSession) bool {
		if s.inFlight {
			return false
		}
		if acks := k.sendable(s, nil); s.epoch != sessionOpens {
			k.acknowledge(s, sessionCloses, acks)
		}
		return !s.inFlight
	})
	if len(k.sessions) == 0 && !k.leaving {
		k.leaving = true
		k.c.later(k.member.leave) // after the callbacks of the acknowledgements
	}
}

// acknowledge sends a ShareAcknowledge request.
func (k *ShareConsumer) acknowledge(s *shareSession, epoch int32, acks []*shareAcks) {
	req := kmsg.NewPtrShareAcknowledgeRequest()
	req.GroupID, req.MemberID, req.ShareSessionEpoch, req.IsRenewAck = &k.cfg.GroupID, &k.member.id, epoch, renews(acks)
	for _, a := range acks {
		i := slices.IndexFunc(req.Topics, func(t kmsg.ShareAcknowledgeRequestTopic) bool { return t.TopicID == a.topic })
		if i < 0 {
			i, req.Topics = len(req.Topics), append(req.Topics, kmsg.ShareAcknowledgeRequestTopic{TopicID: a.topic})
		}
		t := &req.Topics[i]
		t.Partitions = append(t.Partitions, kmsg.ShareAcknowledgeRequestTopicPartition{Partition: a.partition, AcknowledgementBatches: a.batches()})
	}
	closes := epoch == sessionCloses
	if !closes {
		k.commitsInFlight++
	}
	k.send(s, req, func(r *Reply) {
		if k.onAcknowledged(s, acks, r); closes {
			s.epoch = sessionOpens
		} else {
			k.commitsInFlight--
		}
	})
}

// onAcknowledged completes acknowledgements, or queues those of a commit again after a retriable error. It does not
// repeat them after the end of a connection or a change of the leader, which end the locks.
func (k *ShareConsumer) onAcknowledged(s *shareSession, acks []*shareAcks, r *Reply) {
	resp, _ := r.Resp.(*kmsg.ShareAcknowledgeResponse)
	if resp == nil {
		s.advance(r, codeOf(r.Err))
		k.completeAll(acks, r.Err)
		return
	}
	s.advance(r, resp.ErrorCode)
	for _, n := range resp.NodeEndpoints {
		k.c.addBroker(n.NodeID, address(n.Host, n.Port))
	}
	var again []*shareAcks
	settle := func(a *shareAcks, code int16) {
		moved := code == codeNotLeader || code == codeFencedLeaderEpoch || code == codeUnknownTopic || code == codeUnknownTopicID
		if a.commit != nil && (retriable(code) && !moved || s.epoch == sessionOpens) {
			again = append(again, a)
		} else {
			k.complete(a, kafkaError(code))
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if a := takeAcks(&acks, idPartition{t.TopicID, p.Partition}); a != nil {
				k.followLeader(a.sharePartition, p.ErrorCode, p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch)
				settle(a, p.ErrorCode)
			}
		}
	}
	for _, a := range acks { // the response lacks them
		settle(a, cmp.Or(resp.ErrorCode, xkerr.InvalidRecordState.Code))
	}
	if len(again) == 0 {
		s.fails = 0
		return
	}
	k.h.Probe("client.share.commit-again")
	s.acks = append(again, s.acks...)
	k.backOff(s)
}
