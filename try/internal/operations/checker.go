package operations

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"trial/internal/data/linsearch"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/sim/linux"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// Checker records the operations of a run. It does nothing unless the test has the guarantee linearizable.
type Checker struct {
	w       *world.World
	promise *spec.Promise // nil without the guarantee
	History
	recovered int // the number of rounds after whose faults the clients have made progress; the first records are one
	watched   int // the length of the history at the last call of watch
	gaps      []verdict.Shortfall
}

// NewChecker returns the checker of a world. It must get every line of output.
func NewChecker(w *world.World) *Checker {
	c := &Checker{w: w}
	if i := slices.IndexFunc(w.Spec.Promises, func(p *spec.Promise) bool { return p.Kind == spec.Linearizable }); i >= 0 {
		c.promise = w.Spec.Promises[i]
		w.OnTick = append(w.OnTick, c.watch)
	}
	return c
}

// roundTrip is less than any request to another machine takes.
const roundTrip = 50 * time.Microsecond

// Printed reads a line of a program.
func (c *Checker) Printed(l linux.Line) {
	if c.promise == nil || c.w.Over() {
		return
	}
	o, err := c.Add(l)
	if c.unanswered != nil && c.gaps == nil {
		c.gaps = c.unansweredGap(c.unanswered)
	}
	if o != nil && o.f != read && o.result == succeeded {
		c.w.Programs.Acknowledged()
		// With a late "invoke", a correct store would seem to return values from the future.
		if o.returned-o.called < roundTrip && !c.mayStore(l.Machine) {
			err = errors.New(`its "invoke" line came at the same instant; print that line before you send the request, and flush the output`)
		}
	}
	if err != nil {
		c.w.Abort(input.Errorf("linearizable: %s printed the line %.200s, but %v", l.Machine, c.w.Spec.Hide(l.Text), err))
	}
}

// mayStore reports whether a machine may be an instance of the store itself, which can answer without the network.
func (c *Checker) mayStore(machine string) bool {
	m := c.w.Machine(machine)
	return m != nil && (m.Service.Port != 0 || len(m.Service.Volumes) > 0)
}

// Completed returns the number of successful operations.
func (c *Checker) Completed() int { return xslices.Count(c.ops, (*operation).isOK) }

func (o *operation) isOK() bool { return o.result == succeeded }

// Work returns the time in which each client was active.
func (c *Checker) Work() (all []rounds.Work) {
	last := map[client]time.Duration{}
	for _, o := range c.ops {
		all = append(all, rounds.Work{From: cmp.Or(last[o.client], o.called), To: max(o.called, o.returned)})
		last[o.client] = o.called
	}
	return all
}

// Check follows the faults of a round. It waits until the clients make progress again, and checks the history so far.
func (c *Checker) Check() (v ruling.Ruling) {
	if c.promise == nil || c.w.Over() {
		return v
	}
	var stalled ruling.Ruling
	if c.recovered <= c.w.Round() {
		c.recovered = c.w.Round() + 1
		stalled = c.awaitProgress(c.w.Now())
	}
	return c.checkHistory(stalled)
}

// Finish ends a run. It requires that the clients still make progress, and reports what their history does not show.
func (c *Checker) Finish() (v ruling.Ruling) {
	if c.promise == nil || c.w.Over() {
		return v
	}
	if len(c.w.Faults()) > 0 {
		since := max(c.w.Calmed(), c.w.Now()-finalReads)
		if v = c.awaitProgress(since); !v.Failed() {
			if v.Gaps = c.awaitProcesses(since); v.Gaps == nil {
				v.Gaps = c.awaitClasses()
			}
		}
	}
	v.Gaps = slices.Concat(v.Gaps, c.gaps, c.readinessGaps(), c.KindGaps(), c.crashGaps())
	return c.checkHistory(v)
}

// watch ends the run soon after a conflict. It searches whenever the history has grown by an eighth, which bounds the total cost.
func (c *Checker) watch() {
	if c.recovered == 0 || c.w.Over() || len(c.lines)-c.watched <= c.watched/8 {
		return
	}
	c.watched = len(c.lines)
	err := c.Search()
	if _, conflicts := errors.AsType[linsearch.Conflict](err); conflicts {
		c.w.Accept(ruling.Ruling{Failure: c.conflict()})
	} else if err != nil { // the search has used up its budget, and would do so again
		c.watched = math.MaxInt
	}
}

func (c *Checker) conflict() *ruling.Failure {
	f, ops := c.Explain()
	f.Headline = c.promise.String() + ": " + f.Headline
	own := ruling.OfPromise(c.promise, &f)
	own.Operations = ops
	return own
}

