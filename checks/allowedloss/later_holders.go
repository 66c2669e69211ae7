package allowedloss

import "slices"

// laterHolders returns the replicas that were in the ISR at some time between the metadata offsets from and to. Such a
// replica has all committed records, although it may have fetched them only after another replica had lost them. The
// result has one bit for each broker in Config.Brokers.
func (l *Tracker) laterHolders(p *Partition, from, to int64) (inSync uint64) {
	for k := 0; k < len(p.Changes) && p.Changes[k].Offset < to; k++ {
		if k+1 < len(p.Changes) && p.Changes[k+1].Offset < from {
			continue
		}
		for i, b := range l.cfg.Brokers {
			if slices.Contains(p.Changes[k].ISR, b) {
				inSync |= 1 << (i & 63)
			}
		}
	}
	return inSync
}
