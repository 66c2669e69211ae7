package workload

import (
	"cmp"
	"strconv"

	"trial/client"
	"trial/clock"
	"trial/engine"
)

// When a sharer sends its acknowledgements.
const (
	CommitWithPoll = iota // with the fetch of the next poll
	CommitAsync           // commitAsync after the records of each poll
	CommitSync            // commitSync after the records of each poll
)

// SharerSettings are the settings of a member of a share group. After Until it accepts each record at once, stays in its
// group, and reads all its topics.
type SharerSettings struct {
	FetchSettings
	Group       int  // group.id is s1, s2, ...
	Input       int  // it reads the first so many topics; 0: all
	MaxPollMs   int  // max.poll.interval.ms
	Explicit    bool // share.acknowledgement.mode
	RecordLimit bool // share.acquire.mode
	Commits     int  // CommitWithPoll, CommitAsync or CommitSync

	// Output, unless it is 0, is the number of a topic to which it writes one record for each record that it reads. Promise
	// says whether it accepts the input after that (AtLeastOnce) or before (AtMostOnce).
	Output, Promise int
	RecordBytes     int

	Think clock.Duration // mean time for the records of a poll
	Slow  clock.Duration // one poll in ten takes up to this long, so that locks expire

	// With Explicit, one record in so many is released, rejected or renewed; 0: none.
	Releases, Rejects, Renews int
	// Poison makes it release each delivery of the offsets that are multiples of this number.
	Poison int

	Session     clock.Duration // mean time after which it closes its consumer, and stays away for a quarter of that; 0: never
	Resubscribe clock.Duration // mean time between two changes of the subscription; 0: it never changes
}

// ShareGroup returns the default group.id of the share group with this number.
func ShareGroup(number int) string { return "s" + strconv.Itoa(number) }

// sharer is a member of a share group. It writes no history of its reads: the rules of share groups read its frames.
type sharer struct {
	*program
	cfg           SharerSettings
	k             *client.ShareConsumer // nil between two consumers
	consumers     int
	subscribed    int // number of topics
	closeAt       clock.Instant
	resubscribeAt clock.Instant
	closing       bool // a consumer has not ended yet
	outputs       sharerOutputs
	stop          func() // ends the program; nil before it has to
}

// pollTimeout is the argument of each poll.
const pollTimeout = clock.Second

func (w *sharer) boot() error {
	return cmp.Or(w.config().Validate(), w.bootOutputs())
}

func (w *sharer) inputs() []string {
	if all := w.topics(); w.cfg.Input == 0 || w.cfg.Input >= len(all) {
		return all
	}
	return w.topics()[:w.cfg.Input]
}

// ShareInputs returns the group.id of a running sharer, and the topics that it reads after Until. Another program has none.
func ShareInputs(running engine.Program) (group string, topics []string) {
	if p, ok := running.(*program); ok {
		if w, ok := p.role.(*sharer); ok {
			return w.run.name(ShareGroup(w.cfg.Group)), w.inputs()
		}
	}
	return "", nil
}

func (w *sharer) config() client.ShareConfig {
	k := w.consumerConfig(&w.cfg.FetchSettings)
	cfg := client.DefaultShareConfig(w.run.name(ShareGroup(w.cfg.Group)))
	cfg.Config, cfg.Topics, cfg.Explicit, cfg.RecordLimit = k.Config, w.inputs(), w.cfg.Explicit, w.cfg.RecordLimit
	cfg.FetchMaxWait, cfg.FetchMinBytes, cfg.FetchMaxBytes, cfg.MaxPollRecords, cfg.Rack = k.FetchMaxWait, k.FetchMinBytes, k.FetchMaxBytes, k.MaxPollRecords, k.Rack
	cfg.Stream, cfg.APITimeout, cfg.OnError = "share"+strconv.Itoa(w.consumers), 2*cfg.RequestTimeout, w.onError
	override(&cfg.MaxPollInterval, clock.Ms(int64(w.cfg.MaxPollMs)))
	return cfg
}

// begin makes a consumer, which is a new member of the group.
func (w *sharer) begin() {
	w.consumers++
	cfg := w.config()
	w.k, _ = client.NewShareConsumer(w.h, cfg) // boot has validated the config
	w.subscribed, w.closeAt, w.resubscribeAt = len(cfg.Topics), w.due(w.cfg.Session), w.due(w.cfg.Resubscribe)
	w.poll()
}

