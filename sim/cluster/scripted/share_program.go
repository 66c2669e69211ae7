package scripted

import (
	"errors"
	"slices"

	"trial/client"
	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/xkerr"
)

// shareProgram is one incarnation of a ShareConsumer.
type shareProgram struct {
	incarnation
	c     *ShareConsumer
	k     *client.ShareConsumer // nil after its end
	first int                   // index of its first record in ShareConsumer.records

	polls []*SharePolled // calls of the caller without a result

	todo      []ShareRecord // without ManualPoll: the records of the last poll that were not handled yet
	workTimer engine.Timer
	ending    bool
}

// Boot starts the client.
func (l *shareProgram) Boot(h engine.Host) {
	c := l.c
	l.first, l.workTimer.Fire = len(c.records), l.handle
	l.boot(h)
	k, err := client.NewShareConsumer(h, shareCallbacks(c.node.Cluster, c.cfg.ShareConfig, l.onError))
	if err != nil {
		c.node.Exit(h, err)
		return
	}
	id, _ := k.Member()
	if l.k, c.err, c.ids = k, nil, append(c.ids, id); !c.cfg.ManualPoll {
		l.poll()
	}
}

// Stop finishes the records in progress, leaves the group and ends the process.
func (l *shareProgram) Stop() {
	if !l.ending {
		if l.ending = true; len(l.todo) == 0 {
			l.close()
		}
	}
}

func (l *shareProgram) close() {
	exit := func() { l.node.Exit(l.h, nil) }
	if l.k == nil {
		exit()
		return
	}
	k := l.k
	l.Lost()
	k.Close(exit)
}

// Lost ends the open operations of a process that has no client any more.
func (l *shareProgram) Lost() {
	l.endOpen(ErrCrashed)
	for _, p := range l.polls {
		p.Done = true
	}
	l.k, l.polls, l.todo = nil, nil, nil
}

func (l *shareProgram) onError(err error, fatal bool) {
	l.h.Logf(engine.Info, "%s in share group %s: %v", l.c.Name(), l.c.Group(), err)
	if !fatal {
		return
	}
	l.c.err = err
	l.h.StopTimer(&l.workTimer)
	if l.Lost(); l.ending {
		l.close()
	}
}

// received keeps the records of a poll.
func (l *shareProgram) received(held []*client.ShareRecord) (records []ShareRecord) {
	for _, r := range held {
		records = append(records, ShareRecord{recordOf(l.node.Cluster, &r.Record, l.c.s.w.Now()), r.DeliveryCount, r})
	}
	l.c.records = append(l.c.records, records...)
	return records
}

func (l *shareProgram) pollFor(p *SharePolled, timeout clock.Duration) {
	if p.Done { // the client has ended meanwhile
		return
	}
	end := func() {
		p.Done, l.polls = true, slices.DeleteFunc(l.polls, func(o *SharePolled) bool { return o == p })
	}
	if p.Err = l.k.Poll(timeout, func(held []*client.ShareRecord) { p.Records = l.received(held); end() }); p.Err != nil {
		end()
	}
}

func (l *shareProgram) commitFor(a *Asked) {
	if a.Done() {
		return
	}
	for _, p := range l.polls { // a commit ends a poll
		p.Done = true
	}
	l.polls = nil
	l.k.Commit(func(results []client.ShareResult) {
		var err error
		if i := slices.IndexFunc(results, func(r client.ShareResult) bool { return r.Err != nil }); i >= 0 {
			err = results[i].Err
		}
		// Only this error shows that the leader has refused them. Another partition may have succeeded.
		l.end(a, err, len(results) > 1 || !errors.Is(err, xkerr.InvalidRecordState))
	})
}

// poll begins a round of the application that runs without ManualPoll.
func (l *shareProgram) poll() {
	if l.k == nil {
		return
	}
	if l.ending {
		l.close()
		return
	}
	if err := l.k.Poll(workPoll, l.onPolled); err != nil {
		l.node.Exit(l.h, err)
	}
}

func (l *shareProgram) early() bool { return l.c.work != nil && l.c.work.Early }

func (l *shareProgram) onPolled(held []*client.ShareRecord) {
	switch l.todo = l.received(held); {
	case len(held) == 0:
		l.poll()
	case l.early():
		for _, r := range l.todo {
			l.acknowledge(r, client.Accept)
		}
		l.k.Commit(l.onAccepted)
	default:
		l.next()
	}
}

// onAccepted continues after an early commit. Another member may get the records whose acknowledgement has failed.
func (l *shareProgram) onAccepted(results []client.ShareResult) {
	for _, x := range results {
		l.todo = slices.DeleteFunc(l.todo, func(r ShareRecord) bool { return x.Err != nil && slices.Contains(x.Records, r.held) })
	}
	l.next()
}

func (l *shareProgram) acknowledge(r ShareRecord, how client.Acknowledgement) {
	if !l.c.cfg.Explicit {
		return
	}
	if err := l.k.Acknowledge(r.held, how); err != nil {
		l.h.Logf(engine.Error, "%s cannot acknowledge a record: %v", l.c.Name(), err) // the next poll fails
	}
}

// next begins the work on the next record, or ends the round.
func (l *shareProgram) next() {
	switch {
	case len(l.todo) > 0:
		l.h.SetTimer(&l.workTimer, l.h.Now().Add(l.c.cfg.WorkTime))
	case l.early():
		l.poll()
	case l.k != nil:
		l.k.Commit(func([]client.ShareResult) { l.poll() })
	}
}

func (l *shareProgram) handle() {
	r, how := l.todo[0], client.Accept
	if l.todo = l.todo[1:]; l.c.cfg.Handle != nil {
		own := r // the function may change its bytes
		own.Key, own.Value = slices.Clone(r.Key), slices.Clone(r.Value)
		callUser("Handle", func() { how = l.c.cfg.Handle(own) })
	}
	if r.At = l.c.s.w.Now(); how == client.Accept {
		l.c.worked = append(l.c.worked, r.Record)
	}
	if !l.early() {
		l.acknowledge(r, how)
	}
	l.next()
}