// checkHistory searches for a linearization, after a wait for progress. A wrong result says more than the stall that may follow it, so it
// comes first. After a stall, only a conflict counts.
func (c *Checker) checkHistory(progress ruling.Ruling) (v ruling.Ruling) {
	if c.w.Over() {
		return v
	}
	err, isFinal := c.Search(), !progress.Failed()
	if _, conflicts := errors.AsType[linsearch.Conflict](err); conflicts {
		v.Failure = c.conflict()
	} else if isFinal && err != nil {
		why, _, _ := strings.Cut(err.Error(), "\n") // the next line has advice for Go tests
		v.Err = fmt.Errorf("linearizable: %s. Use more keys or longer pauses, and write each value only once", why)
	} else if isFinal {
		inRound := xslices.Count(c.ops, func(o *operation) bool { return o.isOK() && o.called >= c.w.Began(c.w.Round()) })
		v.Account = []coverage.Round{{Promise: c.promise, Number: c.w.Round(), Status: coverage.Checked, Records: coverage.Records{Checked: inRound}}}
	}
	v.Add(progress)
	return v
}

const (
	// firstLimit is how long the first operations may take to succeed. It is short, because a mistake in the set-up ends there.
	firstLimit = 2 * time.Minute
	// finalReads is how long the clients get to read the remaining keys. Only a read shows that a write was lost.
	finalReads = 5 * time.Second
)

func (c *Checker) recoveryLimit() time.Duration { return cmp.Or(c.w.WaitLimit(), world.RecoveryLimit) }

// awaitProgress waits until a read and a write have succeeded since a time.
func (c *Checker) awaitProgress(since time.Duration) (v ruling.Ruling) {
	first, limit := c.firstAt(since), c.recoveryLimit()
	if c.w.Round() == 0 {
		first, limit = 0, firstLimit
	}
	calls := func(reads bool) []*operation {
		return xslices.Filter(c.ops[first:], func(o *operation) bool { return o.f == read == reads })
	}
	works := func(reads bool) bool { return slices.ContainsFunc(calls(reads), (*operation).isOK) }
	c.w.TellWait("waiting for successful reads and writes")
	defer c.w.TellWait("")
	c.w.Await(limit, func() bool { return works(true) && works(false) })
	for _, reads := range []bool{false, true} {
		if !works(reads) {
			return c.stalled(reads, calls(reads), since)
		}
	}
	keysOf := func(ops []*operation) []string {
		return xslices.Union(xslices.Map(xslices.Filter(ops, (*operation).isOK), func(o *operation) string { return o.key }))
	}
	written := keysOf(xslices.Filter(c.ops[:first], func(o *operation) bool { return o.f != read }))
	c.w.Await(finalReads, func() bool {
		seen := keysOf(calls(true))
		return !slices.ContainsFunc(written, func(key string) bool {
			_, isSeen := slices.BinarySearch(seen, key)
			return !isSeen
		})
	})
	return v
}

// stalled explains why no read, or no write, has succeeded. The store is to blame only if clients kept trying.
func (c *Checker) stalled(reads bool, calls []*operation, since time.Duration) (v ruling.Ruling) {
	kind, waited := map[bool]string{true: read, false: write}[reads], (c.w.Now() - since).Round(time.Second)
	switch {
	case c.w.Round() == 0 && len(c.ops) == 0:
		v.Failure = ruling.NotWorking(ruling.NoOperations, c.w.OnTrial(), `no program printed an operation within %v. A client must print and flush lines `+
			`such as {"process":1,"type":"invoke","f":"read","key":"x"}`, waited)
	case c.w.Round() == 0:
		v.Failure = ruling.NotWorking(ruling.NoOperations, []string{c.ops[0].machine}, "linearizable needs successful reads and writes, but of %d %ss none succeeded within %v",
			len(calls), kind, waited)
	case len(calls) == 0 || calls[len(calls)-1].called < c.w.Now()-waited/2:
		v.Err = fmt.Errorf("linearizable: no %s succeeded after the faults, but the clients stopped trying. A client must loop forever, and give each "+
			"operation a timeout", kind)
	default:
		last := calls[len(calls)-1]
		f := promise.Failure{Kind: promise.Stopped, Subject: kind + "s", Headline: fmt.Sprintf("%v: the store did not recover: none of %d %ss succeeded in the %v after the faults",
			c.promise, len(calls), kind, waited)}
		f.Add(calls[0].event(false), last.event(true))
		v.Failure = ruling.OfPromise(c.promise, &f)
		v.Failure.Suspect = c.w.OnTrial()
	}
	return v
}
