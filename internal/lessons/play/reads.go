package play

import (
	"maps"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
)

// reading counts the records of a consumer.
type reading struct {
	received, again              int64
	accepted, released, rejected int64 // by a share consumer
}

func (w *watch) onRead(e history.Event) {
	client := w.stage.NodeName(engine.NodeID(e.Client))
	switch e.Kind {
	case history.Delivered:
		entry(w.reads, client).received++
		w.rate.add(e.At, 0, 1)
		w.changes++
	case history.Processed:
		key := groupPartition{w.stage.GroupName(e.Group), w.nameOf(e.Topic, e.Partition)}
		if next, known := w.processed[key]; known && e.Offset < next {
			entry(w.reads, client).again++
		} else {
			w.processed[key] = e.Offset + 1
		}
	case history.ClientCrashed: // its open sends have no result
		maps.DeleteFunc(w.sends.open, func(_ int64, o *sending) bool { return o.client == client })
		if c := w.sends.of[client]; c != nil {
			for _, p := range c.parts {
				p.Failed += int64(len(p.open))
				p.open = nil
			}
		}
	}
}

// rate counts records over time.
type rate struct {
	width clock.Duration
	bars  [][2]int64 // acknowledged, read
}

// maxBars is the number of bars in a state.
const maxBars = 240

func newRate() rate { return rate{width: 250 * clock.Millisecond} }

func (r *rate) add(at clock.Instant, acked, read int64) {
	i := int(int64(at) / int64(r.width))
	for i >= maxBars {
		half := make([][2]int64, (len(r.bars)+1)/2)
		for k, b := range r.bars {
			half[k/2][0] += b[0]
			half[k/2][1] += b[1]
		}
		r.bars, r.width = half, 2*r.width
		i = int(int64(at) / int64(r.width))
	}
	for len(r.bars) <= i {
		r.bars = append(r.bars, [2]int64{})
	}
	r.bars[i][0] += acked
	r.bars[i][1] += read
}

func (r *rate) state() Rate {
	s := Rate{Width: int64(r.width / clock.Microsecond), Acked: make([]int64, len(r.bars)), Read: make([]int64, len(r.bars))}
	for i, b := range r.bars {
		s.Acked[i], s.Read[i] = b[0], b[1]
	}
	return s
}
