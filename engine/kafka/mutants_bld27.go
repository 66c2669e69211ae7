package kafka

import "trial/internal/mutant"

// bugBLD27 is the mutant BLD-27 (KAFKA-6795): a future log looks up the end of the last leader epoch of the
// current log, not of its own last one. So it does not notice that the current log was truncated and has
// grown again. right is the last epoch of the future log.
func (f *futureLog) bugBLD27(right int32) int32 {
	if !mutant.Enabled || f.b.cfg.Mutant != mutant.BLD27 {
		return right
	}
	f.b.h.Probe("mutant.reached")
	epoch, ok := f.p.log.LastEpoch()
	if !ok {
		return right
	}
	known, upto := f.p.log.EndOffsetFor(right)
	if epoch != right && (known != right || upto < min(f.log.End(), f.p.log.End())) {
		f.b.h.Probe("mutant.infected")
	}
	return epoch
}
