package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
)

// replicated tells when the record was committed, and how it was lost.
func (l *life) replicated() {
	if l.leader == 0 {
		l.nextCrash()
		return
	}
	fate := l.fateIn(l.brokerEvents())
	for _, e := range fate.Steps {
		switch at, node := clock.Instant(e.At), brokerID(e.Node); {
		case e.Kind == recording.Elected && e.Offset <= l.Offset:
			l.electedWithout(at, node, e.Epoch, fmt.Sprintf("Its log ended at offset %d, so it did not have the record", e.Offset))
		case e.Kind == recording.Elected:
			l.electedWithout(at, node, e.Epoch, fmt.Sprintf("Its log had another record at offset %d", l.Offset))
		case e.Kind == recording.Truncated:
			l.tell(7, at, node, "n%d truncated its log to offset %d, which deleted the record", node, e.Offset)
		case e.Kind == recording.Recovered:
			l.openedWithout(at, node, e.Offset)
		case e.Kind == recording.Deleted:
			l.deleted, l.deletedAt = true, at
			l.tell(8, at, node, "n%d deleted the records below offset %d (retention or DeleteRecords)", node, e.Offset)
		}
	}
	// A later election may have made the loss final.
	if x := l.allowedBy(); x != nil && x.Leader > 0 && l.next != 0 && x.Leader != l.next {
		l.tell(10, x.At, x.Leader, "n%d became the leader of %s without the record%s", x.Leader, l.part.name, chosen(x.Unclean, ", in an unclean election", ""))
	}
	if l.gone = clock.Instant(fate.Gone); fate.Shrunk != nil {
		l.tell(9, clock.Instant(fate.Shrunk.At), l.leader, "The ISR of %s shrank to n%d alone", l.part.name, l.leader)
	}
	hw, at, node := l.partition().Since(l.added).First(func(f view.HWMoved) bool { return f.Leader && f.To > l.Offset })
	if at >= 0 && (l.gone == 0 || at < l.gone) {
		l.tell(6, at, node, "The high watermark of %s reached %d: the record was committed", l.part.name, hw.To)
	}
}

// brokerEvents returns what the brokers did with the record's partition.
func (l *life) brokerEvents() (events []recording.BrokerEvent) {
	for _, x := range l.partition() {
		events = append(events, recording.BrokerEventOf(time.Duration(x.At), plan.NodeName(x.Node), x.Fact))
	}
	return events
}

// fateIn returns what those events did with the record.
func (l *life) fateIn(events []recording.BrokerEvent) recording.Fate {
	in, added := wiretap.Partition{Topic: l.part.topic, Number: int(l.part.number)}, time.Duration(l.added)
	isGone := l.r.Plan.Engine == nil && l.lost()
	return recording.FateOf(events, recording.Placement{In: in, Offset: l.Offset, Leader: fmt.Sprint("n", l.leader), At: added, Since: added, Epoch: l.epoch,
		IsGone: func(time.Duration) bool { return isGone }})
}

func brokerID(name string) int32 {
	id, _ := strconv.Atoi(name[1:]) // brokerEvents has named it
	return int32(id)
}

// electedWithout adds the first leader without the record, and the fault of the previous one. log describes its log.
func (l *life) electedWithout(at clock.Instant, node, epoch int32, log string) {
	l.next = node
	if !l.crashed && !l.fault(9, l.leader, l.added, l.ledUntil(at), ". It was the leader of %s", l.part.name) {
		l.fault(9, l.leader, since(l.added), l.added, ". It was the leader of %s", l.part.name) // a cut that still lasted
	}
	unclean := slices.ContainsFunc(l.isrChanges(), func(c isrChange) bool { return c.LeaderEpoch == epoch && c.Unclean })
	l.tell(10, at, node, "n%d became the leader of %s%s. %s", node, l.part.name, chosen(unclean, ", in an unclean election", ""), log)
}

// openedWithout adds the start of a replica that had the record and lost it, and the fault before that.
func (l *life) openedWithout(at clock.Instant, node int32, end int64) {
	weight := 9
	if l.next != 0 && node != l.leader { // the record was gone before
		weight = 5
	}
	l.crashed = l.crashed || node == l.leader
	if !l.unsynced(weight, node, at) {
		l.fault(weight, node, l.added, at, "")
	}
	l.tell(weight-1, at, node, "n%d recovered its log of %s. It ended at offset %d, without the record", node, l.part.name, end)
}

// nextCrash adds the first end of the leader after it has acknowledged a lost record, if the logs are not visible.
func (l *life) nextCrash() {
	if l.seesLogs() || !l.lost() {
		return
	}
	leader := l.leaderAt(l.Done)
	if e := xslices.Find(l.r.Changes, func(e *checks.FaultEvent) bool {
		return e.Node == leader && e.At >= l.Done && (e.Kind == checks.Kill || e.Kind == checks.PowerFail || e.Kind == checks.Stop)
	}); e != nil {
		l.gone = e.At
		l.fault(9, leader, e.At, e.At, "")
	}
}

// ledUntil returns when the leader that appended the record stopped to lead the partition, at most the given time.
// Later faults of it did not cause the change.
func (l *life) ledUntil(at clock.Instant) clock.Instant {
	for _, c := range l.isrChanges() {
		if c.at > l.added && c.at < at && c.Leader != l.leader {
			return c.at
		}
	}
	return at
}

