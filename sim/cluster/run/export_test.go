package run

import "trial/sim/cluster/plan"

// CountFenced runs a plan, and counts the requests that had to be refused.
func CountFenced(p plan.Plan, met map[string]int) {
	r := newRun(p, RunOptions{})
	r.execute()
	for c, n := range r.panel.Requests().Met() {
		age := "stale "
		if c.Future {
			age = "future "
		}
		met[c.API.Name()+" with a "+age+c.Value] += n
	}
}
