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
	Sends  []load.Send
	Steps  []load.Send   // of a series
	sequel time.Duration // the last load of a pair
	// Rests are the times after the load at which it reads its result.
	Rests []time.Duration
	// chatty says that the services never fall silent, so it does not wait for that.
	chatty bool
	jumps  []faults.Fault
	skew   time.Duration // of the clocks of all machines
}

// Reference is the outcome of an errand.
type Reference struct {
	before   Reading   // the load of a sample
	Readings []Reading // for each rest
	Steps    []Reading // of a series
	Sequel   Reading   // of a pair
	Sends    []load.Send
	inputs   []compare.Row  // of a sample
	Answers  map[int]string // by the number of a unit; see load.Unit.Why
	Chatty   bool
	outputs  effect.Reference
	standstill
	Err error
}

// Last returns the result after the longest rest.
func (x *Reference) Last() Reading { return x.Readings[len(x.Readings)-1] }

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
	for _, s := range e.Sends {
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
	for _, rest := range e.Rests {
		c.effects.Watch(sent + rest - c.w.Now())
		x.Chatty = c.effects.LastOutput() > c.w.Now()-2*effect.Silence
		if !e.chatty {
			c.effects.AwaitSilence()
		}
		x.Readings = append(x.Readings, c.readResult())
	}
	x.Steps = c.playSteps(e)
	if e.sequel > 0 {
		x.Sequel = c.playSequel(e)
	}
	x.Sends, x.Answers = c.traffic.Sends(), c.traffic.Answers()
	if e.sample {
		mask := &compare.Mask{Epoch: c.w.Epoch}
		x.inputs = xslices.Map(c.traffic.Inputs(), func(in promise.Record) compare.Row { return mask.Row(in.Key, in.Value) })
	}
	x.standstill = c.findStandstill(commits, e.Rests[len(e.Rests)-1])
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

// Refer returns the outcome of an errand. The time of this run stands still meanwhile.
func (c *Reader) Refer(e Errand) *Reference {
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
		return &Reference{Err: c.w.Ctx.Err()}
	case o.Failure != nil:
		kept.Reference = &Reference{Err: errors.New(o.Failure.Headline)}
	case o.Err != nil:
		kept.Reference = &Reference{Err: o.Err}
	default:
		kept.Reference = x
	}
	return kept.Reference
}

// without returns the errand without some units, by their numbers.
func (e Errand) without(numbers map[int]bool) Errand {
	e.Sends = xslices.Filter(e.Sends, func(s load.Send) bool { return !numbers[s.Number] })
	return e
}
