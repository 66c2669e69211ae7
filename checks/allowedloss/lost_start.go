package allowedloss

import (
	"trial/checks"
	"trial/checks/bytes"
)

// lostStart handles an emptied volume with a log whose records had all been deleted. No record is lost, but the log start
// offset is, so the offsets below it may be used again. The result stands for the last deleted batch. That batch was
// committed, so all replicas count as its holders.
func (l *Tracker) lostStart(e *checks.FaultEvent, dir string) []lostBatch {
	for i := range e.Lost {
		if at, base, ok := bytes.SplitPath(e.Lost[i].Path); e.Kind == checks.Wipe && ok && at == dir && base > 0 {
			return []lostBatch{{Batch: bytes.Batch{Base: base - 1, Last: base - 1}, holders: 1<<len(l.cfg.Brokers) - 1}}
		}
	}
	return nil
}
