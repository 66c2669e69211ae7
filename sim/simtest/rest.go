package simtest

import (
	"time"

	"trial/sim/bubble"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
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
	c.book(testrun.ClaimOf(testrun.OfPromise, c.where()+": NoCrashLoop", len(c.hosted()) > 0, "the test runs no service; start one first"))
	c.rests(promise.NoCrashLoop)
}

func machinesOf(services []hosted) (machines []string) {
	for _, s := range services {
		machines = append(machines, s.Machines()...)
	}
	return machines
}

// NoEndlessRebalancing watches the services for three virtual minutes, and for as long as a member with uncommitted
// records may still be evicted. It fails the test if, after Calm, a group keeps evicting its members or rebalancing, or
// instances that share a transactional.id or group.instance.id keep fencing each other.
func (c *Cluster) NoEndlessRebalancing() {
	c.mindsLoops.Store(true)
	c.rests(promise.NoEndlessRebalancing)
	c.awaitLoops()
}

// rests waits until a promise of rest is broken, or until the services have been watched for long enough.
func (c *Cluster) rests(kind promise.Kind) {
	where := c.where()
	c.call("%s", kind)
	isBroken := func() bool {
		defer c.own()()
		f := c.observe().Rest(kind, c.calmed)
		if f != nil {
			if c.saw.BlameKafka(f); f.Weakness != nil {
				c.broke(c.Now(), string(kind)+" "+where, string(kind), f)
			}
			c.violate(string(kind)+" "+where, where+": ", f, nil)
		}
		return f != nil
	}
	for end := c.calmed + promise.RestTime; !isBroken() && c.Now() < end; {
		c.judge(c.runFor(time.Second))
	}
}
