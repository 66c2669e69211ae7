package serve

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/engine"
	"trial/engine/kafka/ondemand"
	"trial/faults"
	"trial/host"
)

const (
	// endless is the duration of a fault that ends only with resume or restart.
	endless   = 10 * 365 * 24 * time.Hour
	stopLimit = 30 * time.Second
	// startTries is the number of attempts to start a broker again. A client connection may have used its
	// port in the meantime.
	startTries, startPause = 50, 100 * time.Millisecond
)

// activeFault is a fault that has begun.
type activeFault struct {
	faults.Fault
	left, right []int32        // left has only brokers of this process
	begun       chan struct{}  // closed when the brokers of kill and stop have ended
	ending      bool           // its brokers are being started
	timer       *timer         // ends the fault; nil: there is none
	delay       *ondemand.Rule // of slow; it is the same in each call of Broker.Disturb
}

// downs reports whether the fault keeps a broker down.
func (a *activeFault) downs(id int32) bool {
	return a.Action.Downs() && !a.ending && slices.Contains(a.left, id)
}

// Inject runs a fault schedule, with one fault per line. A line without a time starts immediately. A fault without a
// duration lasts until a resume or restart line:
//
//	kill leader of orders-0 for 3s
//	pause n2
//	5s resume n2
//
// The supported faults are kill, stop, pause, cut and slow. Inject validates all lines first, and returns once the
// immediate faults have started. If the brokers run in separate processes, a schedule with times affects only this
// process's broker, so every process can run the same schedule.
func (c *Cluster) Inject(schedule string) error {
	list, err := c.parseSchedule(schedule)
	if err != nil {
		return err
	}
	c.control.mu.Lock()
	heals := c.control.heals
	c.control.mu.Unlock()
	timed := slices.DeleteFunc(slices.Clone(list), func(f faults.Fault) bool { return f.At == 0 })
	for _, f := range list {
		if f.At == 0 {
			if err := c.apply(f, heals); err != nil && (len(timed) == 0 || !errors.As(err, new(otherProcess))) {
				return err
			}
		}
	}
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	if err := c.control.admits(heals); err != nil && (len(timed) > 0 || c.control.closed) {
		return err
	}
	c.schedule(timed.Sorted(), heals)
	return nil
}

// errHealed is the error of a fault that Heal has canceled.
var errHealed = errors.New("heal has canceled the fault before it began")

// admits returns an error if a fault must not begin. heals is the value of c.heals when the fault was injected. The
// caller has locked c.
func (c *control) admits(heals int) error {
	switch {
	case c.closed:
		return errClosed
	case c.heals != heals:
		return errHealed
	}
	return nil
}

// apply executes one line of a schedule. It may wait for an election, so Heal can cancel the fault meanwhile.
func (c *Cluster) apply(f faults.Fault, heals int) (err error) {
	a := &activeFault{Fault: f, begun: make(chan struct{})}
	named, err := c.targets(f.Left, nil)
	if err != nil {
		return err
	}
	if a.left = slices.DeleteFunc(slices.Clone(named), func(id int32) bool { return c.indexOf(id) < 0 }); len(a.left) == 0 {
		return otherProcess(named[0])
	}
	switch f.Action {
	case resume, restart:
		return c.recover(a.left, f.Action == restart, heals)
	case faults.Slow:
		side := ""
		if f.Right != nil {
			side = f.Right[0].Node
		}
		a.delay = &ondemand.Rule{API: ondemand.AnyAPI, Replicas: side != faults.Everyone, NoClients: side == faults.Rest, Delay: f.By}
	case faults.Cut:
		if a.right, err = c.targets(f.Right, named); err != nil {
			return err
		}
		if i := slices.IndexFunc(a.right, func(id int32) bool { return slices.Contains(named, id) }); i >= 0 {
			return fmt.Errorf("%s: broker %d is on both sides", faultText(f), a.right[i])
		}
	}
	return c.begin(a, heals)
}

