package allowedloss

import "slices"

// addedReplicas returns the new replicas of reassignments that joined the ISR between the metadata offsets from and
// to. Such a replica has all records that were committed before it joined. The result has one bit for each broker in
// Config.Brokers.
func (l *Tracker) addedReplicas(p *Partition, from, to int64) (inSync uint64) {
	var added uint64
	for k := 1; k < len(p.Changes) && p.Changes[k].Offset < to; k++ {
		c := &p.Changes[k]
		for i, b := range l.cfg.Brokers {
			bit := uint64(1) << (i & 63)
			if slices.Contains(c.Replicas, b) && !slices.Contains(p.Changes[k-1].Replicas, b) {
				added |= bit
			}
			if c.Offset >= from && slices.Contains(c.ISR, b) && !slices.Contains(p.Changes[k-1].ISR, b) {
				inSync |= added & bit
			}
		}
	}
	return inSync
}
