package allowedloss

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/internal/data/xslices"
)

// voters returns the voters of the metadata quorum: the last voter set in the newest metadata log on
// the disks. If only a snapshot has that set now, voters returns the result of the previous call.
func (l *Tracker) voters(d checks.Disk) []int32 {
	if !l.cfg.VotersChange || d == nil {
		return l.cfg.Voters
	}
	epoch, end := int32(-1), int64(-1)
	var said []bytes.Voter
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
	return voterIDs(l.latestVoters)
}

// formerVoters returns the voters before the latest change, as long as no majority of the new voters has stored that change.
// Until then the metadata is only as safe as the former voters keep it. Otherwise it returns nil.
func (l *Tracker) formerVoters(d checks.Disk, voters []int32) []int32 {
	if !l.cfg.VotersChange || d == nil {
		return nil
	}
	for _, n := range l.cfg.Brokers {
		sets := xslices.Filter(batches(d, n, bytes.MetadataDir), func(b bytes.Batch) bool { return b.Voters() != nil })
		if len(sets) < 2 || !slices.Equal(voterIDs(sets[len(sets)-1].Voters()), voters) {
			continue
		}
		change := &sets[len(sets)-1]
		if xslices.Count(voters, func(v int32) bool { return find(batches(d, v, bytes.MetadataDir), change) }) <= len(voters)/2 {
			return voterIDs(sets[len(sets)-2].Voters())
		}
	}
	return nil
}

func voterIDs(list []bytes.Voter) []int32 {
	return xslices.Map(list, func(v bytes.Voter) int32 { return v.ID })
}

// lostMajority returns the loss if no majority of the latest voters is left. A node with a new directory id is another
// voter, and only a leader can add it (KIP-853). So the metadata can never change again.
// The nodes in stuck count as lost, too: they crash on their corrupt metadata logs, and a new disk would change their directory ids.
func (l *Tracker) lostMajority(d checks.Disk, stuck []int32) *QuorumDataLoss {
	f := QuorumDataLoss{Of: len(l.latestVoters), Empty: true, noMajority: true, without: l.cfg.Brokers}
	for _, v := range l.latestVoters {
		i := slices.IndexFunc(l.faults, func(e checks.FaultEvent) bool { return e.Kind == checks.Wipe && e.Node == v.ID })
		if slices.Contains(stuck, v.ID) {
			i, f.Empty = slices.IndexFunc(l.faults, func(e checks.FaultEvent) bool { return e.Damaged && e.Node == v.ID }), false
		} else if i < 0 || v.Exists(d) {
			continue
		}
		if f.Lacks++; l.faults[i].At >= f.At {
			f.Node, f.At, f.Seq = v.ID, l.faults[i].At, l.faults[i].Seq
		}
	}
	if f.Lacks == 0 || 2*f.Lacks < f.Of {
		return nil
	}
	return &f
}

// cannotStart reports whether the last two processes of a node have ended because of a corrupt log.
func (l *Tracker) cannotStart(node int32) bool {
	ends := xslices.Filter(l.faults, func(e checks.FaultEvent) bool { return e.Node == node && e.Kind.Crash() })
	return len(ends) >= 2 && ends[len(ends)-1].Damaged && ends[len(ends)-2].Damaged
}
