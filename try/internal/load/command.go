package load

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/checker"
	"trial/try/internal/exchange"
	"trial/try/internal/world"
)

// A load with a command runs the user's own program again and again. Each execution is a unit. It has a machine to itself, so
// its files, its output and its traffic are its own.

const (
	defaultConcurrency = 6
	commandMachine     = "load-command"
	// firstTimeout limits an execution as long as its usual time is not known.
	firstTimeout = 5 * time.Minute
)

// defaultAcked matches a line with which a command reports an acknowledgement: an id, and perhaps a value.
var defaultAcked = regexp.MustCompile(`^acked:? +(\S+) *(.*)$`)

// commander runs the executions of one load.
type commander struct {
	*spec.Load
	load    int // its index
	habit   Habit
	acked   *regexp.Regexp
	free    []linux.Client
	running []*execution
	queue   []*Unit       // of another run, which wait for a machine
	next    time.Duration // no execution begins earlier
	ended   []*execution
	targets []string // of the faults that the next execution must meet
}

// execution is one run of a command.
type execution struct {
	*Unit
	on      linux.Client
	begun   time.Duration
	batches int // of the tap, before it
	conns   []*exchange.Conn
	tally   exchange.Tally
	writes  []time.Duration
	ending  string // its exit status in words
	expired bool
	round   int // in which it has ended

	// These tell whether it has lacked a program.
	lookups    supervisor.Lookups
	status     supervisor.Status
	hasDialled bool
	output     []string // its last lines
}

// AddCommanders adds the machines of all commands. habits has those that Study has found.
func (t *Traffic) AddCommanders(habits map[int]Habit) error {
	machines := 0
	for k, l := range t.w.Spec.Loads {
		if !l.IsCommand() {
			continue
		}
		c := &commander{Load: l, load: k, habit: habits[k], acked: defaultAcked}
		if lack := c.habit.Lack; lack.Fatal {
			return t.w.Spec.LackError(l, lack.Programs, lack.output)
		}
		if l.Acked != "" {
			c.acked = regexp.MustCompile(l.Acked) // the reader of the file has checked it
		}
		for range c.concurrency() {
			machines++
			client, err := t.w.Programs.AddClient(fmt.Sprint(commandMachine, "-", machines), l.Dir, l.Root())
			if err != nil {
				return err
			}
			c.free = append(c.free, client)
		}
		t.commanders = append(t.commanders, c)
	}
	return nil
}

// commander returns that of the k-th load, or nil.
func (t *Traffic) commander(k int) *commander {
	for _, c := range t.commanders {
		if c.load == k {
			return c
		}
	}
	return nil
}

// isDue reports whether the command may begin at the rate of its load.
func (c *commander) isDue(now time.Duration) bool {
	return !c.habit.Single && len(c.free) > 0 && now+world.Tick >= c.next
}

func (t *Traffic) sendCommand(c *commander, u *Unit) {
	t.requests++
	c.queue = append(c.queue, u)
	t.startQueued(c)
}

func (t *Traffic) startQueued(c *commander) {
	if len(c.queue) == 0 || len(c.free) == 0 {
		return
	}
	x := &execution{Unit: c.queue[0], on: c.free[0], begun: t.w.Now(), batches: len(t.w.Witness.Tap.SentBatches())}
	c.queue, c.free, c.running, c.next = c.queue[1:], c.free[1:], append(c.running, x), t.w.Now()+c.Gap()
	values := c.Values(x.index, x.Number, t.timeOf(x.Unit))
	filled := func(texts []string) []string {
		return xslices.Map(texts, func(text string) string { return spec.Fill(text, values) })
	}
	own := append([]string{"TRIAL_ID={{id}}", "TRIAL_N={{n}}", "TRIAL_UUID={{uuid}}"}, c.Env...)
	env := slices.Concat(c.ImageVariables(), filled(own))
	x.on.Start(linux.Task{
		Args: t.w.Spec.Expand(x.on.Machine, filled(c.Command)), Env: t.w.Environment(&spec.Service{Env: env}, x.on.Machine), Number: x.Number,
		Prefers: c.targets, Lookups: &x.lookups,
		OnSocket: func(supervisor.Socket) { x.hasDialled = true },
		Watch: func() linux.Watcher {
			conn := &exchange.Conn{}
			x.conns = append(x.conns, conn)
			return conn
		},
		Exited: func(status supervisor.Status) {
			x.status = status
			t.endExecution(c, x, !status.OK(), fmt.Sprint("ended with ", status))
		},
	})
	c.targets = nil
	t.w.At(t.w.Now()+c.timeout(), func() {
		x.expired = x.Result == UnitPending
		t.endExecution(c, x, true, fmt.Sprint("did not exit within ", c.timeout()))
	})
}

