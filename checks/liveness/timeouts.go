package liveness

import (
	"trial/checks"
	"trial/clock"
)

// The deadlines of the other rules are sums of timeouts, so they pass a stall that one of these timeouts ends. V18 asks why it expired.

// WaitKind says what a client waits for. Its value is the code of a violation.
type WaitKind string

// The kinds of waits, each with the config that limits it.
const (
	Delivery    WaitKind = "delivery"    // delivery.timeout.ms
	Transaction WaitKind = "transaction" // transaction.timeout.ms
	Rebalance   WaitKind = "rebalance"   // max.poll.interval.ms
	// Membership ends when a member loses its partitions. It can't see whether the session or the rebalance timeout expired.
	Membership WaitKind = "membership"
)

// Wait is a time in which a running, well-behaved client depended on the cluster.
type Wait struct {
	Kind    WaitKind
	Client  int32
	From    clock.Instant
	To      clock.Instant // 0 while it lasts
	Timeout clock.Duration
	// Unanswered is since when a transaction's requests have been without success, or clock.Never while it has none in flight.
	// An application may keep a transaction open for as long as it likes, so only this time counts. For a delivery, it is
	// the time of the last acknowledgement of an earlier record.
	Unanswered clock.Instant
	// Excused is the time after the last fault that still counts as faulty. For example, a killed member delays a rebalance until
	// its session expires.
	Excused clock.Duration
}

// faultFree returns how much of the wait came after the faults, up to its timeout.
func (c *Checker) faultFree(w *Wait) clock.Duration {
	end := w.From.Add(w.Timeout)
	return end.Sub(max(w.From, w.Unanswered, c.heal.Add(w.Excused)))
}

// lacksCause reports whether no fault can explain it if the wait times out. Most of it must be free of faults, and that part must be
// longer than the time which V5 allows for the recovery. So short timeouts, which latency alone can exceed, never count.
func (c *Checker) lacksCause(w *Wait) bool {
	free := c.faultFree(w)
	return free > w.Timeout/2 && free > c.due.V5.Sub(c.heal)
}

// timeouts checks V18. It reports whether a wait that began during the faults may still violate it.
func (c *Checker) timeouts(v *View) (pending bool) {
	c.v18.Evaluated++
	for i := range v.Waits {
		w := &v.Waits[i]
		if !c.lacksCause(w) {
			continue
		}
		due := w.From.Add(w.Timeout)
		switch {
		case w.To == 0 && v.At < due:
			pending = pending || w.From < c.heal
		case (w.To == 0 || w.To >= due) && c.v18.Failed == 0:
			c.v18.As(string(w.Kind)).Fail(-1, v.At, &checks.Subject{Client: w.Client}, "%v %s, although all faults had ended %v earlier",
				checks.Client(w.Client), w.outcome(), due.Sub(c.heal))
		}
	}
	return pending
}

func (w *Wait) outcome() *checks.Sentence {
	switch w.Kind {
	case Delivery:
		return checks.Say("gave up a record after its delivery timeout of %v", w.Timeout)
	case Transaction:
		return checks.Say("could not end a transaction within its timeout of %v", w.Timeout)
	case Rebalance:
		return checks.Say("waited in a rebalance for the whole rebalance timeout of %v", w.Timeout)
	}
	return checks.Say("kept running, but lost its partitions")
}