// begin injects a fault.
func (c *Cluster) begin(a *activeFault, heals int) (err error) {
	defer close(a.begun)
	end := time.Now().Add(min(time.Duration(a.For), endless)) // the time for a clean shutdown is a part of the duration
	c.control.mu.Lock()
	if err := c.control.admits(heals); err != nil {
		c.control.mu.Unlock()
		return err
	}
	c.control.faults = append(c.control.faults, a)
	if a.Action != faults.Kill { // a paused broker must not continue before it is killed
		c.sync()
	}
	c.control.mu.Unlock()
	c.log("fault begins", a)
	for _, id := range a.left {
		switch {
		case a.Action == faults.Kill:
			err = errors.Join(err, c.Kill(id))
		case a.Action == faults.Stop && c.Running(id):
			ctx, cancel := context.WithTimeout(context.Background(), stopLimit)
			if failed := c.StopNode(ctx, id); !errors.Is(failed, host.ErrKilled) { // another fault may kill it meanwhile
				err = errors.Join(err, failed)
			}
			cancel()
		}
	}
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	if time.Duration(a.For) < endless && !a.ending && slices.Contains(c.control.faults, a) {
		a.timer = c.control.later(time.Until(end), nil, func() {
			if err := c.end(func(other *activeFault) bool { return other == a }); err != nil {
				c.report("fault did not end", a.Fault, err)
			}
		})
	}
	return err
}

// end ends faults, and starts brokers that are down because of them. Down reports true until they run.
func (c *Cluster) end(which func(*activeFault) bool) (err error) {
	c.control.mu.Lock()
	ended := slices.DeleteFunc(slices.Clone(c.control.faults), func(a *activeFault) bool { return !which(a) })
	for _, a := range ended {
		a.ending = true
		c.control.cancel(a.timer)
	}
	c.control.faults = slices.DeleteFunc(c.control.faults, func(a *activeFault) bool { return a.ending && !a.Action.Downs() })
	c.sync()
	c.control.mu.Unlock()
	for _, a := range ended {
		if a.Action.Downs() {
			<-a.begun
			for _, id := range a.left {
				err = errors.Join(err, c.startAgain(id))
			}
		}
		c.log("fault ends", a)
	}
	defer c.watchStarts(time.Now().Add(startLimit))
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	c.control.faults = slices.DeleteFunc(c.control.faults, func(a *activeFault) bool { return slices.Contains(ended, a) })
	return err
}

// startAgain starts a broker, unless it runs or a fault keeps it down.
func (c *Cluster) startAgain(id int32) (err error) {
	keptDown := func() bool {
		c.control.mu.Lock()
		defer c.control.mu.Unlock()
		return c.control.keepsDown(id)
	}
	for range startTries {
		if c.Running(id) || keptDown() {
			return nil
		}
		switch err = c.StartNode(id); {
		case err == nil && keptDown(): // another fault has begun during the start
			return c.Kill(id)
		case err == nil || errors.Is(err, errClosed):
			return nil
		}
		time.Sleep(startPause)
	}
	return err
}

func (c *control) keepsDown(id int32) bool {
	return slices.ContainsFunc(c.faults, func(a *activeFault) bool { return a.downs(id) })
}

// recover ends the faults of brokers and starts those that are down. With restart, running ones are stopped first.
func (c *Cluster) recover(ids []int32, restart bool, heals int) (err error) {
	c.control.mu.Lock()
	err = c.control.admits(heals)
	if c.control.mu.Unlock(); err != nil {
		return err
	}
	for _, id := range ids {
		stop := restart && c.Running(id) && !c.Down(id)
		if !stop {
			err = errors.Join(err, c.release(id))
			continue
		}
		// A broker that is cut off could not shut down cleanly, so its faults end first.
		f := faults.Fault{Action: faults.Stop, Left: []faults.Target{nodeTarget(id)}, For: forever}
		err = errors.Join(err, c.release(id), c.begin(&activeFault{Fault: f, left: []int32{id}, begun: make(chan struct{})}, heals), c.release(id))
	}
	return err
}

