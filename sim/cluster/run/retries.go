package run

import (
	"slices"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

const (
	retriedRequests = 80
	retriesFor      = 20 * clock.Second // then only the current request is completed
)

// retryRequests starts the requester of the plan again in the idle cluster, where its retriable errors must end (V15).
// Other clients give up after their timeouts, so no other rule notices an API that never succeeds.
func (r *run) retryRequests() bool {
	i := slices.IndexFunc(r.Plan.Clients, func(c plan.Client) bool { return c.Role == workload.Requester })
	id := world.FirstClientID + engine.NodeID(i)
	if i < 0 || !r.checksWork() || !r.panel.Settled() || !r.unharmed() || r.Running(id) || r.watch.findBlocked().has(int32(id)) {
		return true
	}
	task, work := &workload.Retries{Left: retriedRequests}, r.panel.Background()
	r.Note("the cluster is idle: %s repeats each request until its retriable errors end", r.NodeName(id))
	r.panel.RestartDeadlines(r.Now())
	r.Workload.Retries = task
	r.World.Start(id)
	for end := r.Now().Add(retriesFor); task.Left > 0 && (r.Now() < end || task.Errors != ""); {
		if !r.until(r.Now().Add(observeEvery)) {
			return false
		}
		if work.OnRetries(r.Now(), task.Since, r.NodeName(id), task.Errors); work.Findings().Failed() {
			return false
		}
	}
	r.World.Stop(id)
	r.restarted = true
	r.panel.RestartDeadlines(r.Now())
	return r.observeUntilSettled(true)
}

// unharmed reports whether the faults have left nothing behind that may cause errors without end.
func (r *run) unharmed() bool {
	for k := range r.Plan.Brokers {
		if r.Limping[k] == r.Incarnation(engine.NodeID(k+1)) {
			return false
		}
	}
	return len(r.brokenPartitions()) == 0 && len(r.panel.Losses()) == 0 && !r.MetadataCorrupted && r.panel.QuorumDataLoss(r.Disks()) == nil
}
