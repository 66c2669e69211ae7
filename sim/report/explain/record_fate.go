package explain

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/xslices"
	"trial/sim/cluster"
)

// replicated tells when the record was committed, and how it was lost.
func (l *life) replicated() {
	if l.leader == 0 {
		l.nextCrash()
		return
	}
	for i := range l.r.Facts {
		x := &l.r.Facts[i]
		if x.At < l.added {
			continue
		}
		switch f := x.Fact.(type) {
		case view.BecameLeader:
			if l.part.is(&f.TP) && f.Start <= l.offset {
				l.next = cmp.Or(l.next, int32(x.Node))
				l.gone = cmp.Or(l.gone, x.At)
				if !l.fault(9, l.leader, l.added, l.ledUntil(x.At), ". It was the leader of %s", l.part.name) {
					l.fault(9, l.leader, since(l.added), l.added, ". It was the leader of %s", l.part.name) // a cut that still lasted
				}
				l.tell(10, x.At, int32(x.Node), "n%d became the leader of %s. Its log ended at offset %d, so it did not have the record", x.Node, l.part.name, f.Start)
			}
		case view.Truncated:
			if l.part.is(&f.TP) && f.To <= l.offset && l.offset < f.End {
				l.tell(8, x.At, int32(x.Node), "n%d truncated its log to offset %d, which deleted the record", x.Node, f.To)
			}
		case view.LogStartMoved:
			if l.part.is(&f.TP) && f.From <= l.offset && l.offset < f.To && !l.deleted && l.gone == 0 {
				l.deleted, l.deletedAt = true, x.At
				l.tell(8, x.At, int32(x.Node), "n%d deleted the records below offset %d (retention or DeleteRecords)", x.Node, f.To)
			}
		case view.LogOpened:
			if l.part.is(&f.TP) && f.End <= l.offset && int32(x.Node) == l.leader {
				l.gone = cmp.Or(l.gone, x.At)
				if !l.unsynced(l.leader, x.At) {
					l.fault(9, l.leader, l.added, x.At, "")
				}
				l.tell(9, x.At, l.leader, "n%d restarted. Its log of %s ended at offset %d, without the record", x.Node, l.part.name, f.End)
			}
		}
	}
	hw, at, _ := earliest(l.r.Facts, func(_ int32, f *view.HWMoved) bool { return f.Leader && f.To > l.offset && l.part.is(&f.TP) }, l.added)
	if at >= 0 && (l.gone == 0 || at < l.gone) {
		l.tell(7, at, l.leader, "The high watermark of %s reached %d: the record was committed", l.part.name, hw.To)
	}
}

// nextCrash adds the first end of the leader after it has acknowledged a lost record, if the logs are not visible.
func (l *life) nextCrash() {
	if l.seesLogs() || !l.lost() {
		return
	}
	leader := l.leaderAt(l.done.At)
	if e := xslices.Find(l.r.Changes, func(e *checks.FaultEvent) bool {
		return e.Node == leader && e.At >= l.done.At && (e.Kind == checks.Kill || e.Kind == checks.PowerFail || e.Kind == checks.Stop)
	}); e != nil {
		l.gone = e.At
		l.fault(9, leader, e.At, e.At, "")
	}
}

// ledUntil returns when the leader that appended the record stopped to lead the partition, at most the given time.
// Later faults of it did not cause the change.
func (l *life) ledUntil(at clock.Instant) clock.Instant {
	for _, c := range l.isrChanges() {
		if c.at > l.added && c.at < at && c.leader != l.leader {
			return c.at
		}
	}
	return at
}

// copied tells where else the record is in the log.
func (l *life) copied() {
	for i := range l.r.History {
		e := &l.r.History[i]
		if e.Kind != history.Dumped || e.Record != l.id || e.Offset == l.offset {
			continue
		}
		if a, at, node := l.appended(e.Offset); at >= 0 {
			again := chosen(at > l.added, " again", "")
			l.tell(10, at, node, "n%d appended %s%s at offset %d, with sequence %d and producer epoch %d", node, l.id.Name(), again, e.Offset, a.Producer.First, a.Producer.Epoch)
		}
	}
}

// unsynced adds the power failure, until a time, that cost a broker the end of its log.
func (l *life) unsynced(node int32, until clock.Instant) bool {
	for i := len(l.r.Changes) - 1; i >= 0; i-- {
		e := &l.r.Changes[i]
		if e.Node == node && (e.Kind == checks.PowerFail || e.Kind == checks.Wipe) && e.At >= l.added && e.At <= until {
			if !slices.Contains(l.faults, i) {
				l.faults = append(l.faults, i)
				l.tell(9, e.At, e.Node, "%s%s", l.client(e.Node), l.words(e, e.Node))
			}
			return true
		}
	}
	return false
}

