package replica

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
)

// The versions of the requests that followers send: Fetch with topic ids and the
// broker epoch of the replica (KIP-516, KIP-903), ListOffsets with leader epochs.
const (
	fetchVersion       int16 = 17
	listOffsetsVersion int16 = 7
)

// Fetcher follows one leader for many partitions (AbstractFetcherThread and
// ReplicaFetcherThread as a state machine). One round is a request for all
// partitions that can be fetched, its response, and the resulting appends. The
// next round begins when all these appends have completed.
type Fetcher struct {
	env    Env
	h      engine.Host
	self   int32
	leader int32
	t      Transport
	cfg    FetcherConfig

	partitions []*fetchedPartition // ordered by topic, id and partition
	nextFirst  int                 // first partition in the next request; it rotates, because the response size is limited
	closed     bool

	req       kmsg.FetchRequest
	session   wire.FetchSession
	omitted   kmsg.FetchResponseTopicPartition // used for partitions that a response omits
	items     []roundItem                      // the partitions in the request in flight, in its order
	active    []int                            // indexes of the items that may have changed; all of them after a review
	reviewAt  clock.Instant                    // from then on a round looks at all partitions again, see amend
	siteAmend *engine.Site
	skips     reviewSkips
	inFlight  bool
	appends   int    // appends and offset resets of this round that are in progress
	release   func() // releases the response of this round
	free      []*fetchAppend
	timer     engine.Timer
	fetched   func(*kmsg.FetchResponse, func(), error) // onFetched, allocated once
}

// followState is the state of a partition in a fetcher.
type followState uint8

const (
	following followState = iota
	resolving             // its offset is out of range: the leader is queried
	failed                // until its leader epoch changes or it is added again
)

// fetchedPartition is one partition of a fetcher.
type fetchedPartition struct {
	p           *Partition
	state       followState
	failedEpoch int32         // leader epoch in which it failed
	notBefore   clock.Instant // end of the backoff
	backoffs    int           // backoffs since the last fetch without an error
	gen         uint32        // how often it was added: results for an earlier gen are ignored
	removed     bool
	sessionPart *wire.FetchPart // in the fetch session
	inSync      bool            // the last response reached the leader's high watermark
}

// roundItem is the state of one partition at the time of the request.
type roundItem struct {
	it     *fetchedPartition
	gen    uint32
	offset int64
	epoch  int32
}

// NewFetcher makes a fetcher that follows leader over t.
func NewFetcher(env Env, self, leader int32, t Transport, cfg FetcherConfig) *Fetcher {
	f := &Fetcher{env: env, h: env.Host(), self: self, leader: leader, t: t, cfg: cfg}
	f.timer.Class, f.timer.Fire = timers.ReplicaFetcher, f.send
	f.fetched, f.siteAmend = f.onFetched, f.h.Site("fetcher.amend")
	return f
}

// Len is the number of partitions.
func (f *Fetcher) Len() int { return len(f.partitions) }

// NumFailed is the number of partitions that wait for new metadata.
func (f *Fetcher) NumFailed() int {
	return xslices.Count(f.partitions, func(it *fetchedPartition) bool { return it.state == failed })
}

// Add starts or restarts following p. Partition.Apply must have made p a follower
// of this leader, or given it a new leader epoch. Add resets failures and
// backoffs.
func (f *Fetcher) Add(p *Partition) {
	if f.closed {
		return
	}
	i, found := f.find(p)
	if found {
		it := f.partitions[i]
		it.state, it.notBefore, it.backoffs, it.inSync = following, 0, 0, false
		it.gen++
	} else {
		f.partitions = slices.Insert(f.partitions, i, &fetchedPartition{p: p})
	}
	p.fetcher, p.inRound, f.reviewAt = f, false, 0
	f.scheduleRound()
}

// Remove stops following p. A response in flight does not change it any more.
func (f *Fetcher) Remove(p *Partition) {
	i, found := f.find(p)
	if !found {
		return
	}
	f.drop(f.partitions[i])
	f.partitions = slices.Delete(f.partitions, i, i+1)
}

func (f *Fetcher) drop(it *fetchedPartition) {
	it.removed, f.reviewAt = true, 0
	it.gen++
	if it.p.fetcher == f {
		it.p.fetcher = nil
	}
}

// Close stops following all partitions. A response may still arrive.
func (f *Fetcher) Close() {
	for _, it := range f.partitions {
		f.drop(it)
	}
	f.partitions = nil
	f.closed = true
	f.h.StopTimer(&f.timer)
}

func (f *Fetcher) find(p *Partition) (int, bool) {
	return slices.BinarySearchFunc(f.partitions, p, func(it *fetchedPartition, p *Partition) int {
		a, b := &it.p.tp, &p.tp
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), bytes.Compare(a.ID[:], b.ID[:]), cmp.Compare(a.Partition, b.Partition))
	})
}

// scheduleRound begins a round in an event of its own, so that partitions that are added
// together share a request.
func (f *Fetcher) scheduleRound() {
	if !f.closed && !f.busy() {
		f.h.SetTimer(&f.timer, f.h.Now())
	}
}

