package share

import (
	"cmp"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/frame"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/engine/timers"
	"trial/internal/kafka/xkerr"
)

// partition is a share partition at its leader (SharePartition).
type partition struct {
	env     Env
	group   *group
	tp      TP
	replica *replica.Partition

	leaderEpoch int32 // in which the state was read
	ledUntil    int32 // this broker has led in all epochs up to this one
	stateEpoch  int32
	loaded      bool
	code        int16 // why the partition has ended; 0 before

	window  window
	writes  int // in progress
	letters deadLetters

	loadingLog bool // the positions of batches are being read from the disk
	damaged    bool // that has failed, and no response has reported it yet
	waiting    []*Fetch
	watcher    replica.Watcher
	lockTimer  engine.Timer
	wakeTimer  engine.Timer
}

func newPartition(g *group, tp TP, r *replica.Partition) *partition {
	p := &partition{env: g.m.env, group: g, tp: tp, replica: r, leaderEpoch: r.LeaderEpoch(), ledUntil: r.LeaderEpoch()}
	p.letters.p = p
	p.lockTimer.Class, p.lockTimer.Fire = timers.ShareLock, p.expireLocks
	p.wakeTimer.Class, p.wakeTimer.Fire = timers.Deferred, p.wake
	p.watcher.On, p.watcher.Wake = replica.HWChange, p.onReplicaChange
	r.Watch(&p.watcher)
	g.m.store.Read(p.key(), p.leaderEpoch, p.onRead)
	return p
}

func (p *partition) key() state.Key {
	return state.Key{Group: p.group.id, Topic: p.tp.Topic, Partition: p.tp.Partition}
}

// onRead continues with the stored state. As in Kafka, a start offset from share.auto.offset.reset is stored
// only with the first change of a record.
func (p *partition) onRead(r state.Result) {
	switch {
	case p.code != 0:
	case r.Code != 0:
		p.env.Logf(engine.Info, "share partition %q: cannot read its state: %s", p.key(), r.Message)
		p.end(clientCode(r.Code))
	case r.StartOffset != state.Unset:
		p.reportLoad(r.StartOffset, false)
		p.load(r.State)
	default:
		query := p.group.settings().Reset
		if query >= 0 {
			query = max(p.env.WallMs()-query, 0)
		}
		p.replica.ListOffsets(query, -1, false, false, func(code int16, offset, _ int64, _ int32) {
			if r.StartOffset = offset; offset < 0 {
				p.end(cmp.Or(code, kerr.OffsetNotAvailable.Code))
			} else if p.code == 0 {
				p.reportLoad(offset, true)
				p.load(r.State)
			}
		})
	}
}

func (p *partition) load(s state.State) {
	var err error
	if p.window, err = restore(max(s.StartOffset, 0), s.Batches); err != nil {
		p.env.Logf(engine.Error, "share partition %q: %v. Reset the offsets of the group", p.key(), err)
		p.end(kerr.UnknownServerError.Code)
		return
	}
	p.loaded, p.stateEpoch = true, s.StateEpoch
	var stored []change
	for _, b := range s.Batches { // the cause of a dead letter is not stored, so Kafka guesses it, too
		stored = append(stored, change{b, b.Deliveries < p.group.settings().DeliveryLimit})
	}
	p.letters.add(stored)
	p.changed()
}

// clientCode converts an error of the share coordinator for consumers (SharePartition.fetchPersisterError).
func clientCode(code int16) int16 {
	switch code {
	case 0, kerr.UnknownTopicOrPartition.Code:
		return code
	case kerr.NotCoordinator.Code, kerr.CoordinatorNotAvailable.Code, kerr.CoordinatorLoadInProgress.Code:
		return kerr.CoordinatorNotAvailable.Code
	case kerr.FencedLeaderEpoch.Code, xkerr.FencedStateEpoch.Code:
		return kerr.NotLeaderForPartition.Code
	}
	return kerr.UnknownServerError.Code
}

func leads(r *replica.Partition) bool { return !r.Gone() && r.Role() == replica.RoleLeader }

func (p *partition) onReplicaChange(w *replica.Watcher) {
	if !leads(p.replica) || p.replica.LeaderEpoch() > p.ledUntil+1 {
		p.end(kerr.NotLeaderForPartition.Code)
		return
	}
	p.ledUntil = p.replica.LeaderEpoch()
	p.replica.Watch(w)
	p.wake()
}

// end forgets the partition with all its locks. The next fetch reads the stored state again.
func (p *partition) end(code int16) {
	if p.code != 0 {
		return
	}
	p.code = code
	p.replica.Unwatch(&p.watcher)
	p.env.StopTimer(&p.lockTimer)
	p.group.remove(p)
}

// changed sets the timers after a change of the window.
func (p *partition) changed() {
	if p.code != 0 {
		return
	}
	if at := p.window.nextExpiry(); at == clock.Never {
		p.env.StopTimer(&p.lockTimer)
	} else {
		p.env.SetTimer(&p.lockTimer, max(at, p.env.Now()))
	}
	if len(p.waiting) > 0 && !p.wakeTimer.Armed() {
		p.env.SetTimer(&p.wakeTimer, p.env.Now())
	}
}

