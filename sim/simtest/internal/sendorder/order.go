package sendorder

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/scripted"
	"trial/sim/service/promise"
)

// Send is a record with a key that a producer has sent.
type Send struct {
	*scripted.Sent
	Told   promise.Record // as reports name it
	SentAt time.Duration
	Acked  bool // in a transaction, by its commit

	first, last int64 // the offsets of its first and its last copy
	certain     bool  // nothing was removed from the log before first, so no record has lost an earlier copy
	removed     bool  // last is known only from its acknowledgement
}

// Log has the committed records of a topic, by partition and offset.
type Log []map[int64]history.RecordID

// Check explains the first two records that are swapped, or else returns "" and the number of records that it could compare.
func Check(sends []Send, log Log, tap *wiretap.Tap) (swap string, checked int) {
	for _, lane := range lanesOf(sends, log) {
		for i := 1; i < len(lane); i++ {
			if earlier, later, swapped := lane[i-1].swappedWith(lane[i]); swapped {
				return explainSwap(tap, lane[i-1], lane[i], earlier, later), 0
			}
		}
		if len(lane) > 1 {
			checked += len(lane)
		}
	}
	return "", checked
}

// lanesOf finds the records in the log. It returns a list for each producer instance, partition and key, in send order.
func lanesOf(sends []Send, log Log) (lanes [][]*Send) {
	byID := map[history.RecordID]*Send{}
	for i := range sends {
		byID[sends[i].Record], sends[i].first, sends[i].last = &sends[i], -1, -1
	}
	for _, records := range log {
		for n, offset := range slices.Sorted(maps.Keys(records)) {
			if x := byID[records[offset]]; x != nil {
				if x.first < 0 {
					x.first, x.certain = offset, offset == int64(n)
				}
				x.last = offset
			}
		}
	}
	type laneKey struct {
		instance  uint32
		partition int32
		key       string
	}
	index := map[laneKey]int{}
	for i := range sends {
		x := &sends[i]
		if x.Acked && x.Offset > x.last && int(x.Partition) < len(log) && log[x.Partition][x.Offset] == 0 {
			x.last, x.removed = x.Offset, true
		}
		if x.last < 0 {
			continue
		}
		k := laneKey{x.Record.Instance(), x.Partition, string(x.Key)}
		if _, known := index[k]; !known {
			index[k], lanes = len(lanes), append(lanes, nil)
		}
		lanes[index[k]] = append(lanes[index[k]], x)
	}
	return lanes
}

// swappedWith returns offsets at which a is behind b, although it was sent first. The acknowledged offset of a lost record
// says nothing about the log, so a removed record counts only if the acknowledgements were out of order too.
func (a *Send) swappedWith(b *Send) (offsetA, offsetB int64, swapped bool) {
	if b.certain && a.first > b.first {
		return a.first, b.first, true
	}
	return a.last, b.last, a.last > b.last && (!a.removed && !b.removed || b.At <= a.At)
}

// explainSwap shows two records with all attempts to send them.
func explainSwap(tap *wiretap.Tap, a, b *Send, offsetA, offsetB int64) string {
	var story promise.Story
	tell := func(at time.Duration, format string, args ...any) {
		story.Add(promise.Event{At: at, Text: fmt.Sprintf(format, args...)})
	}
	producer, idempotent := a.Told.Producer(), false
	named := func(x *Send, offset int64) promise.Record {
		r := x.Told
		r.Offset = offset
		return r
	}
	pair, names, verbs := [2]*Send{a, b}, [2]string{"the first record", "the second record"}, [2]string{"sent", "sent"}
	for i, x := range pair {
		tell(x.SentAt, "%s got %s from the application", producer, names[i])
	}
	for _, attempt := range tap.SentBatches() {
		for i, x := range pair {
			if attempt.Machine == producer && attempt.Holds(x.Record) {
				tell(attempt.Sent, "%s %s %s: %s", producer, verbs[i], names[i], resultOf(attempt))
				verbs[i], idempotent = "retried", attempt.Producer() >= 0
			}
		}
	}
	advice := "\n  fix: set enable.idempotence=true. Without it, max.in.flight.requests.per.connection=1 prevents most swaps"
	if idempotent {
		advice = "\n  note: the producer is idempotent; docs/reference/losses.md (case I) lists when Kafka reorders its records anyway"
	}
	return fmt.Sprintf("InSendOrder: %s sent %v before %v, but the log has them in the other order", producer, named(a, offsetA), named(b, offsetB)) +
		advice + story.Details()
}

// resultOf says what has become of an attempt to send a batch.
func resultOf(b *wiretap.Batch) string {
	broker, _, _ := strings.Cut(b.Broker, ":")
	switch {
	case b.Answered == 0:
		return "no response from " + broker
	case b.Code != 0:
		return fmt.Sprintf("%s from %s at %s", wire.ErrorName(b.Code), broker, promise.When(b.Answered))
	}
	return fmt.Sprintf("acknowledged by %s at %s", broker, promise.When(b.Answered))
}
