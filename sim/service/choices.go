package service

import (
	"slices"
	"strconv"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// form is a kind of faults in a test with simulated clients.
type form struct {
	kind        string
	action      faults.Action
	class       string
	moment      faults.RequestFault
	least, most int64 // duration in milliseconds
	weight      int   // among the faults of a seed
}

// The moments of simulated clients beside those of cards. A call is an effect.
var (
	beforeEffect = faults.RequestFault{When: faults.Before, Kind: faults.CallRequest}
	afterEffect  = faults.RequestFault{When: faults.After, Kind: faults.CallRequest}
	afterRecords = faults.RequestFault{When: faults.After, Kind: faults.FetchRequest}
)

// Durations that outlast Kafka's default timeouts, in milliseconds.
const (
	pastSession     = 52_000
	pastTransaction = 72_000
)

// forms begins with the faults that are the easiest to understand, because rapid shrinks toward them. Stored inputs of the fuzzer
// and of rapid contain positions in this table.
var forms = []form{
	{Crashes, faults.Kill, "", afterCommit, 100, 3000, 4},
	{Crashes, faults.Kill, "", beforeCommit, 100, 3000, 4},
	{Crashes, faults.Kill, "", beforeEffect, 100, 3000, 2},
	{Crashes, faults.Kill, "", afterEffect, 100, 3000, 2},
	{Crashes, faults.Kill, "", beforeSend, 100, 3000, 2},
	{Crashes, faults.Kill, "", afterSend, 100, 3000, 1},
	{Crashes, faults.Kill, "", anyTime, 100, 8000, 1},
	{Deployments, faults.Stop, "", anyTime, 100, 3000, 1},
	{Deployments, faults.Stop, "", afterRecords, 100, 3000, 1},
	{Crashes, faults.Pause, "", beforeEffect, pastSession, 60_000, 4},
	{Crashes, faults.Pause, "", beforeSend, pastSession, 60_000, 3},
	{Crashes, faults.Pause, "", beforeCommit, pastSession, 60_000, 4},
	{Crashes, faults.Pause, "", anyTime, 1000, 20_000, 1},
	{Network, faults.Hold, plan.HeartbeatClass, afterRecords, pastSession, 90_000, 4},
	{Network, faults.Hold, plan.HeartbeatClass, anyTime, 1000, 60_000, 1},
	{Network, faults.Hold, "produce", beforeSend, pastTransaction, 80_000, 1},
	{Network, faults.Hold, "end-txn", afterSend, pastTransaction, 80_000, 1},
	{Network, faults.Cut, "", beforeCommit, pastSession, 70_000, 1},
	{Network, faults.Cut, "", anyTime, 500, 14_000, 1},
	{Network, faults.Reset, "", afterRecords, 0, 0, 1},
	// No other fault aborts a transaction while its producer and its consumer both continue.
	{AllFaults, faults.Deny, faults.DenyWrite, beforeSend, 100, 1000, 9},
	// A seed has the faults of its scenario for brokers.
	{Brokers, faults.Stop, "", anyTime, 500, 5000, 0},
	{Brokers, faults.Kill, "", anyTime, 500, 12_000, 0},
	{Brokers, faults.Pause, "", anyTime, 1000, 14_000, 0},
	{Brokers, faults.Cut, "", anyTime, 500, 14_000, 0},
	{Brokers, faults.Hold, plan.HeartbeatClass, anyTime, 1000, 14_000, 0},
	{Brokers, faults.Power, "", anyTime, 500, 12_000, 0},
}

// Choices are the faults from which a seed, rapid or the fuzzer chooses for a test with simulated clients.
type Choices struct {
	p     *plan.Plan
	forms []form
}

// Choice selects a fault. Form is below Choices.Len, and the other numbers are below Grades. Zero is the simplest value of each, and
// similar values give similar faults.
type Choice struct{ Form, Target, Skip, At, For int }

// Grades is the number of the values of each part of a Choice.
const Grades = 32

// ChoicesOf returns the faults of one of FaultKinds that the cluster of a plan can have.
func ChoicesOf(p *plan.Plan, kind string) Choices {
	c := Choices{p: p}
	c.forms = xslices.Filter(forms, func(x form) bool {
		f := c.fault(x, Choice{})
		return (kind == AllFaults || kind == x.kind) && p.EngineRefuses(&f) == "" && (f.Action != faults.Deny || !p.Audited())
	})
	return c
}

// Len returns the number of forms.
func (c Choices) Len() int { return len(c.forms) }

// Fault returns the fault of a choice.
func (c Choices) Fault(x Choice) faults.Fault { return c.fault(c.forms[x.Form], x) }

// mostSkipped is the largest number of moments that a fault lets pass.
const mostSkipped = 12

func (c Choices) fault(x form, choice Choice) faults.Fault {
	// Low values are more frequent, because a short load or a backlog has only a few moments.
	early := func(grade int, most int64) int64 {
		return most * int64(grade*grade*grade) / ((Grades - 1) * (Grades - 1) * (Grades - 1))
	}
	tenths := func(ms int64) clock.Duration { return clock.Ms(ms / 100 * 100) }
	f := faults.Fault{Action: x.action, Class: x.class, Request: x.moment, For: tenths(x.least + (x.most-x.least)*int64(choice.For)/(Grades-1))}
	f.Left = []faults.Target{{Node: faults.Service, Of: strconv.Itoa(1 + choice.Target)}}
	if x.kind == Brokers {
		f.Left = []faults.Target{{Node: plan.NodeName(1 + int32(choice.Target)%c.p.Brokers)}}
	}
	if x.action == faults.Cut || x.action == faults.Reset {
		f.Right = []faults.Target{{Node: faults.Rest}}
	}
	if x.moment == anyTime {
		from := min(plan.FaultsFrom, c.p.For/4)
		f.At = clock.Instant(from + tenths((c.p.For-from).Ms()*int64(choice.At)/Grades))
	} else {
		f.At, f.Request.Skip = clock.Instant(tenths(early(choice.At, c.p.For.Ms()))), int(early(choice.Skip, mostSkipped))
	}
	return f
}

// Draw returns the faults of services for the seed of the plan.
func (c Choices) Draw() (list faults.Schedule) {
	var deck []form
	for _, x := range c.forms {
		deck = append(deck, slices.Repeat([]form{x}, x.weight)...)
	}
	if len(deck) == 0 {
		return nil
	}
	s := engine.NewStream(c.p.Seed, "plan/choices")
	grade := func() int { return s.Pick(2) * s.Pick(Grades) }
	for range s.Between(6, 14) * max(1, int64(c.p.For/plan.DefaultFor)) {
		list = append(list, c.fault(deck[s.Pick(len(deck))], Choice{Target: s.Pick(Grades), Skip: grade(), At: grade(), For: s.Pick(Grades)}))
	}
	return list.Sorted()
}

// MostChosen limits the faults that rapid and the fuzzer choose for a run. Many faults add a session to its time.
const MostChosen = 8

// choiceParts is the number of the parts of a Choice beside its form. The bytes from 128 on set them.
const choiceParts = 4

// Decode returns the faults for any bytes. A byte begins a fault or sets one part of the latest one, wherever it stands. So a byte
// that is changed, added or removed affects only the faults beside it.
func (c Choices) Decode(input []byte) faults.Schedule {
	var chosen []Choice
	for _, b := range input {
		if len(c.forms) == 0 {
			break
		}
		part, grade := int(b)/Grades-choiceParts, int(b)%Grades
		if part < 0 {
			chosen = append(chosen, Choice{Form: int(b) % len(c.forms), Target: int(b) / len(c.forms) % Grades})
		} else if len(chosen) > 0 {
			x := &chosen[len(chosen)-1]
			*[choiceParts]*int{&x.Target, &x.Skip, &x.At, &x.For}[part] = grade
		}
	}
	return faults.Schedule(xslices.Map(chosen[:min(len(chosen), MostChosen)], c.Fault)).Sorted()
}

// FirstInputs returns n inputs for Decode that together have every form, if they can.
func (c Choices) FirstInputs(n int) [][]byte {
	const each = 3
	inputs := make([][]byte, n)
	for i := range each * n {
		inputs[i%n] = append(inputs[i%n], byte(i%(choiceParts*Grades)))
	}
	return inputs
}

// HitsService reports whether the first target of a fault is "service K".
func HitsService(f faults.Fault) bool {
	return len(f.Left) > 0 && f.Left[0].Node == faults.Service && f.Left[0].Of != ""
}

// Among returns a fault of "service K" with the smallest K that means the same one of so many machines.
func Among(f faults.Fault, machines int) faults.Fault {
	if HitsService(f) {
		k, _ := strconv.Atoi(f.Left[0].Of) // the parser has checked it
		f.Left = slices.Clone(f.Left)
		f.Left[0].Of = strconv.Itoa(1 + (k-1)%machines)
	}
	return f
}
