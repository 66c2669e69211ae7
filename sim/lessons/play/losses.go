package play

import (
	"fmt"

	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// lossAt tells which acknowledged records a new leader does not have. It returns "" if it has all.
func (w *watch) lossAt(e *recording.Election) string {
	p, count := w.index.Named(e.TP), int64(0)
	reason := "with acks=all this needs an unclean election, or the loss of all in-sync replicas"
	for _, r := range p.Records {
		if r.IsAcked() && r.LostBy() == e {
			if count++; r.Acks == 1 {
				reason = "with acks=1 only the leader had them"
			}
		}
	}
	if count == 0 {
		return ""
	}
	return fmt.Sprintf("%s of %s %s lost when %s took over: %s.", phrase.Count(count, "acknowledged record"), p.Name, wasWere(count), w.name(e.Leader), reason)
}

// latestLoss tells the latest recent election that has lost records.
func (x *snapshot) latestLoss() (text string) {
	since := x.now.Add(-lossShown)
	for _, p := range x.w.partitions() {
		for _, e := range p.Elections {
			if e.At <= since {
				continue
			}
			if loss := x.w.lossAt(e); loss != "" {
				text, since = loss, e.At
			}
		}
	}
	return text
}
