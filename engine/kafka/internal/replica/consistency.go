package replica

import "slices"

// Inconsistency describes an invariant that the replica breaks between two events, or returns "".
func (p *Partition) Inconsistency() string {
	switch {
	case p.Gone():
	case !p.waiting.intact() || !p.pendingDuplicates.intact() || !p.deletions.intact() || !p.watchers.intact() || !p.woken.intact():
		return "a list of waiting requests is broken"
	case p.inCallbacks || !p.ready.empty() || !p.deleteReady.empty():
		return "a request is decided, and has no response"
	case !p.woken.empty() && !p.wakeTimer.Armed():
		return "woken fetches have no timer"
	case p.ops == 0 && (p.pending != nil || p.onIdle != nil):
		return "work waits for the log, which is idle"
	case p.ops == 0 && p.log.Next() != p.log.End():
		return "an append is not counted"
	case p.role == RoleLeader:
		return p.inconsistentLeader()
	case !p.waiting.empty() || !p.pendingDuplicates.empty() || !p.deletions.empty():
		return "requests wait at a replica that does not lead"
	case len(p.followers) > 0 || p.isr.committed != nil || p.isr.proposed != nil:
		return "a replica that does not lead has followers or an ISR"
	}
	return ""
}

func (p *Partition) inconsistentLeader() string {
	switch prop := p.isr.proposed; {
	case p.leaderID != p.self || len(p.followers) != len(p.replicas)-1:
		return "the followers of a leader are not the other replicas"
	case !slices.IsSorted(p.isr.committed) || !slices.IsSorted(p.isr.maximal()):
		return "the ISR is not in order"
	case prop != nil && (prop.req.LeaderEpoch != p.leaderEpoch || prop.req.PartitionEpoch != p.partitionEpoch):
		return "a proposed ISR has outlived its epoch"
	}
	for l := p.waiting.head; l != nil; l = l.next {
		if l.of.need <= p.hw || l.of.state != waiterWaiting || l.next != nil && l.next.of.need < l.of.need {
			return "a produce request waits below the high watermark, or out of order"
		}
	}
	for i := range p.followers {
		switch f := &p.followers[i]; {
		case !f.hasCommitted && slices.Contains(p.isr.committed, f.id):
			return "a member of the ISR does not count as complete"
		case f.leo >= 0 && (f.fetchedAt == never || f.leaderEnd < f.leo || f.leo == f.leaderEnd && f.lastCaughtUp < f.fetchedAt):
			return "the times of a follower do not agree with its last fetch"
		}
	}
	return ""
}

// Missed reports whether a fetch with the result r sleeps, although the change that it waits for has happened.
func (p *Partition) Missed(w *Watcher, a *FetchArgs, r *FetchResult) bool {
	if w.in != &p.watchers.chain {
		return w.in == nil
	}
	waitsFor := func(c Change) bool { return r.ReachedReadBound && (w.On == c || w.On == AnyChange) }
	return p.Gone() || r.LeaderEpoch != p.leaderEpoch || waitsFor(HWChange) && r.HW < p.hw ||
		waitsFor(StableChange) && max(r.LSO, p.log.Start()) < p.LSO() || // retention wakes nobody, as in Kafka
		waitsFor(EndChange) && a.Follower >= 0 && r.AtEnd && a.Offset < p.log.End()
}

func (c *chain[T]) intact() bool {
	var prev *linked[T]
	for l := c.head; l != nil; prev, l = l, l.next {
		if l.in != c || l.prev != prev {
			return false
		}
	}
	return c.tail == prev
}

// Inconsistency describes an invariant that the fetcher breaks between two events, or returns "". The broker has
// given it this number of partitions.
func (f *Fetcher) Inconsistency(partitions int) string {
	switch {
	case f.closed || len(f.partitions) != partitions:
		return "a fetcher does not have the partitions that follow its leader"
	case f.appends < 0 || f.appends == 0 && f.release != nil:
		return "a fetcher keeps a response after its appends"
	case slices.ContainsFunc(f.partitions, func(it *fetchedPartition) bool { return it.removed || it.p.fetcher != f }):
		return "a fetcher has a partition that does not belong to it"
	}
	return ""
}
