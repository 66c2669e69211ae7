package simtest

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// tell notes that a fault has begun.
func (c *Cluster) tell(at clock.Instant, own int, written faults.Fault, nodes []string, f faults.Fault) {
	c.note(testrun.Note{Kind: testrun.NoteFault, At: at, Own: own, Spec: &written, Nodes: nodes, Fault: c.kindOf(f, nodes)})
	c.faultBegan(f, nodes)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faultLog.Add(time.Duration(at), f, nodes)
}

// tellEnd notes that the function has ended the faults of some nodes, or all if these are nil.
func (c *Cluster) tellEnd(at clock.Instant, line string, nodes []string) {
	action, detail, _ := strings.Cut(line, " ")
	c.note(testrun.Note{Kind: testrun.NoteFault, At: at, Own: -1, Spec: &faults.Fault{Action: faults.Action(action), Detail: detail}, Nodes: nodes})
	c.mu.Lock()
	defer c.mu.Unlock()
	if nodes == nil {
		c.faultLog.EndAll(time.Duration(at))
	} else {
		c.faultLog.EndAt(time.Duration(at), nodes)
	}
}

// struck is called for each fault of the plan and of Fault.
func (c *Cluster) struck(f run.Struck) {
	c.noteInstances(f)
	if f.Skipped == "" && !f.Ended {
		c.noteKill(f)
		c.tell(f.At, c.injecting, c.clientFaults.Occurred(f.Fault), f.Nodes, f.Fault)
		c.saw.FollowSteps(func(x promise.FaultStep) { c.note(testrun.Note{Kind: testrun.NoteStep, Step: &x}) })
		c.db.Disconnect(f)
		c.noteTimeouts(f.Fault)
	}
	waited := waits(f.Fault)
	if f.Skipped != "" && waited && c.situation == nil {
		c.line("fault %q did not occur: %s", f.Fault, f.Skipped)
	}
	missed := f.Fault.Request.Missed
	f.Fault.Request.Missed = false
	if f.Skipped != "" && c.injecting == 0 {
		c.noteUninjected(c.waiting[f.Fault.String()])
	}
	if waited && !f.Ended && (c.clientFaults.Begun || c.isBooked(f.Fault.String())) {
		c.book(testrun.ClaimOf(testrun.OfFault, f.Fault.String(), f.Skipped == "" && !missed, neverCame))
	}
}

const neverCame = "this fault's trigger or injection point never occurred, so it tests nothing; fix or remove it"

func waits(f faults.Fault) bool {
	return f.Anchored() || f.Request.When != "" && !service.HitsService(f)
}

// checkFault is run.CheckFault. In Live, a fault that may have no effect gets a claim, which only its occurrence fulfils.
func (c *Cluster) checkFault(line string) error {
	err := run.CheckFault(c.stage, line)
	if errors.Is(err, run.ErrOnlyPrograms) {
		c.book(testrun.ClaimOf(testrun.OfFault, "Fault "+line, false, err.Error()))
		return nil
	}
	if f, _ := run.ParseFault(line); err == nil && c.cfg.Live && waits(f) {
		c.book(testrun.ClaimOf(testrun.OfFault, f.String(), false, neverCame))
	}
	return err
}

// noteKill notes the services that a fault has killed at a step.
func (c *Cluster) noteKill(f run.Struck) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, node := range f.Nodes {
		if rounds.KillMeets(c.saw.Tap, node, f.Fault) {
			c.seen.Killed = xslices.AppendNew(c.seen.Killed, promise.ServiceOf(node))
		}
	}
}

// Fault injects a fault that ends on its own. docs/reference/faults.md describes the syntax:
//
//	c.Fault("kill leader of orders-0 for 3s")
//	c.Fault("cut n3 | rest for 5s")                   // a network partition
//	c.Fault("pause controller for 2s")
//	c.Fault("hold heartbeat from payments-1 for 60s") // a group member (either protocol) or a broker
//
// A target is a node (n1, or a client's name) or a role. The fault starts now, unless it names a trigger or an
// injection point:
//
//	c.Fault("after 3 acks of orders-0: kill leader of orders-0 for 2s")
//	c.Fault("kill payments-1 after commit for 1s") // at the next commit, or after 6s without one
//
// For a service on simulated clients, the injection points "before call" and "after call" surround [Effects.Add],
// [Process.Sleep] and [Cluster.Transaction]. "hold heartbeat" delays the whole connection, so a commit queued behind a
// heartbeat waits until it is retried. As in Kafka, a commit that arrives renews a classic member's session. "pause"
// stops heartbeats, commits and code.
//
// Fault returns false if no node currently holds the role, or if that node is down. A fault that can never apply fails
// the test. In Run, so does a trigger that never fires in ten or more seeds, or in any number of seeds without random
// faults. In Live, a pass is INCOMPLETE if the fault can't be applied to a function, or if its trigger or injection
// point never occurs.
func (c *Cluster) Fault(line string) bool {
	c.checkWritten(func() error { return c.checkFault(line) })
	return c.strike(line, func() error {
		if f, err := run.ParseFault(line); err == nil && (f.Anchored() || f.Request.When != "") {
			c.waiting[f.String()] = line
		}
		return c.stage.Fault(line)
	})
}

