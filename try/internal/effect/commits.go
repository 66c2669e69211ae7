package effect

import (
	"slices"
	"time"

	"trial/sim/service/promise"
)

// AwaitCommits follows a check, and waits if the services seem to have stopped committing a partition.
func (t *Tracker) AwaitCommits() {
	if t.w.Over() || t.w.Waiting.Hasty() || t.w.RealTime || t.stuck != nil {
		return
	}
	h := t.host("waiting for offset commits")
	t.stuck = h.AwaitCommits(promise.CommitWait{Finished: t.isFinished, Send: func(d time.Duration) bool {
		const longestLoad = 10 * time.Second
		t.traffic.Resume()
		t.traffic.SendFor(min(d, longestLoad))
		return h.Sleep(d - min(d, longestLoad))
	}})
}

// isFinished reports whether a record lacks no output. One that a service has passed on may be the copy of any missing record.
func (t *Tracker) isFinished(topic string, partition int, offset int64) bool {
	return !slices.ContainsFunc(t.Flows, func(f *Flow) bool {
		isRecord := func(x promise.Record) bool { return x.Partition == partition && x.Offset == offset }
		return len(f.Missing) > 0 && (f.From != topic || slices.ContainsFunc(t.unfinished(f), isRecord))
	})
}
