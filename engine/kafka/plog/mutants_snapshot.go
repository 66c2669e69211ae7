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

// bugSyn27 is the mutant SYN-27: a producer snapshot has a wrong checksum, so every reader ignores it. right is
// the correct file.
func (l *Log) bugSyn27(right []byte) []byte {
	if !l.bug(mutant.Syn27) {
		return right
	}
	right[2] ^= 1 // the checksum follows the version
	return right
}
