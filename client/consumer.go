package client

import (
	"sort"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// Consumer reads assigned partitions from their leaders.
type Consumer struct {
	h   engine.Host
	cfg ConsumerConfig
	c   *Cluster
	rng *engine.Stream

	member *Member // nil without a group

	record  Record   // passed to OnRecord
	headers []Header // of record

	parts        []*assignment // by topic, partition
	changes      uint64        // counts the events after which other partitions may be fetched from a broker
	siteAmend    *engine.Site
	freeFetches  []*fetchCall    // for the next requests
	queries      []positionQuery // not sent yet
	freeBuffer   *responseBuffer // for the next response; may be nil
	sessions     []*fetchSession
	rest         kmsg.FetchResponseTopicPartition // default values for partitions that a response omits
	checked      uint64                           // Cluster.version for which no partition had anything to do but fetch
	lastPause    pause
	poll         pollState
	listings     []*offsetListing // in progress
	turn         int
	closed       bool
	soonSet      bool // the timer is set to run the consumer in a separate event
	timer        engine.Timer
	deliverTimer engine.Timer
}

// NewConsumer makes a consumer. It connects at the first assignment.
func NewConsumer(h engine.Host, cfg ConsumerConfig) (*Consumer, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c, err := NewCluster(h, cfg.Config)
	if err != nil {
		return nil, err
	}
	k := &Consumer{h: h, cfg: cfg, c: c, rng: h.Stream(cfg.Stream + ".consumer")}
	k.timer.Class, k.timer.Fire = timers.ConsumerFetcher, func() { k.soonSet = false; k.run() }
	k.deliverTimer.Class, k.deliverTimer.Fire = timers.Deferred, k.deliver
	k.siteAmend = h.Site("consumer.amend")
	c.onChange = k.run
	return k, nil
}

// Cluster is the consumer's own view of the cluster.
func (k *Consumer) Cluster() *Cluster { return k.c }

// Assign adds a partition and reads it from offset: a number, OffsetEarliest or OffsetLatest. A
// second call moves the position, with the reason history.WhyStart, not WhySeek.
func (k *Consumer) Assign(topic string, partition int32, offset int64) {
	k.assign(topic, partition, offset, history.WhyStart)
}

func (k *Consumer) assign(topic string, partition int32, offset int64, why string) {
	a := k.find(topic, partition)
	if a == nil {
		a = k.insert(topic, partition)
	}
	k.moveTo(a, offset, why)
}

// AssignByPolicy adds a partition for which there is no offset, so that auto.offset.reset applies. If that is none, the
// partition has no position until a Seek; see PositionErr.
func (k *Consumer) AssignByPolicy(topic string, partition int32) {
	offset := OffsetEarliest
	if k.cfg.AutoOffsetReset == ResetLatest {
		offset = OffsetLatest
	}
	k.assign(topic, partition, offset, history.WhyPolicy)
	if k.cfg.AutoOffsetReset == ResetNone {
		a := k.find(topic, partition)
		a.stop(ErrNoOffset)
		k.report(a, a.stoppedBy)
	}
}

// assignAfter is Assign for an offset that was stored with the leader epoch of the record before
// it, -1 if unknown. The consumer does not fetch until its metadata has that epoch, and it detects
// a log that has lost the record (KIP-320).
func (k *Consumer) assignAfter(topic string, partition int32, offset int64, epoch int32) {
	k.Assign(topic, partition, offset)
	if a := k.find(topic, partition); a != nil && a.state == fetchable {
		a.offsetEpoch = epoch
		a.uncheck()
	}
}

// Seek moves the position of an assigned partition to offset: a number, OffsetEarliest or OffsetLatest.
func (k *Consumer) Seek(topic string, partition int32, offset int64) {
	switch a := k.find(topic, partition); {
	case a == nil:
	case k.poll.used && a.state == fetchable && a.offset == offset: // Java's fetched records remain valid
		a.why, a.offsetEpoch = history.WhySeek, -1
		k.reportPosition(a)
	default:
		k.moveTo(a, offset, history.WhySeek)
	}
}

// Unassign stops reading a partition.
func (k *Consumer) Unassign(topic string, partition int32) {
	for i, a := range k.parts {
		if a.topic == topic && a.partition == partition {
			a.moved(stopped)
			k.dropCompleted(a)
			k.parts = append(k.parts[:i], k.parts[i+1:]...)
			return
		}
	}
}

// Pause stops fetching a partition until Resume. Buffered records are kept and not delivered.
func (k *Consumer) Pause(topic string, partition int32) { k.setPaused(topic, partition, true) }

// Resume ends a Pause.
func (k *Consumer) Resume(topic string, partition int32) { k.setPaused(topic, partition, false) }

func (k *Consumer) setPaused(topic string, partition int32, paused bool) {
	if a := k.find(topic, partition); a != nil {
		a.paused = paused
		k.changes++
		if !paused && a.completed != nil { // the next fetch follows after the buffered records are delivered
			k.h.SetTimer(&k.deliverTimer, k.h.Now())
		}
		k.soon()
	}
}

// Position returns the offset of the next record of a partition. ok is false if the position is not
// known yet.
func (k *Consumer) Position(topic string, partition int32) (offset int64, ok bool) {
	a := k.find(topic, partition)
	if a == nil || a.state != fetchable && a.state != validating {
		return 0, false
	}
	return a.offset, true
}

// PositionErr returns why a partition will get no position without an Assign or a Seek, or else nil.
func (k *Consumer) PositionErr(topic string, partition int32) error {
	switch a := k.find(topic, partition); {
	case a == nil:
		return ErrNotAssigned
	case a.state == stopped:
		return a.stoppedBy
	}
	return nil
}

// AwaitsEpoch reports whether a partition waits for metadata with the leader epoch of its position. It does so without
// end if the position is a committed offset of a deleted topic, and the new topic with that name has fewer leader
// epochs (Metadata.partitionMetadataIfCurrent).
func (k *Consumer) AwaitsEpoch(topic string, partition int32) bool {
	a := k.find(topic, partition)
	if a == nil || a.state != fetchable {
		return false
	}
	_, epoch, ok := k.leaderOf(a)
	return ok && epoch < a.offsetEpoch
}

// Close ends the consumer. No callback follows.
func (k *Consumer) Close() {
	if k.closed {
		return
	}
	k.closed = true
	for _, a := range k.parts {
		k.dropCompleted(a)
	}
	k.h.StopTimer(&k.timer)
	k.h.StopTimer(&k.deliverTimer)
	for _, q := range k.listings {
		k.h.StopTimer(&q.timer)
	}
	k.listings = nil
	k.endSessions()
	k.c.Close()
}

func (k *Consumer) find(topic string, partition int32) *assignment {
	i := k.search(topic, partition)
	if i < len(k.parts) && k.parts[i].topic == topic && k.parts[i].partition == partition {
		return k.parts[i]
	}
	return nil
}

func (k *Consumer) search(topic string, partition int32) int {
	return sort.Search(len(k.parts), func(i int) bool {
		a := k.parts[i]
		return a.topic > topic || a.topic == topic && a.partition >= partition
	})
}

func (k *Consumer) insert(topic string, partition int32) *assignment {
	i := k.search(topic, partition)
	a := &assignment{k: k, topic: topic, partition: partition, offsetEpoch: -1, leaderEpoch: -1, resetEpoch: -1}
	k.parts = append(k.parts, nil)
	copy(k.parts[i+1:], k.parts[i:])
	k.parts[i] = a
	k.c.Want(topic)
	return a
}

func (k *Consumer) moveTo(a *assignment, offset int64, why string) {
	if k.closed {
		return
	}
	k.dropCompleted(a)
	a.why = why
	if offset < 0 {
		a.query = offset
		a.moved(needsOffset)
	} else {
		a.moved(fetchable)
		if t := k.c.topic(a.topic); t != nil {
			a.id = t.lastID()
		}
		a.offset, a.offsetEpoch, a.leaderEpoch = offset, -1, -1
		k.reportPosition(a)
	}
	k.soon()
}

// ResetEpoch returns the leader epoch of the fetch whose offset was out of range, so that auto.offset.reset
// applied. It is -1 if the position of the partition was set for another reason. A leader that does not know
// its successor yet may respond so to an offset of a newer leader epoch.
func (k *Consumer) ResetEpoch(topic string, partition int32) int32 {
	if a := k.find(topic, partition); a != nil && (a.why == history.WhyReset || a.why == history.WhyLatest) {
		return a.resetEpoch
	}
	return -1
}

// ResetByFollower reports whether a follower sent that response. It counts as the leader's if the preferred read
// replica has expired during the fetch (FetchCollector.handleInitializeErrors).
func (k *Consumer) ResetByFollower(topic string, partition int32) bool {
	return k.ResetEpoch(topic, partition) >= 0 && k.find(topic, partition).resetLagging
}

// PositionEpoch returns the latest leader epoch in which a leader has returned or confirmed the position of a
// partition, or -1.
func (k *Consumer) PositionEpoch(topic string, partition int32) int32 {
	if a := k.find(topic, partition); a != nil {
		return a.leaderEpoch
	}
	return -1
}

func (k *Consumer) reportPosition(a *assignment) {
	if k.cfg.OnPosition != nil {
		k.cfg.OnPosition(a.topic, a.id, a.partition, a.offset, a.why)
	}
}

// soon runs the consumer in a separate event.
func (k *Consumer) soon() {
	if !k.closed && !k.soonSet {
		k.soonSet = true
		k.h.SetTimer(&k.timer, k.h.Now())
	}
}

// run does everything that can be done now. It is called after every event.
func (k *Consumer) run() {
	if k.closed {
		return
	}
	now, at := k.h.Now(), clock.Never
	if k.checked != k.c.version {
		at = k.advanceAll(now)
	}
	if k.closed {
		return
	}
	for i := 0; i < len(k.c.brokers); i++ {
		k.fetchFrom(k.c.brokers[i])
	}
	if k.soonSet || k.closed {
		return
	}
	if at != clock.Never {
		k.h.SetTimer(&k.timer, at)
	} else {
		k.h.StopTimer(&k.timer)
	}
}

// advanceAll calls advance for all partitions that need it. It returns when the first back-off ends.
func (k *Consumer) advanceAll(now clock.Instant) clock.Instant {
	at, checked := clock.Never, true
	k.changes++
	k.checked = k.c.version // uncheck resets it
	for i := 0; i < len(k.parts) && !k.closed; i++ {
		a := k.parts[i]
		if now.Before(a.retryAt) {
			at, checked = min(at, a.retryAt), false
			continue
		}
		if a.checked != k.c.version {
			k.advance(a)
			checked = checked && a.checked == k.c.version
		}
	}
	if len(k.queries) > 0 {
		k.sendQueries()
	}
	if !checked {
		k.checked = 0
	}
	return at
}

// advance does the next step towards fetching a partition.
func (k *Consumer) advance(a *assignment) {
	leader, epoch, ok := k.leaderOf(a)
	if !ok {
		k.c.meta.request()
		return
	}
	if t := k.c.topic(a.topic); t.id != a.id {
		was := a.id
		a.id = t.id
		if was != (TopicID{}) {
			k.recreated(a, epoch)
		}
	}
	// The leader in the metadata may have been replaced long ago. After a rebootstrap, the metadata may also be
	// older than before. Before Kafka 2.1 it has no leader epochs, although batches do.
	if epoch >= 0 && epoch < a.offsetEpoch && (a.state == fetchable || a.state == validating && epoch < a.validatingIn) {
		k.c.meta.request()
		k.backOff(a)
		return
	}
	if a.state == fetchable && epoch > a.leaderEpoch {
		a.backToLeader()
		// A newer leader may have a shorter log: check whether the log still has the position.
		if a.offsetEpoch >= 0 && epoch != a.offsetEpoch {
			a.validatingIn = epoch
			a.moved(validating)
			k.dropCompleted(a)
		} else {
			a.leaderEpoch = epoch
		}
	}
	if a.offsetInFlight || (a.state == needsOffset || a.state == needsCommitted) && k.poll.idle() && !k.poll.locates {
		return
	}
	switch a.state {
	case needsCommitted:
		k.member.fetchPositions()
	case needsOffset, validating:
		k.query(a, leader, epoch)
	case fetchable:
		a.checked = k.c.version
	}
}

// recreated is called when a topic has another id: it was deleted and created again. Java's
// consumer keeps its position, which belongs to the old topic. If the new topic has as many
// records, the consumer skips them; if not, the position is out of range and the reset policy
// applies. The position is checked only if it has another leader epoch
// (Metadata.updateLatestMetadata, SubscriptionState.maybeValidatePosition).
func (k *Consumer) recreated(a *assignment, epoch int32) {
	if k.cfg.ResetRecreated {
		k.lostPosition(a, history.WhyReset, ErrTopicRecreated)
		return
	}
	if a.state != fetchable && a.state != validating {
		return
	}
	k.dropCompleted(a)
	a.leaderEpoch, a.why = epoch, history.WhyRecreated
	if a.offsetEpoch >= 0 && a.offsetEpoch != epoch {
		a.validatingIn = epoch
		a.moved(validating)
	} else {
		a.moved(fetchable)
	}
	k.reportPosition(a)
}

// lostPosition applies auto.offset.reset, or stops the partition if that is none.
func (k *Consumer) lostPosition(a *assignment, why string, err error) {
	k.dropCompleted(a)
	a.resetEpoch = -1
	if k.cfg.AutoOffsetReset == ResetNone {
		a.stop(err)
		k.report(a, err)
		return
	}
	a.query, a.why = OffsetEarliest, why
	if k.cfg.AutoOffsetReset == ResetLatest {
		a.query, a.why = OffsetLatest, history.WhyLatest
	}
	a.moved(needsOffset)
}

func (k *Consumer) report(a *assignment, err error) {
	if k.cfg.OnError != nil {
		k.cfg.OnError(a.topic, a.partition, a.offset, err)
	}
}

// pause is the back-off that partitions with a number of errors got at a time.
type pause struct {
	from, until clock.Instant
	fails       int
}

// backOff pauses requests for a partition after an error. Partitions that fail together continue
// together, so that they share a request (SubscriptionState.requestFailed).
func (k *Consumer) backOff(a *assignment) {
	k.checked = 0
	if now, last := k.h.Now(), &k.lastPause; last.until == 0 || last.from != now || last.fails != a.fails {
		*last = pause{now, now.Add(backoff(k.cfg.RetryBackoff, k.cfg.RetryBackoffMax, a.fails, k.rng)), a.fails}
	}
	a.retryAt = k.lastPause.until
	a.fails++
}
