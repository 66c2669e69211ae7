package blame

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
)

// hasError reports whether an event is an exception that has ended at a handler or has left the user's code.
func hasError(e *linux.CodeEvent) bool {
	return e.Error != nil && (e.Kind == linux.Uncaught || e.Kind == linux.Caught && e.Raised == nil)
}

// origin returns the frames in which an exception was raised.
func origin(e *linux.CodeEvent) []linux.CodeFrame {
	if len(e.Error.Frames) == 0 && e.Kind == linux.Uncaught {
		return e.Frames
	}
	return e.Error.Frames
}

// raisedBy returns the thread's latest call if that has raised an exception, or nil.
func (r *Run) raisedBy(e *linux.CodeEvent) *linux.CodeEvent {
	before, _ := r.around(e)
	call := last(before, func(c *linux.CodeEvent) bool {
		return c.Kind == linux.Called && c.Thread == e.Thread && !calls(c, closes)
	})
	if frames := origin(e); call == nil || len(frames) == 0 || !sameLine(call.Place, frames[0]) {
		return nil
	}
	return call
}

func sameError(a, b *linux.CodeEvent) bool {
	return a.Kind == b.Kind && a.Place == b.Place && a.Error != nil && b.Error != nil && a.Error.Type == b.Error.Type
}

// routine reports whether healthy work meets the same exception.
func (x *inquiry) routine(e *linux.CodeEvent) bool {
	for i := range x.Events {
		other := &x.Events[i]
		switch r := other.Record; {
		case !sameError(e, other):
		case x.CalmTo > 0 && x.CalmFrom <= other.At && other.At < x.CalmTo:
			return true
		case x.CalmTo == 0 && r != nil && x.Finished != nil && x.Finished(r.Topic, int(r.Partition), r.Offset):
			return true
		}
	}
	return false
}

// concerns reports whether an exception is known to have hit the work on the record. That of a commit has not.
func (x *inquiry) concerns(e *linux.CodeEvent) bool {
	own := evidenceOf(e, x.Record, x.ID)
	if !hasError(e) || own == another {
		return false
	}
	call := x.raisedBy(e)
	if call != nil && (callsKafka(call, commits) || callsKafka(call, marks)) {
		return false
	} else if call != nil && own == none {
		own = evidenceOf(call, x.Record, x.ID)
	}
	switch own {
	case among: // the exception must have hit the whole batch
		r := e.Record
		if r == nil || r.Topic != x.Record.Topic {
			r = call.Record
		}
		return x.Lost && !x.Finished(r.Topic, int(r.Partition), r.Offset) && !x.routine(e)
	case none:
		return x.aloneAt(e) && !x.routine(e)
	}
	return own >= named && !x.routine(e)
}

// aloneAt reports whether the record was the only one in work on the thread of an event.
func (x *inquiry) aloneAt(e *linux.CodeEvent) bool {
	if x.Release == nil || !x.Release.Alone || e.At > x.Release.At { // the next record may be in work after the release
		return false
	}
	commit, _, _ := x.releaseCall()
	return commit != nil && commit.Thread == e.Thread && (len(commit.Frames) == 0 || continues(e, commit))
}

// continues reports whether an event is in a function that has also led to an earlier one, but at another line. Tasks that share a
// thread have only the line in common that runs their loop.
func continues(earlier, e *linux.CodeEvent) bool {
	return slices.ContainsFunc(earlier.Frames, func(a linux.CodeFrame) bool {
		return slices.ContainsFunc(e.Frames, func(b linux.CodeFrame) bool {
			return a.Path == b.Path && a.Function == b.Function && a.Line != b.Line
		})
	})
}

// exception returns the last one that the record has met between two times, or nil. One with the record itself has priority.
func (x *inquiry) exception(machine string, from, to time.Duration) *linux.CodeEvent {
	all := xslices.Filter(x.between(machine, from, to), hasError)
	surest, _ := best(all, x.Record, x.ID)
	return cmp.Or(last(latest(surest), x.concerns), last(latest(all), x.concerns))
}

// latest limits the exceptions that are examined, because each one costs a search of all events.
func latest(events []*linux.CodeEvent) []*linux.CodeEvent {
	const most = 50
	return events[max(len(events)-most, 0):]
}

// longestBackOff is the longest wait before a retry that is expected.
const longestBackOff = time.Minute

// ranOn reports whether the machine has had the time for a retry after an error.
func (x *inquiry) ranOn(at time.Duration) bool { return x.Ended == 0 || x.Ended > at+longestBackOff }

