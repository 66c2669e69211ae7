package bubble

import (
	"fmt"
	"strings"
	"time"

	"trial/sim/internal/process"
	"trial/sim/linux/clientlink"
)

// endServices ends all services at the end of the run. A clean end happens after all faults have ended, and
// gives the processes the time that a clean stop gives them. Otherwise they are killed, if that is possible.
func (c *Cluster) endServices(clean bool) {
	c.do(func() {
		for _, s := range c.d.services {
			s.over = true
		}
		if clean && len(c.d.services) > 0 && c.d.broken == nil {
			_ = c.d.live.Calm()
		}
		c.d.eachProcess(func(r *replica) {
			if process.CanKill && !clean {
				r.killed()
				return
			}
			r.askToEnd()
		})
	})
	for since := time.Now(); ; time.Sleep(stopPoll) {
		var left []string
		c.do(func() { left = c.d.runningServices() })
		if len(left) == 0 {
			return
		}
		if time.Since(since) < clientlink.StopGrace {
			continue
		}
		if !process.CanKill {
			process.Halt{Kind: process.Waits, Text: fmt.Sprintf("%v after the end of their contexts, these functions of services have not returned: %s. With simrun test, their processes are killed", clientlink.StopGrace, strings.Join(left, ", "))}.Panic()
		}
		c.do(func() { c.d.eachProcess((*replica).killed) })
	}
}

// stopPoll is how often endServices looks for services that still run.
const stopPoll = 5 * time.Millisecond

func (d *driver) eachProcess(f func(r *replica)) {
	for _, s := range d.services {
		for _, r := range s.replicas {
			if r.proc != nil {
				f(r)
			}
		}
	}
}

// runningServices returns the machines of all service functions that have not returned.
func (d *driver) runningServices() (names []string) {
	for _, s := range d.services {
		for _, r := range s.replicas {
			if r.proc != nil {
				names = append(names, r.n.name)
			}
			for _, p := range r.old {
				if !p.returned {
					names = append(names, r.n.name+" (killed before)")
				}
			}
		}
	}
	return names
}
