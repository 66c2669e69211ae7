package promise

import (
	"slices"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// AllowResent lets a record have one more output for each time that the workload sent it again, if some machines write the output
// topic only in transactions. Kafka's exactly-once semantics process each record of the log once, and do not deduplicate the input.
func (w *Witness) AllowResent(b *Check, machines []string, resent Records) {
	if len(resent) == 0 {
		return
	}
	writers := xslices.Filter(xslices.Map(machines, w.Tap.UseOf), func(u wiretap.Use) bool { return slices.Contains(u.Writes, b.Output) })
	if len(writers) == 0 || slices.ContainsFunc(writers, func(u wiretap.Use) bool { return !u.Transactional }) {
		return
	}
	b.resent = map[string]int{}
	for _, x := range resent {
		if r := xslices.Find(b.Records, func(r *Record) bool { return r.Topic == x.Topic && r.Key == x.Key && r.Value == x.Value }); r != nil {
			b.resent[r.ID()]++
		}
	}
}

// withoutResent returns the effects without those that AllowResent allows. A record with too many keeps all, so that its story can
// tell which copy was processed twice.
func (b *Check) withoutResent() []Effect {
	if len(b.resent) == 0 {
		return b.Effects
	}
	seen := map[string]bool{}
	return xslices.Filter(b.Effects, func(x Effect) bool {
		if b.resent[x.ID] == 0 || x.Mention {
			return true
		}
		isFirst := !seen[x.ID]
		seen[x.ID] = true
		return isFirst || xslices.Count(b.Effects, func(y Effect) bool { return y.ID == x.ID && isOwn(y) }) > 1+b.resent[x.ID]
	})
}
