package history

import (
	"iter"
	"slices"

	"trial/internal/data/prefetch"
)

const blockEvents = 128 // events that are packed together

// oldEvents are the events before History.Events, packed in blocks.
type oldEvents struct {
	packer
	keep   int // History.Events has at most this many events
	blocks []block
	buf    []byte
	recent [32]*unpacked // by the number of the block, for At
}

type block struct {
	kinds  kindSet
	packed []byte
}

// kindSet has a bit for each Kind.
type kindSet uint64

const allKinds = ^kindSet(0)

func bitOf(k Kind) kindSet { return 1 << (k % 64) }

func (s kindSet) has(k Kind) bool { return s&bitOf(k) != 0 }

type unpacked struct {
	block  int64
	events [blockEvents]Event
}

// Pack reduces the memory of a long history: old events are packed to about 10 bytes each. Events then has at most
// keep events, the latest ones, so readers must use All, From and At. Call it before the first event is added.
func Pack(h *History, keep int) { h.old = &oldEvents{keep: max(keep, 2*blockEvents)} }

// packOld packs the events except the latest ones, which readers that follow the run have not seen yet.
func (h *History) packOld() {
	o := h.old
	n := len(h.Events) * 7 / 8 / blockEvents * blockEvents
	for events := range slices.Chunk(h.Events[:n], blockEvents) {
		o.buf = o.pack(o.buf[:0], events)
		b := block{packed: slices.Clone(o.buf)}
		for i := range events {
			b.kinds |= bitOf(events[i].Kind)
		}
		o.blocks = append(o.blocks, b)
	}
	h.Events = h.Events[:copy(h.Events, h.Events[n:])]
	h.first += int64(n)
}

// read unpacks a block.
func (o *oldEvents) read(i int64, to *unpacked, kinds kindSet) {
	to.block = i
	o.unpack(to.events[:], o.blocks[i].packed, i*blockEvents, kinds)
}

// At returns the event with a Seq. The caller must not change it. It is valid until the next event is added.
func (h *History) At(seq int64) *Event {
	if seq >= h.first {
		return &h.Events[seq-h.first]
	}
	return h.oldAt(seq)
}

func (h *History) oldAt(seq int64) *Event {
	i := seq / blockEvents
	u := &h.old.recent[i%int64(len(h.old.recent))]
	if *u == nil {
		*u = &unpacked{block: -1}
	}
	if (*u).block != i {
		h.old.read(i, *u, allKinds)
	}
	e := (*u).events[seq%blockEvents]
	if h.edit != nil {
		h.edit(&e)
	}
	return &e
}

// All returns the events in order, see From.
func (h *History) All() iter.Seq[*Event] { return h.From(0) }

// From returns the events from a Seq on, in order. The caller must not change them. Each one is valid until the
// next one is returned.
func (h *History) From(seq int64) iter.Seq[*Event] { return h.selected(seq, allKinds) }

// Only is All for the events of some kinds. It doesn't unpack the blocks without one, so rare kinds are cheap to find.
func (h *History) Only(kinds ...Kind) iter.Seq[*Event] {
	var set kindSet
	for _, k := range kinds {
		set |= bitOf(k)
	}
	return h.selected(0, set)
}

func (h *History) selected(seq int64, kinds kindSet) iter.Seq[*Event] {
	return func(yield func(*Event) bool) {
		var buf *unpacked
		needed := kinds
		if h.edit != nil { // it may change a kind
			needed = allKinds
		}
		for at := seq; at < h.Len(); {
			if i := at / blockEvents; at < h.first && h.old.blocks[i].kinds&needed == 0 {
				at = (i + 1) * blockEvents
				continue
			}
			var events []Event
			events, buf = h.following(at, buf, needed)
			for i := range events {
				prefetch.At(events, i+12)
				if kinds.has(events[i].Kind) && !yield(&events[i]) {
					return
				}
			}
			at += int64(len(events))
		}
	}
}

// following returns at least one event from a Seq on. Old events are in buf, which it allocates if it is nil, and only
// those with one of the kinds are complete.
func (h *History) following(seq int64, buf *unpacked, kinds kindSet) ([]Event, *unpacked) {
	if seq >= h.first {
		return h.Events[seq-h.first:], buf
	}
	if buf == nil {
		buf = new(unpacked)
	}
	h.old.read(seq/blockEvents, buf, kinds)
	events := buf.events[seq%blockEvents:]
	if h.edit != nil {
		for i := range events {
			h.edit(&events[i])
		}
	}
	return events, buf
}

// Edited returns a history whose events are changed by a function. The function may be called for an event more
// than once, with a new copy and in any order. No events may be added to either history afterwards.
func (h *History) Edited(edit func(*Event)) *History {
	out := *h
	out.Events, out.edit = slices.Clone(h.Events), edit
	for i := range out.Events {
		edit(&out.Events[i])
	}
	if before := h.edit; before != nil {
		out.edit = func(e *Event) { before(e); edit(e) }
	}
	return &out
}
