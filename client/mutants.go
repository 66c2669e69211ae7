package client

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client/assignor"
	"trial/internal/mutant"
)

// bugIDM09 is the mutant IDM-09 (KAFKA-14034). When a batch has failed permanently, the batches after
// it get new sequence numbers at once, even those in flight, which the log may have.
func (p *Producer) bugIDM09() bool {
	if !mutant.Enabled || p.cfg.Mutant != mutant.IDM09 {
		return false
	}
	p.h.Probe("mutant.reached")
	return true
}

// bugIDM09All is the part of IDM-09 that also gives the batches in flight new sequence numbers. again
// are the batches that get new ones in a careful producer.
func (p *Producer) bugIDM09All(q *sendQueue, again []*batch) []*batch {
	if !mutant.Enabled || p.cfg.Mutant != mutant.IDM09 || len(q.sent) == 0 {
		return again
	}
	p.h.Probe("mutant.infected")
	var all []*batch
	for _, b := range q.sent {
		if !b.done {
			all = append(all, b)
		}
	}
	return append(all, again...)
}

// bugIDM09Forget is part of IDM-09: the producer loses the information that batches in flight had
// other sequence numbers before.
func (p *Producer) bugIDM09Forget(q *sendQueue) {
	if !mutant.Enabled || p.cfg.Mutant != mutant.IDM09 {
		return
	}
	for _, b := range q.sent {
		b.reset = false
	}
}

// bugIDM10 is the mutant IDM-10 (KAFKA-12152). If a partition had no batch in flight, its
// sequence numbers do not restart in a new producer epoch.
func (p *Producer) bugIDM10(s *sequence, next int32) {
	if !mutant.Enabled || p.cfg.Mutant != mutant.IDM10 {
		return
	}
	if mutant.Infects(p.h, next != s.next) {
		s.next = next
	}
}

// bugGRP10 is the mutant GRP-10 (KAFKA-16198). The member drops partitions whose topic has no
// name in the metadata, and uses the rest as the complete assignment.
func (m *consumerMember) bugGRP10() bool {
	if !mutant.Enabled || m.k.cfg.Mutant != mutant.GRP10 {
		return false
	}
	return mutant.Infects(m.h, true)
}

// bugGRP13 is the mutant GRP-13 (KAFKA-13419). Members do not send the generation in which they
// owned their partitions. If two members claim a partition, the first one keeps it.
func (m *classicMember) bugGRP13(members []assignor.Member) {
	if !mutant.Enabled || m.k.cfg.Mutant != mutant.GRP13 || m.cfg.Assignor != CooperativeSticky {
		return
	}
	m.h.Probe("mutant.reached")
	claimed := map[TopicPartition]int32{}
	for i := range members {
		members[i].Owned = slices.DeleteFunc(members[i].Owned, func(p TopicPartition) bool {
			generation, twice := claimed[p]
			if twice && generation != members[i].Generation {
				m.h.Probe("mutant.infected")
			}
			if !twice {
				claimed[p] = members[i].Generation
			}
			return twice
		})
	}
	for i := range members {
		members[i].Generation = 0
	}
}

// bugGRP15 is the mutant GRP-15 (KAFKA-9823). A failed commit of an earlier generation makes
// the member drop its current generation and its member id.
func (m *classicMember) bugGRP15(c *commit, code int16) bool {
	if !mutant.Enabled || m.k.cfg.Mutant != mutant.GRP15 || m.phase != stable || m.revoking {
		return false
	}
	m.h.Probe("mutant.reached")
	if code != kerr.UnknownMemberID.Code && code != kerr.IllegalGeneration.Code {
		return false
	}
	if c.req.Generation != m.generation {
		m.h.Probe("mutant.infected")
		m.id = ""
	}
	return true
}

// bugSynL6 is the mutant SYN-L6: after a response the position becomes the high watermark of that
// response, although the records may have ended below it.
func (k *Consumer) bugSynL6(a *assignment, c *completedFetch) {
	if !mutant.Enabled || k.cfg.Mutant != mutant.SynL6 {
		return
	}
	if mutant.Infects(k.h, c.hw > a.offset) {
		a.offset = c.hw
	}
}