// noteUninjected notes a fault of the function that had no effect. It ignores "".
func (c *Cluster) noteUninjected(line string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if line != "" {
		c.seen.Uninjected = xslices.AppendNew(c.seen.Uninjected, line)
	}
}

// checkWritten fails the test if a fault of the function can never apply. A missing partition has time until the function ends.
func (c *Cluster) checkWritten(check func() error) {
	defer c.own()()
	if err := check(); !errors.Is(err, run.ErrNoPartition) {
		c.must(err)
		return
	}
	where := c.where()
	c.lateChecks = append(c.lateChecks, func() {
		defer c.own()()
		if err := check(); errors.Is(err, run.ErrNoPartition) {
			c.misusedAt(where, err.Error())
		}
	})
}

// Kill kills the target's processes, which stay down until Start. Data already handed to the operating system survives.
func (c *Cluster) Kill(target string) bool {
	return c.strikeNow(faults.Kill, c.stage.Kill, target)
}

// PowerFail simulates a power failure of a target: data that was not synced may be lost
// or torn. The target stays down until Start.
func (c *Cluster) PowerFail(target string) bool {
	return c.strikeNow(faults.Power, c.stage.PowerFail, target)
}

// Stop shuts the target's processes down gracefully. They stay down until Start.
func (c *Cluster) Stop(target string) bool {
	return c.strikeNow(faults.Stop, c.stage.Stop, target)
}

// Pause freezes the processes of a target until Resume.
func (c *Cluster) Pause(target string) bool {
	return c.strikeNow(faults.Pause, c.stage.Pause, target)
}

// Cut starts a network partition between two sides, as in c.Cut("n3", "rest"). It lasts until Heal.
func (c *Cluster) Cut(a, b string) bool {
	return c.strikeNow(faults.Cut, func(string) error { return c.stage.Cut(a, b) }, a, b)
}

// Start restarts the target's processes, with the same disks and addresses.
func (c *Cluster) Start(target string) bool { return c.undo("start "+target, target, c.stage.Start) }

// Resume ends a Pause.
func (c *Cluster) Resume(target string) bool {
	return c.undo("resume "+target, target, c.stage.Resume)
}

// Heal ends a network partition that Cut started.
func (c *Cluster) Heal(a, b string) bool {
	return c.undo("heal "+a+" | "+b, a, func(string) error { return c.stage.Heal(a, b) })
}

// Calm ends fault injection and waits for the cluster to recover. It ends all active faults, cancels the remaining
// random ones, restarts stopped nodes, and waits until all replicas are in sync. Call it before you check a guarantee.
//
// Some faults finish first:
//
//   - A fault scenario (Config.Situations) runs to its end.
//   - In Run, random faults keep hitting services until the services are idle.
//   - In Live, a long outage of one broker or service instance, such as c.Fault("kill n1 for 90m"), lasts until the
//     services have worked for a minute after the failover, or have stalled beyond the limit. Calm doesn't wait for
//     this while a second fault is active, or after a call without a duration, such as Kill or Cut. To require progress
//     in those cases, check the effects before Calm.
func (c *Cluster) Calm() {
	c.call("Calm")
	c.outsideServices("Calm")
	c.awaitSituation()
	c.awaitGivenOutage()
	c.awaitClientFaults()
	c.judge(c.inject(0, func() error {
		c.openEnded, c.clientFaults.Stopped = false, true
		c.forgetGiven()
		run.RestartStopping(c.stage)
		return c.stage.Calm()
	}))
	c.tellEnd(c.now(), "calm", nil)
	c.db.Reconnect()
	c.await(c.cfg.Limit, []Condition{{what: "a leader for every partition, and all replicas in sync", holds: func(*Cluster) bool { return c.stage.Ready() }, blame: impaired()}})
	defer c.own()()
	c.mu.Lock()
	c.calmed = c.Now()
	c.mu.Unlock()
	c.saw.Calmed(c.calmed)
	c.recovered()
}

