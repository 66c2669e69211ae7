package simtest

import (
	"cmp"
	"errors"
	"time"

	"trial/internal/service/promise"
	"trial/sim/bubble"
)

// hosted is a service of Run or of Live, or a Program.
type hosted interface {
	Name() string
	Machines() []string
	Exits() []bubble.Exit
}

// NoCrashLoop watches the services for three virtual minutes, and fails the test if an instance keeps crashing after
// Calm.
func (c *Cluster) NoCrashLoop() {
	c.book(claimOf(ofPromise, c.where()+": NoCrashLoop", len(c.hosted()) > 0, "the test runs no service; start one first"))
	c.rests(promise.NoCrashLoop, func(services []hosted) *promise.Failure {
		return promise.CrashLoop(string(promise.NoCrashLoop), crashesOf(services), c.calmed)
	})
}

// crashesOf returns the failures of services that no fault has caused. The caller must not own the simulation.
func crashesOf(services []hosted) (crashes []promise.Crash) {
	for _, s := range services {
		for _, e := range s.Exits() {
			if e.Err != nil {
				crashes = append(crashes, promise.Crash{At: e.At, Machine: e.Machine, Why: e.Err.Error()})
			}
		}
	}
	return crashes
}

// exitsOf is crashesOf with the clean exits.
func exitsOf(services []hosted) (exits []promise.Crash) {
	for _, s := range services {
		for _, e := range s.Exits() {
			exits = append(exits, promise.Crash{At: e.At, Machine: e.Machine, Why: withCause(cmp.Or(e.Err, errReturned))})
		}
	}
	return exits
}

var errReturned = errors.New("its function returned")

func machinesOf(services []hosted) (machines []string) {
	for _, s := range services {
		machines = append(machines, s.Machines()...)
	}
	return machines
}

func goName(k promise.Kind) string { return string(k) }

// NoEndlessRebalancing watches the services for three virtual minutes, and for as long as a member with uncommitted
// records may still be evicted. It fails the test if, after Calm, a group keeps evicting its members or rebalancing, or
// instances that share a transactional.id or group.instance.id keep fencing each other.
func (c *Cluster) NoEndlessRebalancing() {
	c.mindsLoops.Store(true)
	c.rests(promise.NoEndlessRebalancing, func(services []hosted) *promise.Failure {
		crashes := crashesOf(services)
		defer c.own()()
		return c.saw.EndlessRebalancing(string(promise.NoEndlessRebalancing), c.calmed, len(machinesOf(services)), crashes)
	})
	c.awaitLoops(true)
}

// rests waits until a promise of rest is broken, or until the services have been watched for long enough.
func (c *Cluster) rests(kind promise.Kind, broken func([]hosted) *promise.Failure) {
	where := c.where()
	c.script.call(c, "%s", kind)
	for end := max(c.calmed+promise.RestTime, c.Now()); ; c.judge(c.runFor(time.Second)) {
		if f := broken(c.hosted()); f != nil {
			defer c.own()()
			if c.saw.BlameKafka(f); f.Weakness != nil {
				c.broke(string(kind)+" "+where, string(kind), f, nil)
			}
			c.violate(string(kind)+" "+where, where+": ", f, "")
			return
		} else if c.Now() >= end {
			return
		}
	}
}
