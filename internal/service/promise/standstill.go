package promise

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/wiretap"
)

// missingToTheEnd reports whether the last record in the partition of a lost record has no effect either.
func (b *Check) missingToTheEnd() bool {
	for _, r := range slices.Backward(b.Records) {
		if r.Topic == b.record.Topic && r.Partition == b.record.Partition {
			id := r.ID()
			return !slices.ContainsFunc(b.Effects, func(x Effect) bool { return x.ID == id })
		}
	}
	return false
}

// longIdle is more than a working machine needs for a record, a reconnection or a rebalance.
const longIdle = 30 * time.Second

// standsStill tells that a machine lives, but has made no progress although it has had a record to process since a time.
func (s *recordStory) standsStill(machine string, since time.Duration) {
	last := s.lastProgress(machine)
	if last == 0 || last > since+longIdle || s.now < max(last, since)+longIdle || !s.running(machine) || !s.check.missingToTheEnd() {
		return
	}
	if slices.ContainsFunc(s.check.Crashes, func(c Crash) bool { return c.Machine == machine && c.At >= since }) { // it only runs again
		return
	}
	s.fact(factNoProgress, "%s still runs at %s, but has sent no record and committed no new offset since %s", machine, When(s.now), When(last))
}

// lastProgress returns when a machine has last sent a record, committed a new offset or had an effect; 0 if it never has.
func (s *recordStory) lastProgress(machine string) (last time.Duration) {
	for _, x := range s.all {
		if x.sent.producer == machine {
			last = max(last, x.sent.at)
		}
	}
	last = max(last, s.lastEffect(machine))
	offsets := map[wiretap.Partition]int64{}
	for _, e := range s.w.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.CommitInvoked }) {
		if e.Done > 0 && e.Machine == machine && e.Offset != offsets[e.in] {
			last, offsets[e.in] = max(last, e.At), e.Offset
		}
	}
	return last
}
