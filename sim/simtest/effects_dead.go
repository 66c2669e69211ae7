package simtest

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/sim/service/promise"
)

// Go's own runtime cannot end the goroutines of a killed process, so they may still add effects.

// deadEffect is an effect of a process that had ended.
type deadEffect struct {
	id    string
	ended time.Duration
}

func (c *live) addEffect(e *Effects, id string) {
	x := promise.Effect{ID: id, At: c.Now(), Machine: c.b.Caller()}
	c.probe.AtEffect(x)
	c.probe.Reach(e.name, id)
	e.mu.Lock()
	defer e.mu.Unlock()
	if ended := c.b.CallerEnded(); ended > 0 {
		if e.dead == nil {
			e.dead = map[int]deadEffect{}
		}
		e.dead[len(e.log.Effects)] = deadEffect{id, ended}
	}
	e.log.Add(x)
}

// withoutDead returns the effects of living processes, and those others that counts selects. The caller holds the mutex.
func (e *Effects) withoutDead(counts func(deadEffect) bool) (list []promise.Effect) {
	if len(e.dead) == 0 {
		return slices.Clip(e.log.Effects)
	}
	for i, x := range e.log.Effects {
		if d, isDead := e.dead[i]; !isDead || counts != nil && counts(d) {
			list = append(list, x)
		}
	}
	return list
}

// counted returns the effects for a comparison. A dead process may also have stored a key in the user's own database, for which a
// correct successor skips the record. So its effect counts if the record was delivered again, and has no other one.
func (e *Effects) counted(of promise.Records) []promise.Effect {
	e.mu.Lock()
	defer e.mu.Unlock()
	living := e.withoutDead(nil)
	return e.withoutDead(func(d deadEffect) bool {
		hasOther := slices.ContainsFunc(living, func(x promise.Effect) bool { return x.ID == d.id })
		return !hasOther && slices.ContainsFunc(of, func(r promise.Record) bool {
			return r.ID() == d.id && (r.IsRequest() || e.c.deliveredAfter(r, d.ended))
		})
	})
}

func (c *Cluster) deliveredAfter(r promise.Record, at time.Duration) bool {
	tap := c.saw.Tap
	for x := range tap.History.All() {
		if x.Kind == history.Delivered && x.Offset == r.Offset && time.Duration(x.At) > at && tap.Partition(x) == (wiretap.Partition{Topic: r.Topic, Number: r.Partition}) {
			return true
		}
	}
	return false
}
