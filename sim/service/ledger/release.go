package ledger

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// Release is the step after which a record does not come again: a commit, an acknowledgement in a share group, or the response to a
// request. A missing effect does not show that it came too early, because the service may have dropped the record, or stored it.
type Release struct {
	Via     Medium
	Machine string
	// At is when it was sent, Effective when it took effect, and Confirmed when the machine learned that.
	At, Effective, Confirmed time.Duration
	// Early says that the work on the record went on after it. Others counts the other records that prove so. Among is
	// the number of records that were examined for that, or 0 if all were.
	Early         bool
	Others, Among int

	// Only of a commit:
	Commit  *ClientEvent
	Resumed *ClientEvent // the next fetch that began past the record, or nil
	Aborted *wiretap.Txn // the earlier transaction of the same process that had the output, or nil
	GaveUp  *Attempt     // the last call or statement, if it failed and the process had the time to try again
}

func commitRelease(e *ClientEvent) *Release {
	if e == nil {
		return nil
	}
	return &Release{Via: ByCommit, Machine: e.Machine, At: e.At, Effective: e.Effective(), Confirmed: e.Done, Commit: e}
}

func (x *Loss) traceCommit(commit *ClientEvent) {
	r, interrupted := commitRelease(commit), x.FirstEnd(commit.Machine, x.Got.At)
	if x.Release, r.Resumed = r, x.Next(commit.At+1, Beyond(x.Record, history.Positioned)); r.Resumed != nil {
		interrupted = min(interrupted, r.Resumed.At)
	}
	if slices.ContainsFunc(x.StatementsWith(x.ID), func(s *wiretap.Statement) bool { return s.Took() && s.Txn.Ended <= r.Effective }) {
		x.findStored()
		return
	}
	if outputs := x.Outputs(x.ID); len(outputs) > 0 && commit.Txn != nil && commit.At <= interrupted {
		if m := outputs[len(outputs)-1].sent; m.Txn.Uncommitted() && m.Txn != commit.Txn && m.Producer == commit.Machine && x.Got.At <= m.At && m.At <= commit.At {
			r.Aborted = m.Txn
			return
		}
	}
	if r.GaveUp = x.abandonedAttempt(interrupted); r.GaveUp == nil {
		commitOf := x.CommitsOf()
		x.findEarly(interrupted, func(other Record) *Release { return commitRelease(commitOf(other)) })
	}
}

// abandonedAttempt finds Release.GaveUp. The time of the commit is not the cause of such a loss.
func (x *Loss) abandonedAttempt(interrupted time.Duration) *Attempt {
	all, machine := x.AttemptsFor(x.Record, x.ID), x.Release.Machine
	if len(all) == 0 || all.DoneBy(Forever) || len(x.UnreadStores(machine, x.Input)) > 0 {
		return nil
	}
	last := all.Last()
	failed := last.Failed && last.Via != BySend || last.IsUndone()
	hadTime := interrupted > last.To+Lingering && (last.IsUndone() || x.Now > last.To+Recently)
	if !failed || !hadTime || last.Machine != machine || last.From < x.Got.At {
		return nil
	}
	return &last
}

func (x *Loss) traceAcknowledgement(last ShareDelivery) {
	releaseOf := func(d ShareDelivery) *Release {
		return &Release{Via: ByAcknowledgement, Machine: d.Machine, At: d.Acknowledged(), Effective: d.Acknowledged(), Confirmed: d.Ended}
	}
	if x.Release = releaseOf(last); last.End.Cause != view.ShareAccepted {
		return
	}
	life := x.ShareLife()
	x.findEarly(x.FirstEnd(last.Machine, last.At), func(r Record) *Release {
		if d := xslices.Find(life.Deliveries(x.Group, r), func(d *ShareDelivery) bool { return d.End.Cause == view.ShareAccepted }); d != nil {
			return releaseOf(*d)
		}
		return nil
	})
}

func (x *Loss) traceRequest() {
	r, m := x.Record, x.Record.sent
	if !IsSQL(r) {
		x.Work = Work{m.Broker, m.At, m.Answered + time.Second}
	}
	if x.traceOutput() {
		return
	}
	response := func(q Record) *Release {
		return &Release{Via: ByResponse, Machine: q.sent.Broker, At: q.sent.Answered, Effective: q.sent.Answered, Confirmed: q.sent.Answered}
	}
	if x.Release = response(r); IsSQL(r) || x.AttemptsFor(r, x.ID).DoneBy(m.Answered) {
		x.findStored()
	} else {
		x.findEarly(x.FirstEnd(m.Broker, m.At), response)
	}
}

// findEarly sets Release.Early if the machine went on with the record after its release. It also does if the machine did so with other
// records, and was interrupted within the time that these needed. releaseOf returns the release of another record, or nil.
func (x *Loss) findEarly(interrupted time.Duration, releaseOf func(Record) *Release) {
	own, attempts := x.Release, x.AttemptsFor(x.Record, x.ID)
	if own.Machine == "" || attempts.DoneBy(own.Effective) || len(x.UnreadStores(own.Machine, x.Input)) > 0 {
		return
	}
	reread := x.Next(own.Effective+1, func(e *ClientEvent) bool { return e.Machine == own.Machine && !e.Shared && Delivers(x.Record)(e) })
	if own.Early = own.lag(attempts) > 0 || reread != nil || x.Rerun == RerunProcessed; own.Early || interrupted == Forever {
		return
	}
	var longest time.Duration
	neighbours := x.neighbours(x.Record)
	if len(neighbours) == mostCompared {
		own.Among = mostCompared
	}
	for _, r := range neighbours {
		if id, _ := ForeignID(r, x.Input); id != "" {
			if lag := releaseOf(r).lag(x.AttemptsFor(r, id)); lag > 0 {
				own.Others, longest = own.Others+1, max(longest, min(lag, Recently))
			}
		}
	}
	own.Early = own.Others > 0 && interrupted <= max(own.Effective, own.Confirmed)+2*longest || len(attempts) == 0 && x.isAimedAt(own)
}

// lag returns how long the machine still worked on a record after its release, which may be nil. It is 0 if the record was safe by then.
func (r *Release) lag(attempts Attempts) (longest time.Duration) {
	if r == nil || attempts.DoneBy(r.Effective) {
		return 0
	}
	for _, a := range attempts {
		if a.Machine == r.Machine || a.Machine == "" {
			longest = max(longest, a.To-r.Effective)
		}
	}
	return longest
}

// isAimedAt reports whether the same run without its sudden kill worked on records after a release, and had stored none of them.
func (h *History) isAimedAt(r *Release) bool {
	a := h.Aim
	return a != nil && !a.Repeats && !a.Guarded && a.Machine() == r.Machine && (r.Effective == time.Duration(a.Released) || r.Confirmed == time.Duration(a.At))
}

// Interruption returns the fault that ended the process which released the record, unless it had the time to finish that record. It
// had none during a shutdown, or while another fault held it up.
func (x *Loss) Interruption() *Fault {
	holder, worked := x.Holder(), x.Release.At
	if attempts := x.AttemptsFor(x.Record, x.ID); len(attempts) > 0 {
		worked = max(worked, attempts.Last().From)
	}
	ended, free := x.ProcessEnd(holder.Machine, holder.From), worked
	for _, s := range x.Spans {
		if s.From < min(worked+Recently, ended) {
			free = max(free, s.To)
		}
	}
	if ended > free+Lingering || !x.IsSameProcess(holder.Machine, holder.From, x.Release.At) {
		return nil
	}
	return xslices.Find(x.Faults, func(f *Fault) bool { return f.Time() == ended && f.Ends(holder.Machine) })
}
