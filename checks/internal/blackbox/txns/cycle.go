package txns

import (
	"fmt"
	"strings"

	"trial/checks"
	"trial/checks/history"
)

// edge says that the reader transaction produced a record from a record of the writer transaction.
type edge struct{ writer, reader int32 }

// link adds an edge for a record that was made from a record of another transaction. The client must
// have read that record with read_committed; other reads have no guarantee.
func (c *checker) link(r *record, e *history.Event) {
	from := c.records.At(r.from)
	if r.from == 0 || from.txn == 0 || from.txn == r.txn || from.reader != e.Client+1 || c.marks.Excuse("T7", 0, c.parts[from.part].key, r.at) {
		return
	}
	if l := (edge{from.txn, r.txn}); len(c.edges) == 0 || c.edges[len(c.edges)-1] != l {
		c.edges = append(c.edges, l)
	}
}

// walk is the state of Tarjan's algorithm for strongly connected components.
type walk struct {
	next, low []int32 // next edge to follow; lowest visit number that was reached
	visit     []int32
	stack     []int32
	on        []bool
	n         int32
}

// finishCycles checks T7: no committed transactions have read each other's records. This is G1c in
// Adya's terms for reads only. Interleaved writes, which Kafka permits, are no edges.
func (c *checker) finishCycles() {
	if len(c.edges) == 0 || c.anyEnd < c.h.Len() {
		return
	}
	// Sort the edges by writer: those of t are at first[t] to first[t+1].
	first := make([]int32, len(c.txns)+1)
	kept := c.edges[:0]
	for _, l := range c.edges {
		if c.txns[l.writer].result() == committed && c.txns[l.reader].result() == committed {
			kept = append(kept, l)
			first[l.writer+1]++
		}
	}
	for i := 1; i < len(first); i++ {
		first[i] += first[i-1]
	}
	to, at := make([]int32, len(kept)), append([]int32(nil), first...)
	for _, l := range kept {
		to[at[l.writer]] = l.reader
		at[l.writer]++
	}
	w := walk{next: append([]int32(nil), first...), low: make([]int32, len(c.txns)), visit: make([]int32, len(c.txns)), on: make([]bool, len(c.txns))}
	for _, l := range kept {
		c.r.t7.Evaluated++
		if w.visit[l.writer] == 0 {
			w.search(l.writer, first, to, c.cyclic)
		}
	}
}

// search visits all transactions that are reachable from root. It is not recursive, because a chain of
// transactions may be as long as the history.
func (w *walk) search(root int32, first, to []int32, found func([]int32)) {
	path := []int32{root}
	w.enter(root)
	for len(path) > 0 {
		v := path[len(path)-1]
		if w.next[v] < first[v+1] {
			u := to[w.next[v]]
			w.next[v]++
			if w.visit[u] == 0 {
				w.enter(u)
				path = append(path, u)
			} else if w.on[u] {
				w.low[v] = min(w.low[v], w.visit[u])
			}
			continue
		}
		path = path[:len(path)-1]
		if len(path) > 0 {
			up := path[len(path)-1]
			w.low[up] = min(w.low[up], w.low[v])
		}
		if w.low[v] != w.visit[v] {
			continue
		}
		k := len(w.stack) - 1
		for w.stack[k] != v {
			k--
		}
		for _, u := range w.stack[k:] {
			w.on[u] = false
		}
		if len(w.stack)-k > 1 {
			found(w.stack[k:])
		}
		w.stack = w.stack[:k]
	}
}

func (w *walk) enter(v int32) {
	w.n++
	w.visit[v], w.low[v], w.on[v] = w.n, w.n, true
	w.stack = append(w.stack, v)
}

func (c *checker) cyclic(members []int32) {
	var names []string
	var events []checks.Evidence
	for _, i := range members[:min(len(members), 8)] {
		names = append(names, fmt.Sprint(c.txns[i].name))
		events = append(events, c.event(c.txns[i].commit))
	}
	last := c.h.At(c.txns[members[0]].last)
	c.r.t7.As("cycle").FailWith(last.Seq, last.At, nil, events, "the committed transactions %s have read records of each other", strings.Join(names, ", "))
}
