package client

import (
	"errors"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// ShareConsumer is a member of a share group (KIP-932), as Java's KafkaShareConsumer is. It joins at its first poll, and
// fetches only after a poll has found no records. Acknowledgements go with the next fetch, or with a commit.
//
// These things are also as in Java's:
//
//   - A fetch that is still waiting acquires records while the application works, and their locks run from then on.
//   - A commit waits for the fetch that is in flight to the same broker, and holds back the fetches from all others.
//   - Acknowledgements fail with NOT_LEADER_OR_FOLLOWER if their share session has ended or the leader has changed. After
//     the end of a connection they are not sent again.
//   - Close accepts nothing, also in implicit mode.
//   - The records of a corrupt batch are rejected.
//
// It differs from Java's in one point: it waits for retry.backoff.ms after a failed fetch.
type ShareConsumer struct {
	h      engine.Host
	cfg    ShareConfig
	c      *Cluster
	rng    *engine.Stream
	member *shareMember

	sessions        []*shareSession
	fetchMore       bool // a poll has asked for records, and no response has had any since
	turn            int  // in record-limit mode: index of the partition whose leader is asked next
	acquiring       bool // in that mode: a fetch for records is in flight
	commitsInFlight int

	fetched  []*ShareRecord // acquired, and not yet returned by a poll
	current  []*ShareRecord // returned by a poll, and not yet taken for an acknowledgement
	gaps     []*ShareRecord // the internal records of the last poll
	renewing int            // number of records whose renewal has no result yet
	renewed  []*ShareRecord // the next poll returns them again

	polled  func([]*ShareRecord) // nil: no poll is in progress
	pollEnd clock.Instant
	closing func()
	closeBy clock.Instant
	leaving bool // Close has closed all sessions
	ended   bool
	timer   engine.Timer
}

// ShareRecord is a record that a share consumer has acquired. The program may keep it.
type ShareRecord struct {
	Record
	// DeliveryCount is 1 for the first delivery. After a change of the leader a count may repeat.
	DeliveryCount int16

	node       int32 // the leader that has its lock
	ack        Acknowledgement
	acked      bool
	internal   bool // the consumer acknowledges it: a gap, or a record of a corrupt batch
	midBatch   bool // the next record is from the same batch
	returnedAt int  // its index in ShareConsumer.current
}

// Acknowledgement says what a share consumer has done with a record. The values are those of the protocol.
type Acknowledgement int8

// The acknowledgements (AcknowledgeType).
const (
	gap     Acknowledgement = iota // the offset has no record
	Accept                         // the record is processed
	Release                        // another attempt may succeed
	Reject                         // no attempt can succeed
	Renew                          // the work continues: the lock starts again, and a later poll returns the record again
)

var acknowledgementNames = [...]string{"gap", "accept", "release", "reject", "renew"}

// String returns Kafka's name.
func (a Acknowledgement) String() string { return acknowledgementNames[a] }

// ParseAcknowledgement parses Kafka's name of an acknowledgement that a program can make.
func ParseAcknowledgement(s string) (Acknowledgement, bool) {
	i := slices.Index(acknowledgementNames[:], s)
	return Acknowledgement(max(i, 0)), i > 0
}

// ShareResult is the result of acknowledgements in one partition. They succeed or fail together.
type ShareResult struct {
	TopicPartition
	Records []*ShareRecord
	// Err is nil if the leader has confirmed them. After a timeout or the end of a connection they may have taken effect.
	Err error
}

// Errors of a ShareConsumer that the program causes. Java throws IllegalStateException.
var (
	ErrUnacknowledged = errors.New("with share.acknowledgement.mode=explicit all records must be acknowledged before the next poll")
	ErrImplicit       = errors.New("only share.acknowledgement.mode=explicit acknowledges single records")
	ErrNotPolled      = errors.New("the record is not from the last poll, or its acknowledgement is committed already")
	ErrPolling        = errors.New("a poll is in progress")
)

// NewShareConsumer makes a share consumer. It connects at the first poll.
func NewShareConsumer(h engine.Host, cfg ShareConfig) (*ShareConsumer, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c, err := NewCluster(h, cfg.Config)
	if err != nil {
		return nil, err
	}
	k := &ShareConsumer{h: h, cfg: cfg, c: c, rng: h.Stream(cfg.Stream + ".share")}
	k.timer.Class, k.timer.Fire = timers.ConsumerFetcher, k.run
	c.onChange = k.run
	k.member, err = newShareMember(k)
	return k, err
}

// Member returns the member id, and the member epoch or 0.
func (k *ShareConsumer) Member() (id string, epoch int32) { return k.member.id, k.member.epoch }

// Assignment returns the partitions from which the consumer fetches. Other members may have them, too.
func (k *ShareConsumer) Assignment() []TopicPartition { return k.member.names() }

// Subscribe replaces the subscribed topics. There must be at least one.
func (k *ShareConsumer) Subscribe(topics ...string) {
	k.cfg.Topics = slices.Clone(topics)
	k.member.resubscribe()
}

// Poll calls done with the next records, or with none after the timeout. Commit and Close end it early, without a call.
func (k *ShareConsumer) Poll(timeout clock.Duration, done func(records []*ShareRecord)) error {
	switch {
	case k.ended || k.closing != nil:
		return ErrClosed
	case k.polled != nil:
		return ErrPolling
	case k.cfg.Explicit && slices.ContainsFunc(k.current, func(r *ShareRecord) bool { return !r.acked }):
		return ErrUnacknowledged
	}
	k.acceptImplicitly()
	// Acknowledgements go with a fetch only if this poll causes one.
	fetches := len(k.fetched) == 0 && len(k.renewed) == 0
	if acks := k.takeAcknowledged(); fetches {
		k.fetchMore = true
		k.queue(acks, nil)
	} else {
		k.queue(acks, k.newCommit(nil))
	}
	k.polled, k.pollEnd = done, k.h.Now().Add(timeout)
	k.member.onPoll()
	k.soon()
	return nil
}

// Acknowledge sets the result of a record of the last poll. A later call replaces it, until a poll or a commit sends it.
func (k *ShareConsumer) Acknowledge(r *ShareRecord, how Acknowledgement) error {
	switch {
	case !k.cfg.Explicit:
		return ErrImplicit
	case how <= gap || how > Renew:
		return errors.New("an acknowledgement is accept, release, reject or renew")
	case r.returnedAt >= len(k.current) || k.current[r.returnedAt] != r:
		return ErrNotPolled
	}
	r.ack, r.acked = how, true
	return nil
}

// Commit sends the acknowledgements so far. done, if not nil, is called when all have their result (commitSync).
func (k *ShareConsumer) Commit(done func(results []ShareResult)) {
	if k.ended || k.closing != nil {
		return
	}
	k.endPoll()
	k.acceptImplicitly()
	k.queue(k.takeAcknowledged(), k.newCommit(done))
	k.soon()
}

// Close sends the acknowledgements so far, closes the share sessions and leaves the group. It accepts nothing by itself,
// so the leaders release the other records. then is called after at most request.timeout.ms.
func (k *ShareConsumer) Close(then func()) {
	if k.ended || k.closing != nil {
		k.h.SetTimer(&engine.Timer{Class: timers.Deferred, Fire: then}, k.h.Now())
		return
	}
	k.endPoll()
	k.queue(k.takeAcknowledged(), nil)
	k.closing, k.closeBy, k.fetchMore = then, k.h.Now().Add(k.cfg.RequestTimeout), false
	k.soon()
}

// Kill ends the consumer at once. No callback follows.
func (k *ShareConsumer) Kill() {
	k.ended, k.polled = true, nil
	k.h.StopTimer(&k.timer)
	k.member.end()
	k.c.Close()
}

// finishClosing ends the consumer, and calls the function of Close if there is one.
func (k *ShareConsumer) finishClosing() {
	then := k.closing
	k.closing = nil
	k.Kill()
	if then != nil {
		then()
	}
}

func (k *ShareConsumer) report(err error, fatal bool) {
	closing := k.closing != nil
	if fatal {
		k.finishClosing()
	}
	if k.cfg.OnError != nil && !closing {
		k.cfg.OnError(err, fatal)
	}
}

func (k *ShareConsumer) soon() {
	if !k.ended {
		k.h.SetTimer(&k.timer, k.h.Now())
	}
}

// run does everything that is due, and sets the timer to what is due next.
func (k *ShareConsumer) run() {
	if k.member.resolve(); k.ended {
		return
	}
	if k.closing != nil && !k.h.Now().Before(k.closeBy) {
		k.finishClosing()
		return
	}
	if k.polled != nil {
		k.completePoll()
	}
	// As in Java, a commit that waits for one broker holds back the fetches from all.
	switch committing := k.sendCommits(); {
	case committing || k.ended:
	case k.closing != nil:
		k.closeSessions()
	case k.fetchMore:
		k.sendFetches()
	}
	if !k.ended {
		k.arm()
	}
}

func (k *ShareConsumer) arm() {
	at := clock.Never
	if k.closing != nil {
		at = k.closeBy
	} else if k.polled != nil && k.pollable() {
		at = k.h.Now()
	} else if k.polled != nil {
		at = k.pollEnd
	}
	for _, s := range k.sessions {
		if k.h.Now().Before(s.retryAt) {
			at = min(at, s.retryAt)
		}
	}
	if at == clock.Never {
		k.h.StopTimer(&k.timer)
		return
	}
	k.h.SetTimer(&k.timer, max(at, k.h.Now()))
}

// pollable reports whether a poll has something to collect. New records wait for the results of renewals.
func (k *ShareConsumer) pollable() bool {
	return len(k.renewed) > 0 || k.renewing == 0 && len(k.fetched) > 0
}

// completePoll ends the poll if it has records, or if its time is over.
func (k *ShareConsumer) completePoll() {
	if k.pollable() {
		k.collect()
	}
	if len(k.current) == 0 && k.h.Now().Before(k.pollEnd) {
		k.fetchMore = true // also if a response had only gaps
		return
	}
	done := k.polled
	k.endPoll()
	done(slices.Clone(k.current))
}

func (k *ShareConsumer) endPoll() {
	if k.polled != nil {
		k.polled = nil
		k.member.onPollEnd()
	}
}

// collect chooses the records of a poll: those with renewed locks, or else max.poll.records new ones and the rest of their
// last batch (ShareFetchCollector).
func (k *ShareConsumer) collect() {
	k.current, k.renewed = k.renewed, nil
	var internal []*ShareRecord
	if len(k.current) == 0 {
		n := 0
		for ; n < len(k.fetched) && (len(k.current) < k.cfg.MaxPollRecords || k.fetched[n].internal || k.fetched[n-1].midBatch); n++ {
			if r := k.fetched[n]; r.internal {
				internal = append(internal, r)
			} else {
				k.current = append(k.current, r)
			}
		}
		k.fetched = k.fetched[n:]
	}
	for i, r := range k.current {
		r.acked, r.returnedAt = false, i
	}
	if len(k.current) == 0 {
		k.queue(internal, k.newCommit(nil))
	} else {
		k.gaps = append(k.gaps, internal...)
	}
}

func (k *ShareConsumer) acceptImplicitly() {
	if !k.cfg.Explicit {
		for _, r := range k.current {
			r.ack, r.acked = Accept, true
		}
	}
}

// takeAcknowledged removes the acknowledged records from those of the last poll, and returns them with its gaps.
func (k *ShareConsumer) takeAcknowledged() []*ShareRecord {
	taken, rest := k.gaps, k.current[:0]
	for _, r := range k.current {
		if !r.acked {
			r.returnedAt, rest = len(rest), append(rest, r)
			continue
		}
		if taken = append(taken, r); r.ack == Renew {
			k.renewing++
		}
	}
	k.gaps, k.current = nil, rest
	return taken
}