// gaveUp reports whether the machine has gone on to the release after an exception, and has never tried the record again.
func (x *inquiry) gaveUp(e *linux.CodeEvent) bool {
	_, after := x.around(e)
	failed := x.raisedBy(e)
	again := func(c *linux.CodeEvent) bool {
		return failed != nil && c.Kind == linux.Called && c.Place == failed.Place && evidenceOf(c, x.Record, x.ID) >= named
	}
	if x.Tried > e.At || slices.ContainsFunc(after, again) {
		return false
	} else if x.ranOn(e.At) {
		return true
	}
	release, _, _ := x.releaseCall() // the machine may have ended while it waited for a retry
	return release != nil && slices.Contains(after, release) && release.Thread == e.Thread && (len(release.Frames) == 0 || continues(e, release))
}

// hasSeveralRequests reports whether the thread made requests for the record from several places before an exception. The exception
// may then belong to another request than the failed attempt.
func (x *inquiry) hasSeveralRequests(e *linux.CodeEvent) bool {
	if len(x.Acts) == 0 {
		return false
	}
	before, _ := x.around(e)
	requests := xslices.Filter(onThreadOf(e, before), func(c *linux.CodeEvent) bool {
		return c.At >= x.From && calls(c, methods[x.Acts[len(x.Acts)-1].Via]) && evidenceOf(c, x.Record, x.ID) != another
	})
	return slices.ContainsFunc(requests, func(c *linux.CodeEvent) bool { return !slices.Equal(c.Frames, requests[0].Frames) })
}

// isSurvivable reports whether another record was finished although it met the same exception, and none was attempted for this one.
// The handler may then be harmless.
func (x *inquiry) isSurvivable(e *linux.CodeEvent) bool {
	return len(x.Acts) == 0 && x.Finished != nil && slices.ContainsFunc(x.Events, func(other linux.CodeEvent) bool {
		r := other.Record
		return sameError(e, &other) && r != nil && x.Finished(r.Topic, int(r.Partition), r.Offset)
	})
}

// released explains a lost record that does not come again.
func (x *inquiry) released() []Finding {
	e := x.exception(x.Machine, x.From, x.Release.At)
	if e == nil || e.At < x.Tried { // a library may commit in the middle of the work
		e = x.exception(x.Machine, x.From, max(x.Release.At, x.Tried)+longestBackOff)
	}
	switch {
	case e == nil || x.Release.Early:
	case e.Kind == linux.Caught && x.gaveUp(e):
		f := x.caught(e, "swallowed-exception", "caught %s and did not retry the record")
		f.Dropped, f.Weak = true, x.hasSeveralRequests(e) || x.isSurvivable(e)
		return []Finding{f}
	case e.Kind == linux.Uncaught && e.Ends == "call" && x.gaveUp(e):
		f := x.uncaught(e)
		f.Behaviour, f.Proven, f.Dropped = x.behaviour(e.Machine, identity.SkipAfterError, e.Library), true, true
		return []Finding{f}
	}
	var all []Finding
	if e := x.exception(x.Machine, x.From, x.Release.At+promptly); e != nil && e.Kind == linux.Uncaught && !x.Release.Early && x.Tried <= e.At {
		all = append(all, x.uncaught(x.outermost(e)))
		all[0].Failed = x.From+promptly < x.Release.At && x.Tried == 0 // a commit at the delivery has preceded the error
	}
	if !x.Release.Early && slices.ContainsFunc(x.Acts, func(a identity.Act) bool { return x.callOf(a) != nil }) { // the release has followed a request that failed
		return all
	}
	return append(all, x.release()...)
}

// kept explains a record that a machine has never finished.
func (x *inquiry) kept() []Finding {
	if dead := x.deadThread(x.Machine); dead != nil {
		return dead
	} else if crash := x.crash(x.Machine, x.From); crash != nil {
		return crash
	} else if stuck := x.retriesForever(); stuck != nil {
		return stuck
	} else if !x.Lost {
		return nil
	}
	switch e := x.exception(x.Machine, x.From, x.To); {
	case e == nil || x.Tried > e.At+longestBackOff:
		return x.swallowed()
	case e.Kind == linux.Caught:
		f := x.caught(e, "last-exception", "caught %s, the last exception for this record")
		f.Failed = x.Tried <= e.At && e.At+longestBackOff < x.Now
		return []Finding{f}
	default:
		return []Finding{x.uncaught(x.outermost(e))}
	}
}