// Printed takes the acknowledgements from a line. It returns false if the machine runs no command of a load.
func (t *Traffic) Printed(m *linux.Machine, l linux.Line) bool {
	for _, c := range t.commanders {
		for _, x := range c.running {
			if x.on.Machine == m {
				x.output = append(x.output[max(len(x.output)-quotedLines+1, 0):], l.Text)
				t.notePrinted(x, c.acked.FindStringSubmatch(l.Text))
				return true
			}
		}
	}
	return false
}

func (t *Traffic) notePrinted(x *execution, match []string) {
	if match == nil {
		return
	}
	q := promise.Request{Number: len(t.Tried[spec.Requests]) + 1, From: x.on.Name(), Key: match[1], Body: cmp.Or(match[len(match)-1], match[1]), Sent: x.begun, Answered: t.w.Now()}
	q.Ordering = promise.Ordering{OrderKey: q.Key, Began: x.begun} // as in "acked KEY VALUE"
	if l := t.w.Spec.Loads[x.load]; t.hasKey[x.load] {
		q.OrderKey = l.Record(x.index, x.Number, t.timeOf(x.Unit)).Key.Text
	}
	x.tally.Printed++
	t.Tried[spec.Requests] = append(t.Tried[spec.Requests], q.Record())
	t.acknowledge(x.Unit, spec.Requests, q.Record())
}

func (t *Traffic) endExecution(c *commander, x *execution, failed bool, ending string) {
	if x.Result != UnitPending {
		return
	}
	x.on.Clear()
	x.tally.Failed, x.ending, x.round = failed, ending, t.w.Round()
	t.countRequests(x)
	t.countBatches(x)
	slices.Sort(x.writes)
	t.requests--
	t.endUnit(x.Unit, c.habit.resultOf(x, t.w.RealTime), x.describe())
	t.w.NoteResult(world.Route{Request: fmt.Sprint("load command ", slices.Index(t.commanders, c)+1)}, x.begun, x.asRequest(), x.describe())
	c.running = slices.DeleteFunc(c.running, func(o *execution) bool { return o == x })
	c.free, c.ended = append(c.free, x.on), append(c.ended, x)
	t.startQueued(c)
}

// asRequest returns the result of an execution that has ended. An exit status alone doesn't show that a service has failed.
func (x *execution) asRequest() world.Result {
	switch t := x.tally; {
	case x.Result == UnitAcked, t.Worked() && !t.Failed && t.Writes.Doubtful == 0:
		return world.Succeeded
	case x.expired, t.Writes.Doubtful+t.Reads.Doubtful+t.Broken > 0:
		return world.Failed
	}
	return world.Rejected
}

func (t *Traffic) countRequests(x *execution) {
	for _, conn := range x.conns {
		requests, writes := x.tally.Add(conn)
		x.writes = append(x.writes, writes...)
		for _, q := range requests {
			if q.Accepted() && !q.Reads() && x.tally.Printed == 0 {
				x.Records = append(x.Records, promise.Request{Number: x.Number, From: x.on.Name(), Key: q.Method + " " + q.Target, Body: q.Body,
					Sent: q.At, Answered: q.Answered, Status: q.Status}.Record())
			}
		}
	}
	x.conns = nil
}

// countBatches counts the records that a command has sent to brokers itself.
func (t *Traffic) countBatches(x *execution) {
	retried := false
	for _, b := range t.w.Witness.Tap.SentBatches()[x.batches:] {
		if b.Machine != x.on.Name() {
			continue
		}
		x.writes = append(x.writes, b.Sent)
		switch {
		case b.Acked > 0:
			records := xslices.Map(ledger.OfBatch(b), t.w.Decoded)
			x.Records = append(x.Records, records...)
			x.tally.Writes.Accepted += len(records)
			retried = false
		case b.Refused():
		case b.Producer() < 0:
			x.tally.Writes.Doubtful++
		default: // an idempotent producer may still get its acknowledgement
			retried = true
		}
	}
	if retried {
		x.tally.Writes.Doubtful++
	}
}

func (x *execution) describe() string {
	t := x.tally
	writes := t.Writes.Accepted + t.Writes.Rejected + t.Writes.Doubtful
	if writes == 0 {
		return "the load command " + x.ending
	}
	return fmt.Sprintf("the load command %s, with %d of %s accepted", x.ending, t.Writes.Accepted, phrase.Count(writes, "write"))
}

// Commands returns what each load command has done so far.
func (t *Traffic) Commands() []checker.Command {
	return xslices.Map(t.commanders, func(c *commander) checker.Command {
		return checker.Command{Number: slices.Index(t.commanders, c) + 1, Executions: xslices.Map(c.ended, (*execution).observed),
			Acked: c.acked, HasIDs: len(t.Acked[spec.Requests]) > 0, FailedAlone: c.habit.first.Failed}
	})
}

func (x *execution) observed() checker.Execution {
	return checker.Execution{Machine: x.on.Name(), Ending: x.describe(), Round: x.round, Worked: x.Result == UnitAcked, Failed: x.tally.Failed, Expired: x.expired,
		Silent: x.tally == exchange.Tally{Failed: x.tally.Failed, Broken: x.tally.Broken}}
}