// copied tells where else the record is in the log.
func (l *life) copied() {
	for _, offset := range l.index.Final(l.ID) {
		if c := l.CopyAt(offset); offset != l.Offset && c.Append != nil {
			again := chosen(c.At > l.added, " again", "")
			l.tell(10, c.At, c.Leader, "n%d appended %s%s at offset %d, with sequence %d and producer epoch %d", c.Leader, l.name(), again, offset, c.Producer.First, c.Producer.Epoch)
		}
	}
}

// unsynced adds the power failure, until a time, that cost a broker the end of its log.
func (l *life) unsynced(weight int, node int32, until clock.Instant) bool {
	for i := len(l.r.Changes) - 1; i >= 0; i-- {
		e := &l.r.Changes[i]
		if e.Node == node && (e.Kind == checks.PowerFail || e.Kind == checks.Wipe) && e.At >= l.added && e.At <= until {
			l.tellFault(weight, i, node, l.words(e, node))
			return true
		}
	}
	return false
}

// read tells who received and who processed the record, and what its offset has at the end.
func (l *life) read() {
	var got []string
	var first *history.Event
	for e := range l.r.Events() {
		switch {
		case e.Kind == history.Delivered && e.Record == l.ID:
			got, first = xslices.AppendNew(got, l.client(e.Client)), cmp.Or(first, e)
		case e.Kind == history.Processed && e.Why != history.WhyPolled && e.Record == l.ID:
			l.tell(7, e.At, e.Client, "%s processed it, as a member of %s", l.client(e.Client), l.r.GroupName(e.Group))
		case e.Kind == history.Dumped && e.Offset == l.Offset && e.Record != l.ID && l.index.Partition(e.Topic, e.Partition) == l.Partition:
			l.tell(5, e.At, 0, "At the end, offset %d of %s has %s", l.Offset, l.part.name, l.other(e.Record))
		}
	}
	if len(got) == 1 {
		l.tell(6, first.At, first.Client, "%s received it", got[0])
	} else if len(got) > 1 {
		l.tell(6, first.At, first.Client, "%s received it, and later %s did", got[0], enumerate(got[1:]))
	}
}

// lost reports whether the record was acknowledged, and is not in the final log.
func (l *life) lost() bool { return l.Partition.IsRead && l.IsMissing() && !l.deleted }

// isCounted reports whether the checkers name the record as an example of a loss.
func (l *life) isCounted() bool {
	return slices.ContainsFunc(l.r.Result.Losses, func(x run.LossLine) bool { return x.First == l.ID })
}

// fate says in one sentence what became of the record, and why that is allowed.
func (l *life) fate() string {
	there, complete := l.index.Final(l.ID) != nil, l.Partition.IsRead
	name := sentence(l.ID.Name())
	name = name[:len(name)-1]
	switch {
	case there:
		return fmt.Sprintf("%s is in %s at offset %d.", name, l.part.name, l.Offset)
	case l.deleted:
		return fmt.Sprintf("%s was deleted from %s by retention or DeleteRecords.", name, l.part.name)
	case l.Outcome == history.Fail:
		return fmt.Sprintf("%s was refused and is in no log.", name)
	case complete && !l.seesLogs() && !l.isCounted():
		return fmt.Sprintf("%s is not in the final log of %s. The run cannot read the logs of this engine, so it does not know why.", name, l.part.name)
	case complete && l.Acks == 0:
		return fmt.Sprintf("%s was lost. acks=0 allows that: the producer does not wait for an answer.", name)
	case complete && l.lost():
		return fmt.Sprintf("%s was acknowledged with %s and lost%s.", name, acksName(l.Acks), l.why())
	case complete:
		return fmt.Sprintf("%s is not in the final log of %s. Its producer was not told that it was written.", name, l.part.name)
	}
	return fmt.Sprintf("%s was sent to %s. The run ended before the log was read.", name, l.part.name)
}

// ack returns the acknowledgement of the record by its leader, if the run shows one.
func (l *life) ack() (view.ProduceAcked, bool) {
	if l.r.Plan.Engine != nil { // its responses show neither the ISR nor the config
		return view.ProduceAcked{}, false
	}
	a, at, _ := l.partition().Since(l.added).First(func(f view.ProduceAcked) bool { return f.Batch.Base <= l.Offset && l.Offset <= f.Batch.Last })
	return a, at >= 0
}

// small names the reason why one copy was enough for an acknowledgement.
func (l *life) small() string {
	a, acked := l.ack()
	if !acked || len(a.MaximalISR) > 1 {
		return ""
	}
	if l.hasOneReplica() {
		return fmt.Sprintf(". A replication factor of 1 allows that: only n%d had to have it", l.leader)
	}
	return fmt.Sprintf(". min.insync.replicas=%d allows that: only n%d was in the ISR and had to have it", a.MinISR, l.leader)
}

// hasOneReplica reports whether the partition has never had a second replica. Its min.insync.replicas then has no effect.
func (l *life) hasOneReplica() bool {
	_, at, _ := l.partition().First(func(f view.PartitionRegistered) bool { return len(f.Replicas) > 1 })
	return at < 0
}
