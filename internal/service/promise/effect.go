package promise

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/sim/cluster/run"
)

// Effect is something that a service did to the outside world.
type Effect struct {
	ID      string // of the record that caused it
	At      time.Duration
	Machine string // "" if it is not known
	Letter  string // of a dead letter that a broker has written: the Place of its record, which counts in place of ID
	// Mention means that the effect has ID only beside the id of the record that it is about.
	Mention bool
	// Content tells a call, a line or a row from the other outputs of its record. It is "" if the effect is not compared; see Output.
	Content string
	End     int // which of several allowed ends the record has taken, from 1; else 0
	// Only of a call: it has an Idempotency-Key, and has begun so long before At.
	Keyed bool
	Took  time.Duration

	n      int     // position in its log
	record *Record // if the effect is a record in a topic
}

// InTopic reports whether the effect is a record that a Reader has received.
func (x Effect) InTopic() bool { return x.record != nil }

// IsBeside reports whether two effects went to the same topic and end. Calls, lines and rows all do.
func (x Effect) IsBeside(other Effect) bool { return x.destination() == other.destination() }

// Log has the effects of one kind, in order.
type Log struct {
	Name    string
	Effects []Effect
	added   int
}

// Add adds an effect. With several ids it is one output, row, call or line, so its parts have no order.
func (l *Log) Add(parts ...Effect) {
	for _, x := range parts {
		x.n = l.added
		l.Effects = append(l.Effects, x)
	}
	l.added++
}

// AddRecord adds a record that a Reader has received, as the effect of the record with an id.
func (l *Log) AddRecord(id string, r Record) { l.Add(EffectOf(id, r)) }

// EffectOf returns a record that a Reader has received as the effect of the record with an id.
func EffectOf(id string, r Record) Effect {
	return Effect{ID: id, At: r.At, Letter: LetterFor(r), record: &r}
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
	return attribute(effects, b.Sent())
}

// attribute gives effects that are records the machine and the time of the request that has written them. An attempt whose
// producer got no offset is taken for one record without another attempt.
func attribute(effects []Effect, sent Records) []Effect {
	type content struct {
		lane
		sum history.Label
	}
	attempts := map[content]Records{}
	for _, r := range sent {
		if k := (content{lane{topic: r.Topic, partition: r.Partition}, r.sent.sum}); r.sent.outcome != history.Fail {
			attempts[k] = append(attempts[k], r)
		}
	}
	effects = slices.Clone(effects)
	for n, x := range effects {
		if x.record == nil {
			continue
		}
		k := content{lane{topic: x.record.Topic, partition: x.record.Partition}, x.record.sent.sum}
		i := slices.IndexFunc(attempts[k], func(r Record) bool { return r.Offset == x.record.Offset })
		if i < 0 {
			i = slices.IndexFunc(attempts[k], func(r Record) bool { return r.Offset < 0 })
		}
		if effects[n].record = nil; i >= 0 {
			attempts[k][i].Offset = x.record.Offset
			r := attempts[k][i]
			effects[n].At, effects[n].Machine, effects[n].record = r.sent.at, r.sent.producer, &r
		}
	}
	return effects
}

// Reader reads topics as a consumer with isolation.level=read_committed does, and passes on each record once.
type Reader struct {
	stage    *run.Stage
	consumer *run.Consumer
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
				got(Record{Topic: x.Topic, Partition: k.partition, Offset: x.Offset, At: time.Duration(s.Now()),
					sent: &sending{sum: history.ContentLabel(x.Key, x.Value)}}.With(values.Bytes(x.Key), values.Bytes(x.Value)).WithHeaders(x.Headers))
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
				r.consumer.Assign(topic, p, run.FromStart)
			}
		}
	}
}
