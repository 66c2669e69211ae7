package all

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// listedBrokers has the sets of unfenced brokers that a client may have seen in its metadata.
type listedBrokers struct {
	offset int64 // every broker reports each record of the metadata log
	sets   [][]int32
	shrunk int // the index of the first set that lacks an earlier broker, or 0; clients start after the brokers
}

func (l *listedBrokers) onFact(f engine.Fact) {
	b, ok := f.(view.BrokerRegistered)
	if !ok || b.Offset <= l.offset {
		return
	}
	var last []int32
	if len(l.sets) > 0 {
		last = l.sets[len(l.sets)-1]
	}
	next := xslices.Filter(last, func(id int32) bool { return id != b.ID })
	if !b.Fenced && !b.Removed {
		next = append(next, b.ID)
	}
	if l.shrunk == 0 && len(next) < len(last) {
		l.shrunk = len(l.sets)
	}
	l.offset, l.sets = b.Offset, append(l.sets, next)
}

// ListedOnly reports whether some brokers were the only unfenced ones at any time, so that a client may know no others.
func (p *Panel) ListedOnly(brokers []int32) bool {
	l := &p.listed
	return l.shrunk > 0 && slices.ContainsFunc(l.sets[l.shrunk:], func(set []int32) bool {
		return len(set) > 0 && !slices.ContainsFunc(set, func(id int32) bool { return !slices.Contains(brokers, id) })
	})
}
