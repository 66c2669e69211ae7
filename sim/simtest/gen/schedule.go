package gen

import (
	"fmt"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"trial/client/workload"
	"trial/clock"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// Scope limits the targets and times of a generated schedule.
type Scope struct {
	Brokers, Clients []string
	Partitions       []string // as fault targets name them: "t-0"
	From, Until      clock.Duration
	Most             int // maximum number of faults
}

// ScopeOf returns the scope of a plan: all its nodes and partitions, within its fault
// phase.
func ScopeOf(p *cluster.Plan) Scope {
	s := Scope{Brokers: p.BrokerNames(), Clients: p.ClientNames(), From: min(3*clock.Second, p.For/4), Until: p.For, Most: 10}
	for _, t := range p.Topics {
		for i := range t.Partitions {
			s.Partitions = append(s.Partitions, fmt.Sprintf("%s-%d", t.Name, i))
		}
	}
	return s
}

// form is the syntax of one action's faults. L and R are targets, S and B are
// durations, C is a class of requests, K is a kind of file, T is a class of timers, M is a change of the end X of a
// message.
type form struct {
	action faults.Action
	text   string
}

// forms lists the actions, the mildest first. Actions that need pods are missing,
// because a generated plan has no pods. Actions that a plan must request explicitly are
// missing as well: see faults.Action.Drawn.
var forms = [...]form{
	{faults.Slow, "slow L | R by B for S"},
	{faults.Reset, "reset L | R"},
	{faults.SlowDisk, "slowdisk L by B for S"},
	{faults.SlowSync, "slowsync L by B for S"},
	{faults.LateTimer, "latetimer T of L by B for S"},
	{faults.Hold, "hold C from L for S"},
	{faults.Late, "late C from L after M of X for S"},
	{faults.Flip, "flip L | R for S"},
	{faults.Clog, "clog L | R for S"},
	{faults.Cut, "cut L | R for S"},
	{faults.Cut, "cut L > R for S"},
	{faults.Pause, "pause L for S"},
	{faults.Stop, "stop L for S"},
	{faults.Kill, "kill L for S"},
	{faults.FailAppend, "failappend L for S"},
	{faults.ShortAppend, "shortappend L for S"},
	{faults.FailSync, "failsync L for S"},
	{faults.ShortRead, "shortread K of L for S"},
	{faults.FailRead, "failread K of L for S"},
	{faults.FailCreate, "failcreate K of L for S"},
	{faults.FailRename, "failrename K of L for S"},
	{faults.FailDelete, "faildelete K of L for S"},
	{faults.FailTruncate, "failtruncate K of L for S"},
	{faults.FailDirSync, "faildirsync K of L for S"},
	{faults.Power, "power L for S"},
	{faults.Power, "power L after rename of K for S"},
	{faults.Kill, "kill L before T timer for S"},
}

// Schedule generates a fault schedule, ordered by time.
func Schedule(s Scope) *rapid.Generator[faults.Schedule] {
	return rapid.Custom(func(t *rapid.T) faults.Schedule {
		list := rapid.SliceOfN(Fault(s), 0, s.Most).Draw(t, "faults")
		if len(list) == 0 {
			return nil // parsing an empty schedule returns nil, too
		}
		return faults.Schedule(list).Sorted()
	})
}

// Fault generates one fault.
func Fault(s Scope) *rapid.Generator[faults.Fault] {
	return rapid.Custom(func(t *rapid.T) faults.Fault {
		f := rapid.SampledFrom(forms[:]).Draw(t, "action")
		var line []string
		for _, w := range strings.Fields(f.text) {
			switch w {
			case "L":
				w = target(s, s.Brokers).Draw(t, "target")
			case "R":
				w = other(s).Draw(t, "other side")
			case "S":
				w = span(100, 8000).Draw(t, "for")
			case "B":
				w = span(10, 400).Draw(t, "by")
			case "C":
				w = class().Draw(t, "class")
			case "K":
				w = rapid.SampledFrom(plan.FileKinds).Draw(t, "kind of file").Name
			case "T":
				w = rapid.SampledFrom(plan.TimerClassNames()).Draw(t, "class of timers")
			case "M":
				w = string(rapid.SampledFrom(faults.ChangeKinds()).Draw(t, "change"))
			case "X":
				w = rapid.SampledFrom([]string{faults.Receiver, faults.Sender}).Draw(t, "end")
			}
			line = append(line, w)
		}
		return timed(t, s, strings.Join(line, " "))
	})
}

// timed chooses the time of a fault.
func timed(t *rapid.T, s Scope, text string) faults.Fault {
	at := span(s.From.Ms(), max(s.From, s.Until).Ms()).Draw(t, "at")
	f, err := faults.ParseFault(at + " " + text)
	if err != nil {
		panic("gen: " + err.Error()) // the forms are always valid
	}
	return f
}

// addClientFaults adds faults of consumers, members of groups and transactional producers, as far as the limit of faults allows.
func addClientFaults(t *rapid.T, p *cluster.Plan, s Scope) {
	var targets []*rapid.Generator[faults.Fault]
	for _, role := range []workload.Role{workload.Worker, workload.Consumer, workload.Transactor} { // rapid prefers the first ones
		for _, c := range p.Clients {
			if c.Role == role {
				targets = append(targets, clientFault(s, c))
			}
		}
	}
	if more := rapid.SliceOfN(rapid.OneOf(targets...), 0, s.Most-len(p.Faults)).Draw(t, "faults of clients"); len(more) > 0 {
		p.Faults = append(p.Faults, more...).Sorted()
	}
}

// clientFault generates one fault of a client.
func clientFault(s Scope, c cluster.Client) *rapid.Generator[faults.Fault] {
	const stall = "hold heartbeat from L"
	texts := []string{"cut L | rest", "pause L", "stop L", "kill L"}
	if c.Role == workload.Worker {
		texts = slices.Insert(texts, 0, stall)
	}
	return rapid.Custom(func(t *rapid.T) faults.Fault {
		text, within, length := rapid.SampledFrom(texts).Draw(t, "action"), s, span(100, 8000)
		if text == stall {
			session := int64(c.GroupSessionMs)
			longer := session * 5 / 4
			length = span(longer, 2*session)
			within.Until -= clock.Ms(longer) // all faults end with the fault phase
		}
		return timed(t, within, strings.Replace(text, "L", c.Name, 1)+" for "+length.Draw(t, "for"))
	})
}

// span generates a duration in whole milliseconds.
func span(lo, hi int64) *rapid.Generator[string] {
	return rapid.Map(rapid.Int64Range(lo, hi), func(n int64) string { return clock.Ms(n).String() })
}

// target chooses a node or, rarely, a role.
func target(s Scope, nodes []string) *rapid.Generator[string] {
	all := slices.Clone(nodes)
	for _, p := range s.Partitions {
		all = append(all, faults.Follower+" of "+p, faults.Leader+" of "+p)
	}
	return rapid.SampledFrom(append(all, faults.Controller))
}

// other chooses the second side of a link fault.
func other(s Scope) *rapid.Generator[string] {
	all := slices.Concat(s.Clients, s.Brokers, []string{faults.Rest})
	if len(s.Clients) > 0 {
		all = append(all, faults.Everyone)
	}
	return rapid.SampledFrom(all)
}

func class() *rapid.Generator[string] {
	var names []string
	for _, c := range plan.HoldClasses {
		names = append(names, c.Name, c.Name+"-answer")
	}
	return rapid.SampledFrom(names)
}
