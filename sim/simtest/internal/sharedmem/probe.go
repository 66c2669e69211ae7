package sharedmem

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"
	"unsafe"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/memory"
	"trial/sim/simtest/internal/usercode"
)

// Order makes a run examine the memory that its processes share. Such a run only explains another one.
type Order struct {
	Survivors []Survivor      // whose holders are wanted
	Fresh     []memory.Origin // each process begins with the first content of these package variables
	Apart     time.Duration   // the least time between the starts of two processes
	AtReturn  bool            // Fresh also applies when the function of a service returns, and clean stops begin one after the other
	Reset     *Reset          // nil unless the end of a process resets the variables
	Erasure   *Erasure        // nil unless the Survivors are erased
}

// Probe is the state of such a run. It is nil in other runs, which its methods for the events of a run accept.
type Probe struct {
	Order
	heap      *memory.Heap
	first     *memory.Snapshot
	mains     []unsafe.Pointer // the closures of the services
	nextStart time.Duration
	nextStop  time.Duration
	mu        sync.Mutex // for Survivor.Reached
}

// NewProbe returns nil for a run without an order.
func NewProbe(r usercode.Code, o *Order) *Probe {
	if o == nil {
		return nil
	}
	return &Probe{Order: *o, heap: memory.New(r.OriginOf)}
}

// StopInTurn returns a context that ends after ctx, when the previous stop has had its time.
func (p *Probe) StopInTurn(ctx context.Context, now func() time.Duration) context.Context {
	later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	go func() {
		<-ctx.Done()
		awaitTurn(&p.nextStop, now(), stopsApart)
		cancel(context.Cause(ctx))
	}()
	return later
}

// awaitTurn sleeps until next, and moves that on for the following caller.
func awaitTurn(next *time.Duration, now, apart time.Duration) {
	turn := max(now, *next)
	*next = turn + apart
	time.Sleep(turn - now)
}

// AtStart returns the variables that it has restored.
func (p *Probe) AtStart(now func() time.Duration) []string {
	if p == nil {
		return nil
	}
	awaitTurn(&p.nextStart, now(), p.Apart)
	switch {
	case p.first == nil && (p.Erasure != nil || p.Reset != nil):
		p.first = p.heap.Snapshot([]memory.Origin{memory.Own})
	case p.first == nil:
		p.first = p.heap.Snapshot(p.Fresh)
	case len(p.Fresh) > 0:
		return p.first.Restore()
	}
	return nil
}

// AtEnd finds or erases the survivors of a process that has ended.
func (p *Probe) AtEnd(end promise.ProcessEnd) {
	if p == nil {
		return
	}
	if p.Erasure != nil {
		if end == p.Survivors[0].ProcessEnd {
			p.erase()
		}
		return
	}
	var found [][]memory.Holder
	var hasFakes bool
	for i := range p.Survivors {
		if s := &p.Survivors[i]; s.ProcessEnd == end {
			if found == nil {
				found, hasFakes = p.holders()
			}
			s.AtKill, s.HasFakes = found[i], hasFakes
		}
	}
}

// AtEffect notes whether the test's memory still has a survivor when it gets its effect.
func (p *Probe) AtEffect(x promise.Effect) {
	if p == nil || p.Erasure != nil || x.Machine == "" {
		return
	}
	for i := range p.Survivors {
		if s := &p.Survivors[i]; s.ID == x.ID && s.Done == x.At && slices.ContainsFunc(s.AtKill, func(h memory.Holder) bool { return h.OfTest && !h.Fake }) {
			found, _ := p.holders()
			s.Taken = !slices.ContainsFunc(found[i], func(h memory.Holder) bool { return h.OfTest })
		}
	}
}

func (p *Probe) holders() ([][]memory.Holder, bool) {
	return p.heap.Holders(p.mains, xslices.Map(p.Survivors, func(s Survivor) func(string) bool { return s.isIn }))
}

// StartsApart lets a process register its names before the variables are restored for the next one.
const StartsApart = 3 * time.Second

// stopsApart lets a process return before the next one begins its stop.
const stopsApart = 3 * time.Second

// Reset orders a control run that resets the package variables whenever a process ends.
type Reset struct {
	Only   string   // the one variable to reset, or "" for all
	OfTest []string // see usercode.Code.TestVariables
}

// Erasure orders a control run that erases records where they have survived. Its survivors are those of one process.
type Erasure struct {
	Holders []memory.Holder
	Restore restoring
}

// restoring says which package variables also get their first content back. That can break the replicas that go on.
type restoring int

const (
	NoVariables restoring = iota
	TheirVariables
	OwnVariables
)

// erase obeys the erasure, in the process of the control run.
func (p *Probe) erase() {
	e := p.Erasure
	p.heap.Erase(p.mains, e.Holders, p.blot)
	p.first.RestoreSome(func(variable string, ofLibrary bool) bool {
		isTheirs := slices.ContainsFunc(e.Holders, func(h memory.Holder) bool { return h.Variable == variable })
		return !ofLibrary && (e.Restore == OwnVariables || e.Restore == TheirVariables && isTheirs)
	})
	found, _ := p.holders()
	for i := range p.Survivors {
		p.Survivors[i].Left = found[i]
	}
}

// blot overwrites the survivors in a text. It keeps what surrounds an id, so that the service can still parse the text.
func (p *Probe) blot(text string) string {
	for _, s := range p.Survivors {
		if !s.isIn(text) {
			continue
		}
		part := s.ID
		if !strings.Contains(text, part) {
			part = text
		}
		text = strings.ReplaceAll(text, part, strings.Repeat("_", len(part)))
	}
	return text
}

// Reach marks the survivors of an erasure that have the id of an effect.
func (p *Probe) Reach(effects, id string) {
	if p == nil || p.Erasure == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, s := range p.Survivors {
		p.Survivors[i].Reached = s.Reached || s.Effects == effects && s.ID == id
	}
}

// ResetVariables obeys a reset, and returns the variables that had changed. What a variable of the test holds in a library may be a server.
func (p *Probe) ResetVariables() []string {
	if p == nil || p.Reset == nil || p.first == nil {
		return nil
	}
	return p.first.RestoreSome(func(variable string, ofLibrary bool) bool {
		return (p.Reset.Only == "" || variable == p.Reset.Only) && !(ofLibrary && usercode.IsDeclared(variable, p.Reset.OfTest))
	})
}

// Watch adds the closure of a service, whose memory outlives its processes.
func (p *Probe) Watch(main unsafe.Pointer) {
	if p != nil {
		p.mains = append(p.mains, main)
	}
}

// AfterReturn restores the variables after the function of a service, and returns those that had changed.
func (p *Probe) AfterReturn() []string { return p.first.Restore() }

// AtLast completes the survivors after the checks of the test, and returns them.
func (p *Probe) AtLast() []Survivor {
	if len(p.Survivors) > 0 {
		found, _ := p.holders()
		for i := range p.Survivors {
			p.Survivors[i].AtLast = found[i]
		}
	}
	return p.Survivors
}
