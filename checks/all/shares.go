package all

import (
	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/internal/blackbox/shares"
)

// The inputs of the checker of share groups.
type (
	// Shares is the history of share groups, with their configs and the logs that they read.
	Shares = shares.Run
	// ShareKey identifies a share partition.
	ShareKey = shares.Key
	// ShareSettings are the configs of a group at a broker.
	ShareSettings = shares.Settings
	// ShareLog is the log of a partition.
	ShareLog = shares.Log
)

// checkShares checks the share groups. Without reliable metadata, their allowed losses are unknown.
func checkShares(e *End, logs checks.LogStates, a *checks.Allowances) *checks.Findings {
	if e.Shares == nil || !logs.Allow("S1") {
		return &checks.Findings{}
	}
	return shares.Check(e.Shares, a)
}

// UnfinishedShares returns the number of records that share groups must still finish. It uses History, Disk and Shares.
func (p *Panel) UnfinishedShares(e End) int {
	n, excused := shares.Unfinished(e.Shares, &checks.Allowances{Recovered: 1})
	if n > 0 { // most runs need no allowances, which take long
		losses := p.allLosses(e.Disk)
		if !p.logsAfter(losses).Allow("S9") {
			return 0
		}
		n, excused = shares.Unfinished(e.Shares, new(p.allowances(&e, losses)))
	}
	if n == 0 { // the final check of S9, which would count them, only runs for overdue records
		p.invariants.Findings().Excused.Add(excused)
	}
	return n
}

// ReadShareLog decodes the log of a partition, or returns nil if it is damaged. The caller adds what the files do not show.
func ReadShareLog(segments []bytes.Segment) *ShareLog {
	log := bytes.DecodeLog(segments)
	if len(segments) == 0 || log.Tail != nil {
		return nil
	}
	out := &ShareLog{Start: segments[0].Base, End: max(log.End(0), segments[len(segments)-1].Base)}
	latest, open := map[uint64]int{}, map[int64][]int{} // positions of records by key, and by producer id
	for i := range log.Batches {
		b := &log.Batches[i]
		if m, is := bytes.DecodeEndTxn(b); is {
			for _, at := range open[b.ProducerID] {
				out.Records[at].Aborted, out.Records[at].Marker = !m.Commit, b.Base
				out.Records[at].Obsolete = out.Records[at].Obsolete || !m.Commit
			}
			delete(open, b.ProducerID)
		}
		if b.Control() {
			continue
		}
		if b.Each(func(r bytes.Record) {
			key := history.HashKey(r.Key)
			if before, has := latest[key]; has {
				out.Records[before].Obsolete = true
			}
			if latest[key] = len(out.Records); b.Transactional() {
				open[b.ProducerID] = append(open[b.ProducerID], len(out.Records))
			}
			out.Records = append(out.Records, shares.Record{
				ShareRecord: history.ShareRecord{Offset: r.Offset, LeaderEpoch: b.LeaderEpoch, Label: history.ContentLabel(r.Key, r.Value)},
				Obsolete:    r.Key == nil || r.Value == nil,
			})
		}) != nil {
			return nil
		}
	}
	out.Stable = out.End
	for _, list := range open { // unordered: a minimum
		out.Stable = min(out.Stable, out.Records[list[0]].Offset)
		for _, at := range list {
			out.Records[at].Marker = out.End
		}
	}
	return out
}