// swallowed finds the last exception that passed through the user's callback into a library before the work stopped. It may have hit an
// earlier record, even after that one's output, and so have skipped the step that lets the next one come.
func (x *inquiry) swallowed() []Finding {
	events := x.between(x.Machine, x.Machines[x.Machine].Started, forever)
	commit := last(events, func(e *linux.CodeEvent) bool { return callsKafka(e, commits) || callsKafka(e, marks) })
	escaped := latest(xslices.Filter(events, func(e *linux.CodeEvent) bool {
		return hasError(e) && e.Kind == linux.Uncaught && e.Ends != "process" && x.Tried <= e.At
	}))
	isUnusual := func(e *linux.CodeEvent) bool { return x.CalmTo == 0 || !x.routine(e) }
	e := cmp.Or(last(escaped, func(e *linux.CodeEvent) bool {
		r := e.Record
		return r != nil && r.Topic == x.Record.Topic && int(r.Partition) == x.Record.Partition && r.Offset == x.Record.Offset-1 && isUnusual(e)
	}), last(escaped, func(e *linux.CodeEvent) bool { return (commit == nil || commit.At <= e.At) && isUnusual(e) }))
	if e == nil {
		return nil
	}
	f := x.uncaught(e)
	f.OnlyShown = true
	return []Finding{f}
}

// retriesForever finds a handler that still catches the same exception for the same record, while the machine does nothing else.
// That record may be an earlier one than the lost one.
func (x *inquiry) retriesForever() []Finding {
	const fewest = 5
	events := x.between(x.Machine, max(x.From, x.Machines[x.Machine].Started), forever)
	e := last(events, hasError)
	if e == nil || e.Kind != linux.Caught || e.Record == nil || e.At+longestBackOff < x.Now || x.routine(e) {
		return nil
	}
	times := 0
	for _, other := range slices.Backward(onThreadOf(e, events)) {
		if other.Record != nil && *other.Record != *e.Record {
			break
		} else if sameError(e, other) {
			times++
		}
	}
	if times < fewest {
		return nil
	}
	place := strings.ReplaceAll(fmt.Sprintf("%s-%d@%d", e.Record.Topic, e.Record.Partition, e.Record.Offset), "%", "%%")
	return []Finding{x.caught(e, endlessRetry, fmt.Sprintf("was still retrying %s: it caught %%s %d times", place, times))}
}

// met tells where a repeated, late or wrong record has met an exception. Its handler may be right to try again.
func (x *inquiry) met() []Finding {
	if x.Lost || x.Record.Topic == "" {
		return nil
	}
	e := x.exception(x.Machine, x.From, x.To)
	if e == nil || len(origin(e)) == 0 {
		return nil
	}
	return []Finding{{Machine: e.Machine, Code: "exception", Text: fmt.Sprintf("%s got %s while processing the record%s", who(e), e.Error.Type, x.message(e)), Places: places(Exception, origin(e))}}
}

// Stopped returns why a machine crashes again and again, or runs without its consumer.
func (r *Run) Stopped(machine string) []Finding {
	x := &inquiry{Run: r}
	if dead := x.deadThread(machine); dead != nil {
		return dead
	} else if m := r.Machines[machine]; m.HasThread != nil && m.Started+longestShutdown < r.Now { // it has recovered from its crashes
		return r.lastDetour(machine)
	}
	return x.crash(machine, 0)
}

// deadThread finds the exception after which a running machine has stopped its work.
func (x *inquiry) deadThread(machine string) []Finding {
	m := x.Machines[machine]
	if m.HasThread == nil {
		return nil
	}
	works := func(e *linux.CodeEvent) bool { return e.Kind == linux.Called && !calls(e, closes) }
	consumes := func(e *linux.CodeEvent) bool { return callsKafka(e, commits) || callsKafka(e, marks) }
	events := x.between(machine, m.Started, forever)
	e := last(latest(xslices.Filter(events, hasError)), func(e *linux.CodeEvent) bool {
		if e.Ends == "process" || e.Kind == linux.Caught && m.HasThread(e.Thread) {
			return false
		}
		i := slices.Index(events, e)
		before, after := onThreadOf(e, events[:i]), events[i+1:]
		wasConsumer := e.Ends == "thread" && slices.ContainsFunc(before, consumes) && !slices.ContainsFunc(onThreadOf(e, after), works)
		wasLast := (e.Record != nil || e.Ends != "call" && slices.ContainsFunc(before, works)) && !slices.ContainsFunc(after, works)
		return (wasConsumer || wasLast) && !x.routine(e)
	})
	if e == nil {
		return nil
	} else if e.Kind == linux.Caught {
		return []Finding{x.caught(e, "thread-exit", "caught %s, and then the thread exited")}
	}
	return []Finding{x.uncaught(e)}
}

