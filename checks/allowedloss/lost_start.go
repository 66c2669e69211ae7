package allowedloss

import (
	"trial/checks"
	"trial/checks/bytes"
)

// lostStart handles an emptied volume with a log whose records had all been deleted. No record is lost, but the log start
// offset is, so the offsets below it may be used again. The result stands for the last deleted batch. That batch was
// committed, so all replicas count as its holders.
func (l *Tracker) lostStart(e *checks.FaultEvent, dir string) []lostBatch {
	if e.Kind != checks.Wipe {
		return nil
	}
	last := bytes.Batch{Base: -1, Last: -1}
	for i := range e.Lost {
		f := &e.Lost[i]
		if at, base, ok := bytes.SplitPath(f.Path); ok && at == dir && base > 0 {
			last.Base, last.Last = base-1, base-1
		} else if epoch, ok := bytes.LastLeaderEpoch(dir, f.Path, f.Before); ok {
			last.LeaderEpoch = epoch
		}
	}
	if last.Base < 0 {
		return nil
	}
	return []lostBatch{{Batch: last, holders: 1<<len(l.cfg.Brokers) - 1}}
}