// strikeNow injects a fault without a duration. do gets the first of its sides.
func (c *Cluster) strikeNow(action faults.Action, do func(string) error, sides ...string) bool {
	at, nodes := c.now(), slices.Concat(xslices.Map(sides, c.find)...)
	return c.strike(string(action)+" "+strings.Join(sides, " | "), func() error {
		err := do(sides[0])
		if err == nil {
			var targets [2][]faults.Target
			for i, side := range sides {
				targets[i], _ = faults.ParseTargets(side) // the stage has accepted it
			}
			c.openEnded = true
			c.tell(at, c.injecting, faults.Fault{Action: action, Left: targets[0], Right: targets[1]}, nodes, faults.Fault{Action: action})
		}
		return err
	})
}

// strike injects a fault of the function, unless shrinking leaves it out.
func (c *Cluster) strike(line string, do func() error) bool {
	c.call("%s", line)
	n := c.note(testrun.Note{Kind: testrun.NoteOwn})
	if slices.Contains(c.attempt.Skip, n) {
		return false
	}
	took := c.took(c.inject(n, do))
	if !took {
		c.noteUninjected(line)
	}
	return took
}

// inject changes the simulation, which may kill the caller. n is the number of the fault of the function, or 0.
func (c *Cluster) inject(n int, do func() error) (err error) {
	gone := c.outside(func() {
		c.injecting = n
		err = do()
		c.injecting = 0
	})
	return cmp.Or(gone, err)
}

// undo ends a fault that the function injected.
func (c *Cluster) undo(line, target string, do func(string) error) bool {
	c.call("%s", line)
	at, nodes := c.now(), c.find(target)
	err := c.inject(0, func() error {
		c.openEnded = true
		return do(target)
	})
	if err == nil {
		c.tellEnd(at, line, nodes)
	}
	return c.took(err)
}

// took handles the error of a fault. A target that does not exist at the moment is
// normal among random faults. A line that cannot be parsed is a mistake in the test.
func (c *Cluster) took(err error) bool {
	if err == nil {
		return true
	}
	var none *run.NoTargetError
	if errors.As(err, &none) {
		c.line("%v", err)
		return false
	}
	if e := c.ended(); e != nil {
		c.judge(e)
	}
	c.misuse("%v", err)
	return false
}

func (c *Cluster) find(target string) []string {
	defer c.own()()
	c.checkWritten(func() error { return run.CheckTarget(c.stage, target) })
	nodes, _ := c.stage.Resolve(target)
	return nodes
}

func (c *Cluster) kindOf(f faults.Fault, nodes []string) testrun.FaultKind {
	k := testrun.FaultKind{Of: testrun.OfClients, Action: string(f.Action)}
	if f.Action == faults.Hold && f.Class == plan.HeartbeatClass {
		k.Action += " " + f.Class
	}
	if len(nodes) == 0 {
		k.Of = testrun.OfLoad
	} else if slices.Contains(c.brokers, nodes[0]) {
		k.Of = testrun.OfBrokers
	}
	var s service.Setting
	if len(f.Left) == 0 && len(nodes) > 0 { // as from Cluster.Kill
		f.Left = []faults.Target{{Node: nodes[0]}}
	}
	if k.Of == testrun.OfClients && f.Action != faults.Cut {
		s.Machines = []string{f.Left[0].Node}
	}
	k.Family = s.FamilyOf(f)
	return k
}

// noteInstances records which instances the numbers in a fault have meant.
func (c *Cluster) noteInstances(f run.Struck) {
	for i, t := range testconfig.TargetsOf(f.Fault) {
		if _, ok := testconfig.NumberOf(t); !ok || f.Ended {
			continue
		}
		nodes := f.Nodes // a service may have started while the fault waited for its injection point
		if i > 0 || len(f.Fault.Left) > 1 {
			nodes, _ = c.stage.Resolve(faults.Target{Node: t.Node, Of: t.Of}.String())
		}
		if len(nodes) > 0 {
			c.note(testrun.Note{Kind: testrun.NoteInstance, Text: t.Of, Nodes: nodes[:1]})
		}
	}
}

// noteUnfired records the faults of the plan that had no effect in a finished run.
func (c *Cluster) noteUnfired() {
	c.seen.Unfired = map[string]string{}
	for _, s := range run.Unfired(c.stage) {
		c.seen.Unfired[testrun.FaultKey(s.Fault)] = s.Skipped
	}
	if !c.clientFaults.Begun {
		for _, f := range c.clientFaults.List {
			c.seen.Unfired[testrun.FaultKey(f)] = "no service had started"
		}
	}
}
