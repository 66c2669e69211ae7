package client

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/internal/mutant"
)

// bugBLD14Started is part of the mutant BLD-14: it stores when the member began to read the committed
// offsets of its new partitions.
func (m *classicMember) bugBLD14Started() {
	if mutant.Enabled && m.k.cfg.Mutant == mutant.BLD14 {
		m.offsetsSince = m.h.Now()
	}
}

// bugBLD14 is the mutant BLD-14 (kafka-python 3463f595): if the committed offsets are not known after one
// second, the member starts at the offset that auto.offset.reset determines.
func (m *classicMember) bugBLD14(code int16) bool {
	if !mutant.Enabled || m.k.cfg.Mutant != mutant.BLD14 || code != kerr.UnstableOffsetCommit.Code && !retriable(code) {
		return false
	}
	return mutant.Infects(m.h, m.h.Now().Sub(m.offsetsSince) >= clock.Second)
}