// due returns a time after about d, or never if d is 0.
func (w *sharer) due(d clock.Duration) clock.Instant {
	if d == 0 {
		return clock.Never
	}
	return w.h.Now().Add(w.jittered(d))
}

// wait calls then after d, but not later than Until.
func (w *sharer) wait(d clock.Duration, then func()) {
	if w.common.Until > 0 {
		d = min(d, clock.Instant(w.common.Until).Sub(w.h.Now()))
	}
	w.after(d, then)
}

func (w *sharer) poll() {
	topics := w.inputs()
	if w.h.Now() >= w.resubscribeAt && !w.over() {
		w.subscribed, w.resubscribeAt = 1+w.rng.Pick(len(topics)), w.due(w.cfg.Resubscribe)
		w.k.Subscribe(topics[len(topics)-w.subscribed:]...)
	} else if w.over() && w.subscribed < len(topics) {
		w.subscribed = len(topics)
		w.k.Subscribe(topics...)
	}
	if err := w.k.Poll(pollTimeout, w.process); err != nil {
		w.end(err)
	}
}

func (w *sharer) process(records []*client.ShareRecord) {
	if w.cfg.Output > 0 && len(records) > 0 {
		w.copy(records)
		return
	}
	var d clock.Duration
	switch {
	case len(records) == 0:
	case w.cfg.Slow > 0 && w.rng.Chance(1, 10):
		d = clock.Duration(w.rng.N(int64(w.cfg.Slow)))
	default:
		d = w.jittered(w.cfg.Think)
	}
	w.wait(d, func() { w.acknowledge(records) })
}

// acknowledge ends the work on the records of a poll. A consumer that closes may leave some without a result.
func (w *sharer) acknowledge(records []*client.ShareRecord) {
	closes := w.h.Now() >= w.closeAt && !w.over()
	if closes {
		records = records[:w.rng.Pick(len(records)+1)]
	}
	for _, r := range records {
		if w.cfg.Explicit {
			_ = w.k.Acknowledge(r, w.outcome(r)) // it is from the last poll
		}
	}
	switch {
	case closes:
		w.leave(func() { w.wait(w.jittered(w.cfg.Session/4), w.begin) })
	case len(records) == 0 || w.cfg.Commits == CommitWithPoll:
		w.poll()
	case w.cfg.Commits == CommitAsync:
		w.k.Commit(nil)
		w.poll()
	default:
		k := w.k
		k.Commit(func([]client.ShareResult) {
			if w.k == k {
				w.poll()
			}
		})
	}
}

func (w *sharer) outcome(r *client.ShareRecord) client.Acknowledgement {
	sometimes := func(in int) bool { return in > 0 && w.rng.Chance(1, int64(in)) }
	switch {
	case w.over():
	case w.cfg.Poison > 0 && r.Offset%int64(w.cfg.Poison) == 0, sometimes(w.cfg.Releases):
		return client.Release
	case sometimes(w.cfg.Rejects):
		return client.Reject
	case sometimes(w.cfg.Renews):
		return client.Renew
	}
	return client.Accept
}

// onError starts again with a new consumer after a fatal error, as a supervised service does.
func (w *sharer) onError(err error, fatal bool) {
	w.h.Logf(engine.Info, "%s: %v", w.kind, err)
	if fatal {
		w.reportFatal(err)
		w.k = nil
		w.after(w.jittered(w.common.Every), w.begin)
		w.endCopy()
	}
}

// leave closes the consumer, and then calls then unless the program stops.
func (w *sharer) leave(then func()) {
	k := w.k
	w.k, w.closing = nil, true
	w.h.StopTimer(&w.timer)
	k.Close(func() {
		if w.closing = false; w.stop != nil {
			then = w.stop
		}
		then()
	})
}

func (w *sharer) finished() bool { return true }

func (w *sharer) close(then func()) {
	switch w.stop = then; {
	case w.outputs.busy:
	case w.k != nil:
		w.leave(then)
	case !w.closing:
		w.h.StopTimer(&w.timer)
		then()
	}
}