// earliest returns the first fact of type F from a time on for which ok is true.
func earliest[F any](facts []fact, ok func(node int32, f *F) bool, from clock.Instant) (found F, at clock.Instant, node int32) {
	for _, x := range facts {
		if f, is := x.Fact.(F); is && x.At >= from && ok(int32(x.Node), &f) {
			return f, x.At, int32(x.Node)
		}
	}
	return found, -1, 0
}

// read tells who received and who processed the record, and what its offset has at the end.
func (l *life) read() {
	var got []string
	first := clock.Instant(0)
	for i := range l.r.History {
		e := &l.r.History[i]
		switch {
		case e.Kind == history.Delivered && e.Record == l.id:
			got, first = xslices.AppendNew(got, l.client(e.Client)), cmp.Or(first, e.At)
		case e.Kind == history.Processed && e.Record == l.id:
			l.tell(7, e.At, e.Client, "%s processed it, as a member of %s", l.client(e.Client), l.r.GroupName(e.Group))
		case e.Kind == history.Dumped && e.Offset == l.offset && e.Record != l.id && l.holds(e):
			l.tell(9, e.At, 0, "At the end, offset %d of %s has %s", l.offset, l.part.name, e.Record.Name())
		}
	}
	if len(got) > 0 {
		l.tell(6, first, 0, "%s received it", enumerate(got))
	}
}

// holds reports whether an event is about the partition of the record.
func (l *life) holds(e *history.Event) bool {
	return e.Topic == l.sent.Topic && e.Partition == l.sent.Partition
}

// final returns whether the final read found the record, and whether the partition was read to its end.
func (l *life) final() (there, complete bool) {
	for i := range l.r.History {
		switch e := &l.r.History[i]; {
		case e.Kind == history.Dumped && e.Record == l.id:
			there = true
		case e.Kind == history.DumpEnd && l.holds(e) && e.Why == "":
			complete = true
		}
	}
	return there, complete
}

// lost reports whether the record was acknowledged, and is not in the final log.
func (l *life) lost() bool {
	there, complete := l.final()
	return complete && !there && !l.deleted && l.done != nil && l.done.Outcome == history.OK
}

// fate says in one sentence what became of the record, and why that is allowed.
func (l *life) fate() string {
	there, complete := l.final()
	name := sentence(l.id.Name())
	name = name[:len(name)-1]
	switch {
	case there:
		return fmt.Sprintf("%s is in %s at offset %d.", name, l.part.name, l.offset)
	case l.deleted:
		return fmt.Sprintf("%s was deleted from %s by retention or DeleteRecords.", name, l.part.name)
	case l.done != nil && l.done.Outcome == history.Fail:
		return fmt.Sprintf("%s was refused and is in no log.", name)
	case complete && !l.seesLogs() && !slices.ContainsFunc(l.r.Result.Losses, func(x cluster.LossLine) bool { return x.First == l.id }):
		return fmt.Sprintf("%s is not in the final log of %s. The run cannot read the logs of this engine, so it does not know why.", name, l.part.name)
	case complete && l.sent.Acks == 0:
		return fmt.Sprintf("%s was lost. acks=0 allows that: the producer does not wait for an answer.", name)
	case complete && l.lost():
		return fmt.Sprintf("%s was acknowledged with %s and lost%s.", name, acksName(l.sent.Acks), l.why())
	case complete:
		return fmt.Sprintf("%s is not in the final log of %s. Its producer was not told that it was written.", name, l.part.name)
	}
	return fmt.Sprintf("%s was sent to %s. The run ended before the log was read.", name, l.part.name)
}

// small names the reason why one copy was enough for an acknowledgement.
func (l *life) small() string {
	if l.r.Plan.Engine != nil { // its responses show neither the ISR nor the config
		return ""
	}
	a, at, _ := earliest(l.r.Facts, func(_ int32, f *view.ProduceAcked) bool {
		return l.part.is(&f.TP) && f.Batch.Base <= l.offset && l.offset <= f.Batch.Last
	}, l.added)
	if at < 0 || len(a.MaximalISR) > 1 {
		return ""
	}
	return fmt.Sprintf(". min.insync.replicas=%d allows that: only n%d was in the ISR and had to have it", a.MinISR, l.leader)
}