// longestShutdown is the time in which a program ends after its fatal exception.
const longestShutdown = 30 * time.Second

// crash finds the exception that has ended the last process of a machine since a time. Unless the runtime has reported it as fatal,
// it must have come before the previous crash, too.
func (x *inquiry) crash(machine string, since time.Duration) []Finding {
	var causes []*linux.CodeEvent
	var previous time.Duration
	for _, c := range xslices.Filter(x.Crashes, func(c promise.Crash) bool { return c.Machine == machine }) {
		events := x.between(machine, max(previous+1, c.At-longestShutdown), c.At)
		uncaught := last(events, func(e *linux.CodeEvent) bool { return hasError(e) && e.Kind == linux.Uncaught })
		caught := last(events, func(e *linux.CodeEvent) bool {
			return e.Error != nil && e.Kind == linux.Caught && e.At >= c.At-promptly
		})
		causes, previous = append(causes, cmp.Or(uncaught, caught)), c.At
	}
	n := len(causes)
	if n == 0 || previous < since || causes[n-1] == nil {
		return nil
	}
	e := causes[n-1]
	switch repeats := n > 1 && causes[n-2] != nil && sameError(e, causes[n-2]); {
	case e.Ends == "process":
		return []Finding{x.uncaught(e)}
	case !repeats || x.routine(e) || len(origin(e)) == 0:
		return nil
	}
	text := fmt.Sprintf("%s got %s and exited, as in its previous crash%s", who(e), e.Error.Type, x.message(e))
	return []Finding{{Machine: machine, Code: "crash-loop", Text: text, Places: places(Exception, origin(e))}}
}

// outermost returns the event in which an uncaught exception has ended its process, if there is one.
func (x *inquiry) outermost(e *linux.CodeEvent) *linux.CodeEvent {
	fatal := last(x.between(e.Machine, e.At, e.At+promptly), func(y *linux.CodeEvent) bool {
		return y.Ends == "process" && y.Error != nil && y.Error.Type == e.Error.Type && y.Error.Message == e.Error.Message
	})
	return cmp.Or(fatal, e)
}

// caught returns a finding with a handler and the origin of its exception. format gets the type of the exception.
func (x *inquiry) caught(e *linux.CodeEvent, code, format string) Finding {
	raised := xslices.Filter(places(Exception, origin(e)), func(p Place) bool { return !sameLine(p.CodeFrame, e.Place) })
	return Finding{Machine: e.Machine, Code: code, Text: who(e) + " " + fmt.Sprintf(format, e.Error.Type) + x.message(e), Places: append([]Place{{e.Place, Handler}}, raised...),
		Guarded: guardedLine(e)}
}

// guardedLine returns the line in the function of a handler through which its exception has passed, or 0.
func guardedLine(e *linux.CodeEvent) int {
	for _, f := range origin(e) {
		isOwn := f.Function == e.Place.Function || len(e.Frames) > 0 && f.Function == e.Frames[0].Function
		if isOwn && f.Path == e.Place.Path {
			return f.Line
		}
	}
	return 0
}

// endings say what an uncaught exception has done.
var endings = map[string]string{"process": "crashed %s", "thread": "killed a thread in %s", "task": "killed a task in %s", "call": "propagated from your code in %s"}

func (x *inquiry) uncaught(e *linux.CodeEvent) Finding {
	did := fmt.Sprintf(cmp.Or(endings[e.Ends], endings["call"]), e.Machine)
	return Finding{Machine: e.Machine, Code: uncaughtException,
		Text: fmt.Sprintf("at %s an uncaught %s %s%s", promise.When(e.At), e.Error.Type, did, x.message(e)), Places: places(Exception, origin(e))}
}

// message returns that of an exception in one line, as the end of a sentence.
func (r *Run) message(e *linux.CodeEvent) string {
	const longest = 200
	text := strings.Join(strings.Fields(r.Hide(e.Error.Message)), " ")
	if len(text) > longest {
		text = strings.ToValidUTF8(text[:longest], "") + "..."
	}
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}