func (f *Fetcher) busy() bool { return f.inFlight || f.appends > 0 }

// send begins a round, or waits until the backoff of a partition ends.
func (f *Fetcher) send() {
	if f.closed || f.busy() {
		return
	}
	f.h.StopTimer(&f.timer)
	wake := clock.Never
	if !f.amend() {
		wake = f.collect()
	}
	if len(f.items) > 0 {
		f.inFlight = true
		f.t.Fetch(&f.req, f.fetched)
	} else if wake != clock.Never {
		f.h.SetTimer(&f.timer, wake)
	}
}

// collect builds the request from all partitions that can be fetched now. It
// returns the time when the next partition can be fetched after its backoff.
func (f *Fetcher) collect() clock.Instant {
	f.items, f.active, f.reviewAt = f.items[:0], f.active[:0], 0
	f.skips = reviewSkips{left: len(f.partitions) / wire.HugeSession}
	f.req = kmsg.FetchRequest{
		Version: fetchVersion, ReplicaID: f.self,
		ReplicaState:  kmsg.FetchRequestReplicaState{ID: f.self, Epoch: f.env.BrokerEpoch()},
		MaxWaitMillis: f.cfg.MaxWaitMs, MinBytes: f.cfg.MinBytes, MaxBytes: f.cfg.MaxBytes,
		Topics: f.req.Topics, ForgottenTopics: f.req.ForgottenTopics,
	}
	wake, now := clock.Never, f.h.Now()
	for i := range f.partitions {
		it := f.partitions[(f.nextFirst+i)%len(f.partitions)]
		if it.state == failed && it.p.leaderEpoch != it.failedEpoch {
			it.state = following
		}
		if it.state != following || !it.p.fetchable(f.leader) {
			continue
		}
		if it.notBefore > now {
			wake = min(wake, it.notBefore)
			continue
		}
		if !it.inSync && f.env.Throttled(it.p.tp) {
			wake = min(wake, now.Add(f.cfg.Backoff))
			continue
		}
		f.addToRequest(it)
	}
	f.nextFirst++
	if len(f.items) > 0 {
		f.session.Fill(&f.req)
	}
	if n := len(f.items); n == len(f.partitions) && (n >= wire.LargeSession || f.siteAmend.Hit()) {
		f.reviewAt = now.Add(clock.Ms(wire.ReviewMs))
	}
	return wake
}

// amend builds a request with the partitions of the last one, and looks only at the active ones. It returns
// false if the request needs collect.
func (f *Fetcher) amend() bool {
	due := f.h.Now() >= f.reviewAt
	if due && !f.maySkipReview() || !f.session.Incremental() || f.req.ReplicaState.Epoch != f.env.BrokerEpoch() {
		return false
	}
	if due {
		f.skipReview()
	}
	for _, i := range f.active {
		item := &f.items[i]
		it, p := item.it, item.it.p
		if it.state != following || !p.fetchable(f.leader) || !it.inSync && f.env.Throttled(p.tp) {
			return false
		}
		item.offset, item.epoch = p.log.End(), p.leaderEpoch
		ask := f.parameters(p)
		f.session.Amend(it.sessionPart, &ask)
	}
	f.session.FillAmended(&f.req)
	return true
}

// addToRequest adds one partition to the request.
func (f *Fetcher) addToRequest(it *fetchedPartition) {
	p := it.p
	f.active, p.inRound = append(f.active, len(f.items)), true
	f.items = append(f.items, roundItem{it: it, gen: it.gen, offset: p.log.End(), epoch: p.leaderEpoch})
	ask := f.parameters(p)
	if ask.LogStartOffset != p.log.Start() { // it rises without notice when the deletion reaches the disk
		f.skips.left = 0
	}
	it.sessionPart = f.session.Ask(it.sessionPart, p.tp.Topic, p.tp.ID, &ask)
}

func (f *Fetcher) parameters(p *Partition) kmsg.FetchRequestTopicPartition {
	return kmsg.FetchRequestTopicPartition{
		Partition: p.tp.Partition, CurrentLeaderEpoch: p.leaderEpoch,
		FetchOffset: p.log.End(), LastFetchedEpoch: p.lastFetchedEpoch(),
		LogStartOffset: p.storedStart(), PartitionMaxBytes: f.cfg.PartitionMaxBytes,
		HighWatermark: -1,
	}
}

func (f *Fetcher) backOff(it *fetchedPartition) {
	pause := f.cfg.Backoff
	if f.cfg.FirstBackoff > 0 {
		pause = min(f.cfg.FirstBackoff<<min(it.backoffs, 20), pause)
		it.backoffs++
	}
	it.notBefore, f.reviewAt = f.h.Now().Add(pause), 0
}

func (f *Fetcher) fail(it *fetchedPartition) {
	it.state, it.failedEpoch = failed, it.p.leaderEpoch
	f.h.Probe("replica.fetcher.failed")
}
