package bench

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"sync"
)

// A value begins with a stamp: its producer, its partition, and its number among the records of this producer in this partition.
// The other bytes are a piece of a fixed text, which the stamp selects. So a reader needs no copy of what was written.
const (
	stampBytes = 8
	textStarts = 1 << 18 // the text fits into a processor's cache
	largest    = 100_000
)

// text consists of random words. It compresses about as well as log lines with many numbers do.
var text = sync.OnceValue(func() []byte {
	random := rand.New(rand.NewPCG(1, 1))
	words := make([][]byte, 200)
	for i := range words {
		for range 3 + random.IntN(8) {
			words[i] = append(words[i], byte('a'+random.IntN(26)))
		}
	}
	var b []byte
	for len(b) < textStarts+largest {
		b = append(append(b, words[random.IntN(len(words))]...), ' ')
	}
	return b
})

// StampOf returns the stamp of a record.
func StampOf(producer int, partition int32, number int64) uint64 {
	return uint64(producer)<<56 | uint64(partition)<<40 | uint64(number)
}

// Ledger has what was written to a topic.
type Ledger struct {
	size   int
	Text   []byte
	period int64     // not 0: the numbers of a partition repeat after this many records
	First  []int64   // by partition: the offset at which the records of the measurement begin
	Acked  [][]int64 // by producer and partition: the number of acknowledged records
	ends   [][]int64 // by producer and partition: the offset after its last acknowledged record
}

func newLedger(size, producers int, first []int64) *Ledger {
	l := &Ledger{size: size, Text: text(), First: first}
	for range producers {
		l.Acked, l.ends = append(l.Acked, make([]int64, len(first))), append(l.ends, make([]int64, len(first)))
	}
	return l
}

// Body returns the bytes of a value after its stamp.
func (l *Ledger) Body(stamp uint64) []byte {
	return l.Text[stamp*0x9e3779b97f4a7c15>>32%textStarts:][:l.size-stampBytes]
}

// fill writes a value.
func (l *Ledger) fill(value []byte, producer int, partition int32, number int64) {
	stamp := StampOf(producer, partition, number)
	binary.BigEndian.PutUint64(value, stamp)
	copy(value[stampBytes:], l.Body(stamp))
}

// acknowledge notes that n records were appended at an offset. Each producer may call it from its own goroutine.
func (l *Ledger) acknowledge(producer int, partition int32, offset, n int64) {
	l.Acked[producer][partition] += n
	l.ends[producer][partition] = max(l.ends[producer][partition], offset+n)
}

// end returns the offset after the last acknowledged record of a partition.
func (l *Ledger) end(partition int32) int64 {
	end := l.First[partition]
	for _, ends := range l.ends {
		end = max(end, ends[partition])
	}
	return end
}

func (l *Ledger) total() (n int64) {
	for _, acked := range l.Acked {
		for _, count := range acked {
			n += count
		}
	}
	return n
}

// verifier compares the records that one reader gets with those that were written: their bytes, order and number.
type verifier struct {
	*Ledger
	read [][]int64 // by partition and producer
}

func (l *Ledger) verifier() *verifier {
	v := &verifier{Ledger: l}
	for range l.First {
		v.read = append(v.read, make([]int64, len(l.Acked)))
	}
	return v
}

// check checks the next record of a partition, and returns its number.
func (v *verifier) check(partition int32, offset int64, key, value []byte) (number int64, err error) {
	if key != nil || len(value) != v.size || int(value[0]) >= len(v.Acked) {
		return 0, wrongRecord(partition, offset, "no producer of the benchmark has written it")
	}
	producer, stamp := int(value[0]), binary.BigEndian.Uint64(value)
	if number = v.read[partition][producer]; v.period > 0 {
		number %= v.period
	}
	if stamp != StampOf(producer, partition, number) {
		return 0, wrongRecord(partition, offset, fmt.Sprintf("it is record %d for partition %d, but record %d of its producer is next", stamp&(1<<40-1), uint16(stamp>>40), number))
	}
	if !bytes.Equal(value[stampBytes:], v.Body(stamp)) {
		return 0, wrongRecord(partition, offset, "its value differs from the one that was written")
	}
	v.read[partition][producer]++
	return number, nil
}

func wrongRecord(partition int32, offset int64, why string) error {
	return fmt.Errorf("wrong record at offset %d of partition %d: %s", offset, partition, why)
}

// complete checks that exactly the acknowledged records of a partition were read. Then the partition may be read again.
func (v *verifier) complete(partition int32) error {
	for producer, read := range v.read[partition] {
		if acked := v.Acked[producer][partition]; read != acked {
			return fmt.Errorf("wrong number of records in partition %d: %d were acknowledged, and %d were read", partition, acked, read)
		}
	}
	clear(v.read[partition])
	return nil
}
