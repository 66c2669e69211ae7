package plog

import (
	"trial/engine/kafka/plog/format"
	"trial/internal/mutant"
)

// bugSyn22 is the mutant SYN-22: a producer snapshot lacks the producer with the highest id. right is the correct file.
func (l *Log) bugSyn22(right []byte) []byte {
	if !mutant.Enabled || l.cfg.Mutant != mutant.Syn22 {
		return right
	}
	list, err := format.ParseProducers(right)
	if err != nil || len(list) == 0 || !l.bug(mutant.Syn22) {
		return right
	}
	return format.AppendProducers(nil, list[:len(list)-1])
}
