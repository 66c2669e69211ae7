package promise

import (
	"slices"
	"time"

	"trial/client"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/service/ledger"
)

// IsBeside reports whether two effects went to the same topic and end. Calls, lines and rows all do.
func IsBeside(x, other Effect) bool { return destinationOf(x) == destinationOf(other) }

// Log has the effects of one kind, in order.
type Log struct {
	Name    string
	Effects []Effect
	added   int
}

// Add adds an effect. With several ids it is one output, row, call or line, so its parts have no order.
func (l *Log) Add(parts ...Effect) {
	for _, x := range parts {
		x.Index = l.added
		l.Effects = xslices.AppendLong(l.Effects, x)
	}
	l.added++
}

// AddRecord adds a record that a Reader has received, as the effect of the record with an id.
func (l *Log) AddRecord(id string, r Record) { l.Add(EffectOf(id, r)) }

// EffectOf returns a record that a Reader has received as the effect of the record with an id.
func EffectOf(id string, r Record) Effect {
	return Effect{ID: id, At: r.At, Letter: LetterFor(r), Record: &r}
}

// Timed returns the effects of a check that is not broken, with the times at which services have caused them. The time of a record is 0
// if its request is not known.
func (b *Check) Timed() []Effect {
	effects := slices.Clone(b.Effects)
	for i, x := range effects {
		if x.InTopic() {
			effects[i].At = 0
		}
	}
	return ledger.Attribute(effects, b.Sent())
}

// Reader reads topics as a consumer with isolation.level=read_committed does, and passes on each record once.
type Reader struct {
	stage    *run.Stage
	consumer *scripted.Consumer
	topics   []string
	next     map[lane]int64 // the offset after the last record, for each assigned partition
}

// NewReader starts a simulated consumer on a node with this name.
func NewReader(s *run.Stage, name string, got func(Record)) (r *Reader, err error) {
	r = &Reader{stage: s, next: map[lane]int64{}}
	values := run.ValuesOf(s)
	r.consumer, err = s.Consumer(name, func(cfg *client.ConsumerConfig) {
		cfg.ReadCommitted = true
		cfg.OnRecord = func(x *client.Record) {
			if k := (lane{topic: x.Topic, partition: int(x.Partition)}); x.Offset >= r.next[k] { // after a restart it begins again
				r.next[k] = x.Offset + 1
				got(ledger.Received(x, time.Duration(s.Now())).With(values.Bytes(x.Key), values.Bytes(x.Value)))
			}
		}
	})
	return r, err
}

// Add makes the reader read a topic, which need not exist yet. The name may be empty.
func (r *Reader) Add(topic string) {
	if topic != "" {
		r.topics = append(r.topics, topic)
	}
	r.Refresh()
}

// Refresh begins to read new partitions.
func (r *Reader) Refresh() {
	for _, topic := range r.topics {
		for p := range r.stage.Partitions(topic) {
			k := lane{topic: topic, partition: int(p)}
			if _, reads := r.next[k]; !reads {
				r.next[k] = 0
				r.consumer.Assign(topic, p, scripted.FromStart)
			}
		}
	}
}
