package replica

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/mutant"
)

// bugEXT05 is the mutant EXT-05 (KAFKA-14704): the high watermark in a response is applied before the
// truncation that the same response demands. In Kafka other threads continue between the two. Here this
// time is a millisecond, in which consumers of this follower can read records that the leader does not
// have.
func (f *Fetcher) bugEXT05(item *roundItem, rp *kmsg.FetchResponseTopicPartition) bool {
	p := item.it.p
	if rp.DivergingEpoch.Epoch < 0 && rp.DivergingEpoch.EndOffset < 0 || !p.bugReached(mutant.EXT05) || min(rp.HighWatermark, p.log.End()) <= p.hw {
		return false
	}
	p.h.Probe("mutant.infected")
	p.applyLeaderHW(rp.HighWatermark)
	asked, rest := *item, *rp
	rest.HighWatermark, rest.RecordBatches = -1, nil
	p.ops++
	p.onIdle = func() {
		if asked.current() {
			f.onPartition(&asked, &rest)
		}
	}
	p.h.SetTimer(&engine.Timer{Fire: func() { p.opDone(); p.finish() }}, p.h.Now().Add(clock.Millisecond))
	p.finish()
	return true
}
