package timeline

import (
	"slices"

	"trial/checks/history"
)

// transactions lists the transactions of the history.
func (b *builder) transactions() {
	b.doc.Txns = []Txn{}
	index := map[int64]int{}
	for e := range b.events {
		if e.Txn == 0 {
			continue
		}
		if e.Kind == history.TxnBegun {
			if n := b.node(e.Client); n >= 0 {
				index[e.Txn] = len(b.doc.Txns)
				b.doc.Txns = append(b.doc.Txns, Txn{Client: n, From: us(e.At), To: b.end, Result: "open", Partitions: []int{}})
			}
			continue
		}
		k, ok := index[e.Txn]
		if !ok {
			continue
		}
		t := &b.doc.Txns[k]
		switch e.Kind {
		case history.SendInvoked, history.TxnOffsets:
			if p := b.partition(e.Topic, e.Partition); p >= 0 && !slices.Contains(t.Partitions, p) {
				t.Partitions = append(t.Partitions, p)
			}
		case history.TxnEndInvoked:
			t.Result = "unknown"
		case history.TxnEndDone:
			t.To, t.Result = us(e.At), txnResult(e)
		}
	}
}

func txnResult(e *history.Event) string {
	switch {
	case e.Outcome == history.Info:
		return "unknown"
	case e.Outcome == history.Fail:
		return "failed"
	case e.Commit:
		return "committed"
	}
	return "aborted"
}
