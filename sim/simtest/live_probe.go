package simtest

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unsafe"

	"trial/internal/process"
	"trial/internal/service/promise"
	"trial/internal/traceback"
	"trial/internal/xslices"
	"trial/sim/simtest/internal/memory"
)

// probeOrder makes a run examine the memory that its processes share. Such a run only explains another one.
type probeOrder struct {
	Survivors []survivor      // whose holders are wanted
	Fresh     []memory.Origin // each process begins with the first content of these package variables
	Apart     time.Duration   // the least time between the starts of two processes
	AtReturn  bool            // Fresh also applies when the function of a service returns, and clean stops begin one after the other
	Reset     *reset          // nil unless the end of a process resets the variables
	Erasure   *erasure        // nil unless the Survivors are erased
}

// probe is the state of such a run. It is nil in other runs.
type probe struct {
	probeOrder
	heap      *memory.Heap
	first     *memory.Snapshot
	mains     []unsafe.Pointer // the closures of the services
	nextStart time.Duration
	nextStop  time.Duration
	mu        sync.Mutex // for survivor.Reached
}

func (r *runner) newProbe(o *probeOrder) *probe {
	if o == nil {
		return nil
	}
	return &probe{probeOrder: *o, heap: memory.New(r.originOf)}
}

func (r *runner) originOf(name, file string) memory.Origin {
	f, pkg := frame{fn: name, file: file}, strings.ReplaceAll(packagePath(name), "%2e", ".")
	switch host, _, _ := strings.Cut(pkg, "/"); {
	case r.owns(f) && !r.isTest(f):
		return memory.Own
	case strings.HasPrefix(pkg, simulator+"/"):
		return memory.Simulator
	case strings.Contains(host, "."):
		return memory.Library
	}
	return memory.Standard
}

// followStarts lets the function of a service note each of its starts, and obey the probe.
func (c *Cluster) followStarts(run func(context.Context, *Machine) error) func(context.Context, *Machine) error {
	p := c.live.probe
	if p != nil {
		p.mains = append(p.mains, *(*unsafe.Pointer)(unsafe.Pointer(&run)))
	}
	return func(ctx context.Context, m *Machine) error {
		c.note(note{Kind: noteStart, Nodes: []string{m.Name()}, Text: strconv.Itoa(traceback.Current().ID), Variables: p.atStart(c.Now)})
		disk, _ := c.live.disks.LoadOrStore(m.Name(), &process.Disk{})
		disk.(*process.Disk).Attach()
		defer func() {
			if isInT("FailNow") { // the run would wait for a service that no longer exists
				c.failedWithoutMessage()
				c.live.stop()
			}
		}()
		if p == nil || !p.AtReturn {
			return run(ctx, m)
		}
		err := run(p.stopInTurn(ctx, c.Now), m)
		c.note(note{Kind: noteRestore, Variables: p.first.Restore()})
		return err
	}
}

// stopInTurn returns a context that ends after ctx, when the previous stop has had its time.
func (p *probe) stopInTurn(ctx context.Context, now func() time.Duration) context.Context {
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

// atStart returns the variables that it has restored.
func (p *probe) atStart(now func() time.Duration) []string {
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

func (p *probe) atEnd(end promise.ProcessEnd) {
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

func (p *probe) atEffect(x promise.Effect) {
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

// endProbe completes the survivors after the checks of the function.
func (c *Cluster) endProbe() {
	p := c.live.probe
	if p == nil || p.Erasure != nil {
		return
	}
	defer c.own()()
	if len(c.restored) == 0 {
		c.resetVariables() // to learn whether the run has changed any
	}
	if len(p.Survivors) == 0 {
		return
	}
	found, _ := p.holders()
	for i := range p.Survivors {
		p.Survivors[i].AtLast = found[i]
	}
	c.seen.Examined = p.Survivors
}

func (p *probe) holders() ([][]memory.Holder, bool) {
	return p.heap.Holders(p.mains, xslices.Map(p.Survivors, func(s survivor) func(string) bool { return s.isIn }))
}
