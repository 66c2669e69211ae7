package explain

import (
	"fmt"
	"slices"

	"trial/checks"
)

// allowedBy returns the decision of the run that allows the loss of the record; nil if there is none. A record with
// acks=1 needs one only if it was committed.
func (l *life) allowedBy() *checks.Loss {
	for i := range l.r.Result.AllowedLosses {
		x := &l.r.Result.AllowedLosses[i]
		if x.Topic == l.sent.Topic && x.Partition == l.sent.Partition && x.Epoch > l.epoch && x.Covers(l.offset) &&
			(l.sent.Acks < 0 || l.offset < x.Committed) {
			return x
		}
	}
	return nil
}

// why returns the setting or the faults that allow the loss of an acknowledged record, as the end of a sentence. It
// adds the power failures that removed copies to the steps.
func (l *life) why() string {
	x := l.allowedBy()
	if x == nil {
		return l.whyUncommitted()
	}
	var kept, failed []int32
	onlyPower := true
	for _, c := range x.Copies {
		switch {
		case c.Lost.From <= l.offset && l.offset < c.Lost.To && c.End <= l.offset:
			failed, onlyPower = append(failed, c.Node), onlyPower && c.By == checks.PowerFail
			l.unsynced(c.Node, x.At)
		case l.offset < c.End, c.Node == l.leader && l.offset >= x.Committed: // a deposed leader has committed it
			kept = append(kept, c.Node)
		}
	}
	switch small := l.small(); {
	case x.Unclean && len(kept) > 0:
		return fmt.Sprintf(". unclean.leader.election.enable=true allows that: n%d became the leader without the record, although %s had it", x.Leader, brokers(kept))
	case l.sent.Acks < 0 && small != "":
		return small
	case len(failed) > 0 && onlyPower:
		then := chosen(len(kept) > 0, fmt.Sprintf(". Then n%d became the leader without the record", x.Leader), "")
		return fmt.Sprintf(". Kafka allows that: it acknowledges records before they are flushed to disk, and %s lost power before the flush%s", brokers(failed), then)
	}
	return fmt.Sprintf(". Kafka allows that (case %s): %s", x.Case, x.Cause)
}

// whyUncommitted is why for a record whose loss no election has allowed.
func (l *life) whyUncommitted() string {
	if l.sent.Acks != 1 {
		return ""
	}
	switch had := l.holders(l.gone); {
	case l.leader == 0 && l.r.Plan.Engine != nil:
		return ". acks=1 allows that"
	case len(had) <= 1:
		return ". acks=1 allows that: its leader answered before another replica had it"
	case l.next != 0 && !slices.Contains(had, l.next):
		return fmt.Sprintf(". acks=1 allows that: its leader answered before n%d, the next leader, had it", l.next)
	}
	return ". acks=1 allows that: its leader answered before the record was committed"
}
