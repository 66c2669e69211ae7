package ledger

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// Effect is something that a service did to the outside world.
type Effect struct {
	ID      string // of the record that caused it
	At      time.Duration
	Machine string // "" if it is not known
	Letter  string // of a dead letter that a broker has written: the Place of its record, which counts in place of ID
	// Mention means that the effect has ID only beside the id of the record that it is about.
	Mention bool
	// Content tells a call, a line or a row from the other outputs of its record. It is "" if the effect is not compared.
	Content string
	End     int // which of several allowed ends the record has taken, from 1; else 0
	// Only of a call: it has an Idempotency-Key, and has begun so long before At.
	Keyed bool
	Took  time.Duration

	Index  int     // position in its log
	Record *Record // if the effect is a record in a topic
}

// InTopic reports whether the effect is a record in a topic.
func (x Effect) InTopic() bool { return x.Record != nil }

// IDOf returns the id of an effect, to group effects by it.
func IDOf(x Effect) string { return x.ID }

func (x Effect) by() string { return x.Machine }

// Attribute gives effects that are records the machine and the time of the request that has written them. An attempt whose
// producer got no offset is taken for one record without another attempt.
func Attribute(effects []Effect, sent Records) []Effect {
	if !slices.ContainsFunc(effects, Effect.InTopic) {
		return slices.Clip(effects)
	}
	type content struct {
		in  wiretap.Partition
		sum history.Label
	}
	attempts := xslices.GroupBy(xslices.Filter(sent, func(r Record) bool { return r.sent.Outcome != history.Fail }), func(r Record) content { return content{r.In(), r.sent.Sum} })
	effects = slices.Clone(effects)
	for n, x := range effects {
		if x.Record == nil {
			continue
		}
		k := content{x.Record.In(), x.Record.sent.Sum}
		i := slices.IndexFunc(attempts[k], func(r Record) bool { return r.Offset == x.Record.Offset })
		if i < 0 {
			i = slices.IndexFunc(attempts[k], func(r Record) bool { return r.Offset < 0 })
		}
		if effects[n].Record = nil; i >= 0 {
			attempts[k][i].Offset = x.Record.Offset
			r := attempts[k][i]
			effects[n].At, effects[n].Machine, effects[n].Record = r.sent.At, r.sent.Producer, &r
		}
	}
	return effects
}

// FirstEffects returns the first effect for each id.
func FirstEffects(effects []Effect) map[string]Effect {
	first := map[string]Effect{}
	for _, x := range slices.Backward(effects) {
		first[x.ID] = x
	}
	return first
}