// release ends the faults of one broker. A fault of several brokers continues for the others, except for a cut.
func (c *Cluster) release(id int32) error {
	c.control.mu.Lock()
	for _, a := range c.control.faults {
		if len(a.left) > 1 && a.Action != faults.Cut && !a.ending && slices.Contains(a.left, id) && isClosed(a.begun) {
			own := *a
			own.left, own.Left, own.timer = []int32{id}, []faults.Target{nodeTarget(id)}, nil
			a.left = slices.DeleteFunc(slices.Clone(a.left), func(other int32) bool { return other == id })
			c.control.faults = append(c.control.faults, &own)
		}
	}
	c.control.mu.Unlock()
	err := c.end(func(a *activeFault) bool {
		return slices.Contains(a.left, id) || slices.Contains(a.right, id) && a.Right[0].Node != faults.Rest
	})
	err = errors.Join(err, c.startAgain(id)) // it may have ended without a fault
	c.watchStarts(time.Now().Add(startLimit))
	return err
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// Heal cancels pending faults and ends active ones. Rules added by Fail, Delay and Throttle remain.
func (c *Cluster) Heal() error {
	c.control.mu.Lock()
	c.control.heals++
	for _, t := range slices.Clone(c.control.timers) {
		c.control.cancel(t)
	}
	c.control.mu.Unlock()
	return c.end(func(*activeFault) bool { return true })
}

// sync gives the nodes the state that the active faults require. The caller has locked c.control.
func (c *Cluster) sync() {
	cut, paused := map[int32][]string{}, map[int32]bool{}
	between := func(from, to []int32) {
		for _, id := range from {
			for _, other := range to {
				if k := c.indexOf(other); k >= 0 {
					cut[id] = append(cut[id], c.links[k]...)
				}
			}
		}
	}
	for _, a := range c.control.faults {
		switch a.Action {
		case faults.Cut:
			between(a.left, a.right)
			between(a.right, a.left)
		case faults.Pause:
			for _, id := range a.left {
				paused[id] = !c.control.keepsDown(id) // a clean shutdown needs the event loop
			}
		}
	}
	for k, id := range c.IDs() {
		n := c.group.Node(engine.NodeID(id))
		if paused[id] {
			n.Pause()
		}
		if c.isolated(id) {
			n.CutExcept(c.links[k]...)
		} else {
			n.Cut(cut[id]...)
		}
	}
	c.installRules(c.IDs()...)
	for _, id := range c.IDs() {
		if !paused[id] {
			c.group.Node(engine.NodeID(id)).Resume()
		}
	}
}

// isolated reports whether a broker in its own process is cut off. The other processes do not know of the fault, so
// the broker also refuses their requests. The caller has locked c.control.
func (c *Cluster) isolated(id int32) bool {
	return c.separate() && slices.ContainsFunc(c.control.faults, func(a *activeFault) bool { return a.Action == faults.Cut && slices.Contains(a.left, id) })
}

// faultRules returns the rules with which a broker implements its faults. The caller has locked c.control.
func (c *Cluster) faultRules(id int32) (list []*ondemand.Rule) {
	if c.isolated(id) {
		list = append(list, &ondemand.Rule{Isolate: true})
	}
	for _, a := range c.control.faults {
		if a.Action == faults.Slow && slices.Contains(a.left, id) {
			list = append(list, a.delay)
		}
	}
	return list
}

// Down reports whether a broker is down because of a fault from Inject.
func (c *Cluster) Down(id int32) bool {
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	return slices.ContainsFunc(c.control.faults, func(a *activeFault) bool { return a.Action.Downs() && slices.Contains(a.left, id) })
}

// Faults returns the active faults from Inject, in fault schedule syntax.
func (c *Cluster) Faults() []string {
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	list := []string{}
	for _, a := range c.control.faults {
		list = append(list, a.text())
	}
	return list
}

// text returns the fault with the brokers that it still affects. The caller has locked the control.
func (a *activeFault) text() string {
	f := a.Fault
	if len(f.Left) > len(a.left) {
		f.Left = nil
		for _, id := range a.left {
			f.Left = append(f.Left, nodeTarget(id))
		}
	}
	return faultText(f)
}

func (c *Cluster) log(what string, a *activeFault) {
	if c.cfg.Logger == nil {
		return
	}
	c.control.mu.Lock()
	text, brokers := a.text(), a.left
	c.control.mu.Unlock()
	c.cfg.Logger.Info(what, "fault", text, "brokers", brokers)
}

func (c *Cluster) report(what string, f faults.Fault, err error) {
	if c.cfg.Logger != nil && !errors.Is(err, errClosed) {
		c.cfg.Logger.Error(what, "fault", faultText(f), "error", err)
	}
}

// errClosed is the error of a start after the end of the cluster.
var errClosed = errors.New("the cluster has ended")

// close ends the control of the cluster. After it no broker starts again.
func (c *control) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	for _, t := range slices.Clone(c.timers) {
		c.cancel(t)
	}
}
