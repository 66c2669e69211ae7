package allowedloss

import "trial/checks"

// endedUncleanlyBetween reports whether a broker ended without the marker of a clean shutdown between two history
// events: it crashed, or its disk failed in an incarnation that was to end with a clean shutdown.
func (l *Tracker) endedUncleanlyBetween(broker int32, since, until int64) bool {
	stopped, failed := false, false
	for i := range l.faults {
		e := &l.faults[i]
		if e.Node != broker {
			continue
		}
		switch {
		case e.Kind.Crash():
			if since <= e.Seq && e.Seq <= until {
				return true
			}
		case e.Kind == checks.Restart:
			stopped, failed = false, false
		case e.Kind == checks.Stop:
			stopped = true
		case e.Kind == checks.DiskFail:
			failed = true
		}
		if stopped && failed && since <= e.Seq && e.Seq <= until {
			return true
		}
	}
	return false
}
