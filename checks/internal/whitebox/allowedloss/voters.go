package allowedloss

import (
	"trial/checks"
	"trial/checks/bytes"
)

// voters returns the voters of the metadata quorum: the last voter set in the newest metadata log on
// the disks. If only a snapshot has that set now, voters returns the result of the previous call.
func (l *Tracker) voters(d checks.Disk) []int32 {
	if !l.cfg.VotersChange || d == nil {
		return l.cfg.Voters
	}
	epoch, end := int32(-1), int64(-1)
	var said []int32
	for _, n := range l.cfg.Brokers {
		log := batches(d, n, bytes.MetadataDir)
		if len(log) == 0 {
			continue
		}
		last := &log[len(log)-1]
		if last.LeaderEpoch < epoch || last.LeaderEpoch == epoch && last.Last <= end {
			continue
		}
		epoch, end, said = last.LeaderEpoch, last.Last, nil
		for i := range log {
			if ids := log[i].Voters(); ids != nil {
				said = ids
			}
		}
	}
	if said != nil {
		l.latestVoters = said
	}
	if l.latestVoters == nil {
		return l.cfg.Voters
	}
	return l.latestVoters
}
