package partlog

import (
	"math"

	"trial/checks"
	"trial/checks/history"
)

// givenNumber is the producer epoch and the sequence number of the latest first attempt of a producer, as in its event.
type givenNumber struct {
	number int64
	seq    int64 // event of the attempt
}

// checkNumber checks L3 before a record is lost: within a producer epoch, an idempotent producer gives each sequence
// number to one record. A broker could take the second record for a retry of the first. Only a transaction, or a careful
// producer, may use the numbers of a failed batch again.
func (c *checker) checkNumber(o *op, e *history.Event) {
	if !o.idem || o.txn != 0 || e.Careful || e.Offset <= 0 || o.attempts > 1 {
		return
	}
	p := &c.parts[o.part]
	if p.numbered == nil {
		p.numbered = map[uint32]givenNumber{}
	}
	last, known := p.numbered[o.id.Instance()]
	p.numbered[o.id.Instance()] = givenNumber{e.Offset, e.Seq}
	if !known || last.number>>32 != e.Offset>>32 {
		return
	}
	c.r.l3.Evaluated++
	if ahead := (e.Offset - last.number) & math.MaxInt32; ahead == 0 || ahead > math.MaxInt32/2 {
		c.r.l3.As("reused-sequence").FailWith(e.Seq, e.At, &checks.Subject{Partition: p.name}, []checks.Evidence{c.event(last.seq), Describe(e)},
			"%v for %s has the sequence number %d in producer epoch %d, but its producer had already used the numbers up to %d, so a broker may drop it as a duplicate",
			o.id, p.name, int32(e.Offset), e.Offset>>32, int32(last.number))
	}
}
