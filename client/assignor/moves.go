package assignor

import "trial/internal/kafka/javahash"

// move is a pair of members: the old and the new owner of a partition.
type move struct{ from, to int }

// moves stores which partitions of a topic moved between members. If a partition is to move from
// member A to B, and another one of the topic moved from B to A before, that one moves back instead
// (PartitionMovements).
type moves struct {
	of      map[Partition]move
	byTopic map[string]map[move]*javahash.Map[Partition, struct{}]
}

func newMoves() *moves {
	return &moves{map[Partition]move{}, map[string]map[move]*javahash.Map[Partition, struct{}]{}}
}

// add stores that a partition moved. Only its first and its last owner count.
func (m *moves) add(p Partition, from, to int) {
	if old, moved := m.of[p]; moved {
		delete(m.of, p)
		list := m.byTopic[p.Topic][old]
		if list.Remove(p); list.Len() == 0 {
			delete(m.byTopic[p.Topic], old)
		}
		if old.from == to {
			return
		}
		from = old.from
	}
	w := move{from, to}
	m.of[p] = w
	if m.byTopic[p.Topic] == nil {
		m.byTopic[p.Topic] = map[move]*javahash.Map[Partition, struct{}]{}
	}
	if m.byTopic[p.Topic][w] == nil {
		m.byTopic[p.Topic][w] = javahash.NewMap[Partition, struct{}](hash)
	}
	m.byTopic[p.Topic][w].Put(p, struct{}{})
}

// actualPartition returns the partition to move: one that moved in the opposite direction before, if there
// is any.
func (m *moves) actualPartition(p Partition, from, to int) Partition {
	if old, moved := m.of[p]; moved {
		from = old.from
	}
	if back := m.byTopic[p.Topic][move{to, from}]; back != nil {
		for q := range back.All() {
			return q
		}
	}
	return p
}
