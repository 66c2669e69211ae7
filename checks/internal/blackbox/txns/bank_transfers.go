package txns

import (
	"trial/checks"
	"trial/checks/history"
)

// finishTransfers checks T8 for records that are transfers. The sum of all accounts is 0 at the start,
// so it must be 0 in the final read_committed read.
func (c *checker) finishTransfers() {
	if !c.transfers || c.anyEnd < c.h.Len() {
		return
	}
	total := int64(0)
	of := make([]int64, len(c.txns))
	for i := range c.parts {
		p := &c.parts[i]
		if !p.shared {
			continue
		}
		if !p.complete || !p.rc.done {
			return
		}
		for _, pos := range p.rc.log {
			r := c.records.At(pos)
			total += int64(r.amount)
			of[r.txn] += int64(r.amount)
		}
	}
	c.r.t8.Evaluated++
	if total == 0 {
		return
	}
	for pos := int32(1); pos < c.records.Len(); pos++ {
		r := c.records.At(pos)
		if kind, found := c.uncertain(r); found && of[r.txn] != 0 && c.findings.Excuse(kind.Weakness, "T8") {
			of[r.txn] = 0
		}
	}
	for i := range of {
		if t := &c.txns[i]; i > 0 && of[i] != 0 {
			e := c.h.At(t.last)
			c.r.t8.As("wrong-sum").FailWith(e.Seq, e.At, nil, []checks.Evidence{c.event(t.begun), c.event(t.last)},
				"the sum of all accounts is %d, but it must be 0: read_committed consumers see only a part of transaction %d, whose visible transfers have the sum %d", total, t.name, of[i])
			return
		}
	}
}

// transferred stores the amount of a record.
func (c *checker) transferred(r *record, e *history.Event) {
	r.amount = e.Amount
	c.transfers = c.transfers || e.Amount != 0
}
