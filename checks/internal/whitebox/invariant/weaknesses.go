package invariant

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
)

// onWeakness handles the report that a broker or controller imitates one of Kafka's weaknesses.
func (c *Checker) onWeakness(n int, f *view.Weakness) {
	w := checks.Weakness{Kind: f.Kind, Txn: f.Txn}
	if f.To > f.From {
		w.Ranges = []checks.Range{{From: f.From, To: f.To}}
	}
	if f.ID == (view.TopicID{}) {
		c.note(n, nil, w)
		return
	}
	c.note(n, c.part(&f.TP), w)
}

// note adds a weakness that takes effect now on a node, unless the list has it already. p may be nil.
func (c *Checker) note(n int, p *partition, w checks.Weakness) {
	w = c.place(p, w)
	w.Node = c.id(n)
	if !slices.ContainsFunc(c.weaknesses, func(o checks.Weakness) bool {
		return o.Kind == w.Kind && o.Node == w.Node && o.Part == w.Part && o.Group == w.Group && o.Txn == w.Txn && slices.Equal(o.Ranges, w.Ranges)
	}) {
		c.weaknesses = append(c.weaknesses, w)
	}
}

// place completes a weakness that takes effect now. p may be nil.
func (c *Checker) place(p *partition, w checks.Weakness) checks.Weakness {
	w.At, w.Until = c.now, clock.Never
	if p != nil {
		w.Part, w.Name = p.part(), p.name
	}
	return w
}