// wake offers the available records to the waiting fetches, the oldest first.
func (p *partition) wake() {
	for _, f := range slices.Clone(p.waiting) {
		if offset, ok := p.next(); !ok || offset >= p.replica.HW() {
			return
		}
		f.check()
	}
}

// next returns the offset from which a fetch reads, if records can be acquired.
func (p *partition) next() (offset int64, ok bool) {
	if !p.loaded || p.code != 0 {
		return 0, false
	}
	return p.window.next(p.group.settings().MaxLocks)
}

// locate finds records in the log. If their position is not in memory, it finds none and wakes the fetches later.
func (p *partition) locate(offset int64, maxBytes int, minOne bool) replica.FetchResult {
	if p.damaged {
		return replica.FetchResult{Code: kerr.CorruptMessage.Code}
	}
	args := replica.FetchArgs{
		Offset: offset, MaxBytes: maxBytes, MinOne: minOne, Committed: p.group.settings().ReadCommitted,
		CurrentEpoch: -1, LastFetchedEpoch: -1, Follower: -1,
	}
	r := p.replica.Fetch(args)
	if r.Code == kerr.OffsetOutOfRange.Code { // the group waits until the log has reached its offset
		r.Code = 0
	}
	if r.Cold && !p.loadingLog {
		p.loadingLog = true
		p.replica.Load(&args, &r, func(err error) {
			if p.loadingLog, p.damaged = false, errors.Is(err, plog.ErrDamaged); p.damaged {
				p.env.OnCorruption(p.tp, offset, err)
			}
			p.changed()
		})
	}
	return r
}

// acquire acquires records that locate has found in this event. It returns them, and the batches that contain them.
func (p *partition) acquire(member string, limits Limits, from int64, r *replica.FetchResult) ([]state.Batch, frame.Region) {
	s := p.group.settings()
	a := acquisition{Limits: limits, w: &p.window, settings: s, member: member, expires: p.env.Now().Add(s.LockDuration), aborted: r.Aborted}
	a.batches = p.replica.Log().Places(r.Slice, max(p.window.end, r.Slice.Base)+min(limits.MaxRecords, s.MaxLocks))
	got := a.run(from)
	if p.changed(); len(got) == 0 {
		return nil, frame.Region{}
	}
	for _, b := range got {
		p.report(b, member, view.ShareFetched)
	}
	first, last := a.batches[a.batchAt(got[0].First)], a.batches[a.batchAt(got[len(got)-1].Last)]
	return got, frame.Region{File: r.Slice.File, Pos: first.Pos, Len: int(last.End - first.Pos)}
}

// acknowledge makes all acknowledgements or none. done may be called before it returns.
func (p *partition) acknowledge(member string, acks []Ack, done func(state.Result)) {
	s := p.group.settings()
	if r := p.window.checkAcks(member, acks, s); r.Code != 0 {
		done(r)
		return
	}
	p.settle(p.window.acknowledge(acks, s, p.env.Now()), member, view.ShareReleased, done)
}

// settle stores acknowledgements of a member that have begun, and ends them. released is the cause of a release.
func (p *partition) settle(changes []change, member string, released view.ShareCause, done func(state.Result)) {
	p.store(changes, func(r state.Result) {
		if r.Code == kerr.NotLeaderForPartition.Code || r.Code == kerr.UnknownTopicOrPartition.Code {
			p.end(r.Code)
		}
		if p.window.settle(changes, r.Code == 0); r.Code == 0 {
			p.reportChanges(changes, member, released)
			p.letters.add(changes)
		}
		done(r)
	})
}

// expireLocks releases records whose locks have expired. As in Kafka, the partition continues if that cannot be stored.
func (p *partition) expireLocks() {
	changes := p.window.expire(p.env.Now(), p.group.settings())
	p.reportChanges(changes, "", view.ShareExpired)
	p.store(changes, func(state.Result) {
		p.window.advance()
		p.letters.add(changes)
	})
}

// store writes changes to the share coordinator. done gets the result for consumers.
func (p *partition) store(changes []change, done func(state.Result)) {
	if p.changed(); len(changes) == 0 {
		done(state.Result{})
		return
	}
	s := state.State{StateEpoch: p.stateEpoch, LeaderEpoch: p.leaderEpoch, StartOffset: p.window.start, DeliveryComplete: p.window.complete()}
	for _, c := range changes {
		s.Batches = state.Append(s.Batches, c.Batch)
	}
	p.writes++
	p.group.m.store.Write(p.key(), s, func(r state.Result) {
		p.writes--
		if r.Code = clientCode(r.Code); r.Code != 0 {
			p.env.Logf(engine.Info, "share partition %q: cannot write its state: %s", p.key(), r.Message)
		}
		done(r)
		p.changed()
		p.endIfAbandoned()
	})
}

// endIfAbandoned ends the partition of a group without consumers, so that a reset of its offsets takes effect.
// It waits for writes, because the next read must see them.
func (p *partition) endIfAbandoned() {
	if p.group.abandoned && p.writes == 0 && !p.letters.sending {
		p.end(kerr.NotLeaderForPartition.Code)
	}
}
