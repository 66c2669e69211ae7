package run

import (
	"trial/checks"
	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/world"
)

// A described engine may show a record some time after it has acknowledged it, for example after a flush to its store. That is
// no loss. These times keep the final read from taking it for one.
const (
	usualFlush   = 2 * clock.Second
	slowestFlush = clock.Minute
)

// awaitFlush waits until the writers of a described engine have ended, and then for their last writes.
func (r *run) awaitFlush() bool {
	if !described(r.Plan.Engine) {
		return true
	}
	limit := r.Now().Add(slowestFlush)
	for i, c := range r.Plan.Clients {
		writes := c.Role == workload.Producer || c.Role == workload.Worker || c.Role == workload.Transactor
		for writes && r.Running(world.FirstClientID+engine.NodeID(i)) && r.Now() < limit {
			if !r.until(r.Now().Add(observeEvery)) {
				return false
			}
		}
	}
	return r.until(r.Now().Add(usualFlush))
}

// readAgain repeats the final read of a described engine later, if it has ended below a known record or at an open transaction.
// Only a read after the timeout of that transaction shows that it hangs (V6).
func (r *run) readAgain() bool {
	if !described(r.Plan.Engine) || r.Running(world.DumpID) {
		return true
	}
	short, open := endsEarly(r.History)
	if !short && !open {
		return true
	}
	at := r.Now().Add(slowestFlush)
	if open {
		d, _ := r.panel.Deadlines()
		t := r.Plan.CheckerConfig().Timeouts.WithDefaults()
		at = max(at, max(d.V3, r.Now()).Add(t.Transaction+t.Slack+observeEvery))
	}
	r.stopClients()
	return r.until(at) && r.finalRead()
}

// usualRead is enough for a final read that waits for nothing. At hanging transactions it takes minutes.
const usualRead = 5 * clock.Second

// stopClients stops the consumers before a long wait, in which their fetches would cost most of the CPU time.
func (r *run) stopClients() {
	for i := range r.Plan.Clients {
		r.World.Stop(world.FirstClientID + engine.NodeID(i))
	}
}

// endsEarly reports whether the final read of a partition has ended below a record that clients know or has passed the
// latest offset, and whether the one with read_committed has ended below the other.
func endsEarly(h *history.History) (short, open bool) {
	sends, known, read := map[int64]checks.Part{}, map[checks.Part]int64{}, map[checks.Part]int64{}
	for e := range h.All() {
		switch k := (checks.Part{Topic: e.Topic, Partition: e.Partition}); {
		case e.Kind == history.SendInvoked:
			sends[e.Op] = k
		case e.Kind == history.SendDone && e.Outcome == history.OK:
			known[sends[e.Op]] = max(known[sends[e.Op]], e.Offset+1)
		case e.Kind == history.Delivered:
			known[k] = max(known[k], e.Offset+1)
		case e.Kind == history.Dumped:
			read[k] = e.Offset + 1
		case e.Kind == history.DumpEnd && e.Why == "":
			short = short || e.Offset < known[k] || e.Offset-e.Query < read[k]
		case e.Kind == history.CommittedDumpEnd && e.Why == "":
			open = open || e.Offset < read[k]
		}
	}
	return short, open
}
