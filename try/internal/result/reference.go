package result

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/compare"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// The number and the times of the units of a run depend on its faults. So its reference is a run without faults that gets the same
// units again. A reference is a function of its errand, so a replay line comes to the same verdict as the search.

// Errand is what a reference does in place of rounds.
type Errand struct {
	Seed, future uint64
	// Previous keeps the services on their previous releases.
	Previous bool
	// sample makes it send a load of its own.
	sample bool
	// counts makes it collect the outputs of each record, in place of a result.
	counts bool
	sends  []load.Send
	steps  []load.Send   // of a series
	sequel time.Duration // the last load of a pair
	// rests are the times after the load at which it reads its result.
	rests []time.Duration
	// chatty says that the services never fall silent, so it does not wait for that.
	chatty bool
	jumps  []faults.Fault
	skew   time.Duration // of the clocks of all machines
}

// Reference is the outcome of an errand.
type Reference struct {
	before   reading   // the load of a sample
	readings []reading // for each rest
	steps    []reading // of a series
	sequel   reading   // of a pair
	sends    []load.Send
	inputs   []compare.Row  // of a sample
	answers  map[int]string // by the number of a unit; see unit.why
	chatty   bool
	outputs  effect.Reference
	standstill
	err error
}

func (x *Reference) last() reading { return x.readings[len(x.readings)-1] }

// sampleTime returns how long a run sends its own load, if its Errand has sample set.
func sampleTime(s *spec.Spec) time.Duration {
	const least, units = 4 * time.Second, 10
	return max(least, units*slices.Min(xslices.Map(s.Loads, (*spec.Load).Gap)))
}

// Play is the rest of a reference after the branch point. playSingle runs the load commands that work only once.
func (c *Reader) Play(e Errand, playSingle func()) (*Reference, ruling.Ruling) {
	c.w.Enter("a run without faults, for comparison")
	x := &Reference{}
	commits := c.lag()
	if e.future != 0 {
		c.w.Programs.Diverge(e.future)
	}
	if e.sample {
		x.before = c.readResult()
		playSingle()
		c.traffic.SendFor(sampleTime(c.w.Spec))
	}
	span := c.changeClocks(e)
	for _, s := range e.sends {
		span = max(span, s.After)
		c.w.At(c.w.Now()+s.After, func() { c.traffic.Resend(s) })
	}
	c.effects.Watch(span + world.Tick)
	v := c.effects.Settle(false)
	if v.Failed() {
		return nil, v
	}
	if e.counts {
		x.outputs = c.effects.Reference()
		return x, v
	}
	sent := c.w.Now()
	for _, rest := range e.rests {
		c.effects.Watch(sent + rest - c.w.Now())
		x.chatty = c.effects.LastOutput() > c.w.Now()-2*effect.Silence
		if !e.chatty {
			c.effects.AwaitSilence()
		}
		x.readings = append(x.readings, c.readResult())
	}
	x.steps = c.playSteps(e)
	if e.sequel > 0 {
		x.sequel = c.playSequel(e)
	}
	x.sends, x.answers = c.traffic.Sends(), c.traffic.Answers()
	if e.sample {
		mask := &compare.Mask{Epoch: c.w.Epoch}
		x.inputs = xslices.Map(c.traffic.Inputs(), func(in promise.Record) compare.Row { return mask.Row(in.Key, in.Value) })
	}
	x.standstill = c.findStandstill(commits, e.rests[len(e.rests)-1])
	return x, c.effects.WatchCrashes()
}

// References has the baseline and the latest references of a trial.
type References struct {
	mu       sync.Mutex
	list     []*keptReference
	baseline keptBaseline
}

type keptReference struct {
	key [sha256.Size]byte
	mu  sync.Mutex // is held during the run
	*Reference
}

const mostReferences = 64

func (c *References) of(key [sha256.Size]byte) *keptReference {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.list, func(k *keptReference) bool { return k.key == key }); i >= 0 {
		return c.list[i]
	} else if len(c.list) == mostReferences {
		c.list = slices.Delete(c.list, 0, 1)
	}
	c.list = append(c.list, &keptReference{key: key})
	return c.list[len(c.list)-1]
}

// refer returns the outcome of an errand. The time of this run stands still meanwhile.
func (c *Reader) refer(e Errand) *Reference {
	kept := c.refs.of(sha256.Sum256(fmt.Append(nil, e, c.w.Epoch, len(c.w.Archives))))
	kept.mu.Lock()
	defer kept.mu.Unlock()
	if kept.Reference != nil {
		return kept.Reference
	}
	x, o := c.play(e)
	switch {
	case c.w.Ctx.Err() != nil:
		c.w.Abort(c.w.Ctx.Err())
		return &Reference{err: c.w.Ctx.Err()}
	case o.Failure != nil:
		kept.Reference = &Reference{err: errors.New(o.Failure.Headline)}
	case o.Err != nil:
		kept.Reference = &Reference{err: o.Err}
	default:
		kept.Reference = x
	}
	return kept.Reference
}

// without returns the errand without some units, by their numbers.
func (e Errand) without(numbers map[int]bool) Errand {
	e.sends = xslices.Filter(e.sends, func(s load.Send) bool { return !numbers[s.Number] })
	return e
}
