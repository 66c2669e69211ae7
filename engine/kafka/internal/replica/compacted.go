package replica

// recordLeaderHW stores a high watermark that a leader has sent. No log is compacted beyond the
// highest one.
func (p *Partition) recordLeaderHW(hw int64) { p.maxLeaderHW = max(p.maxLeaderHW, hw) }

// missesCompactedValues reports whether a compacted log may lack the last values of some keys
// after a truncation to an offset. The cleaner, here or on a leader, removed them in favour of
// newer records, and the truncation removes these. That requires an election from outside the
// ISR, or a leader that has lost records. Kafka leaves such a replica as it is, different from
// the others. Here it fetches the complete log again.
//
// After a crash Cleaned is an upper bound, which may cover uncommitted records. A replica in the ISR or ELR
// ignores that bound, because a full truncation would remove its committed records.
func (p *Partition) missesCompactedValues(to int64) bool {
	compacted := max(p.maxLeaderHW, p.hw)
	if !p.electable {
		compacted = max(compacted, p.log.Cleaned())
	}
	return p.log.Config().Keyed && to < min(p.log.End(), compacted)
}
