package service

import (
	"slices"
	"strconv"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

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
		return (kind == AllFaults || kind == x.kind) && p.EngineRefuses(&f) == "" && (catalog.Of(f.Action).Target != catalog.Permissions || !p.Audited())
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
	f := faults.Fault{Action: x.action, Class: x.class, Request: x.moment, For: tenths(x.least + (x.most-x.least)*int64(choice.For)/(Grades-1))}
	f.Left = []faults.Target{{Node: faults.Service, Of: strconv.Itoa(1 + choice.Target)}}
	if x.kind == Brokers {
		f.Left = []faults.Target{{Node: plan.NodeName(1 + int32(choice.Target)%c.p.Brokers)}}
	}
	if c.shrinksISR(x) && choice.Skip > 0 { // a fault of brokers has no other use for Skip, and stored inputs have 0 there
		spared := f.Left[0].Node
		f.Left = xslices.Map(slices.DeleteFunc(c.p.BrokerNames(), func(n string) bool { return n == spared }), target)
		if x.action == faults.Hold {
			f.For += c.p.SessionTimeout()
		}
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

// shrinksISR reports whether a form can hit all brokers but one, which takes them out of the ISR without a crash.
func (c Choices) shrinksISR(x form) bool {
	return c.p.Mode == plan.Lossless && c.p.Brokers > 1 && x.kind == Brokers && (x.action == faults.Stop || x.action == faults.Hold)
}

// Draw returns the faults of services for the seed of the plan.
func (c Choices) Draw() (list faults.Schedule) {
	pool := weighted(c.forms, func(x form) int { return x.clients })
	if len(pool) == 0 {
		return nil
	}
	s := engine.NewStream(c.p.Seed, "plan/choices")
	grade := func() int { return s.Pick(2) * s.Pick(Grades) }
	for range s.Between(6, 14) * max(1, int64(c.p.For/plan.DefaultFor)) {
		list = append(list, c.fault(pool[s.Pick(len(pool))], Choice{Target: s.Pick(Grades), Skip: grade(), At: grade(), For: s.Pick(Grades)}))
	}
	return list.Sorted()
}

// At returns one fault of each kind that suits an injection point of a service, without a target and a time. Those that outlast a
// session have the given duration.
func (c Choices) At(moment faults.RequestFault, beyondSession clock.Duration) (list []faults.Fault) {
	for _, x := range c.forms {
		isKnown := slices.ContainsFunc(list, func(f faults.Fault) bool { return f.Action == x.action && f.Class == x.class })
		suits := x.moment == moment
		switch {
		case x.action == faults.Reset: // it fails a call to the database
			suits = moment == beforeEffect
		case x.hitsMachine(), x.action == faults.Cut, x.class == plan.HeartbeatClass:
			suits = x.moment != anyTime
		}
		if isKnown || !suits {
			continue
		}
		f := c.fault(x, Choice{})
		if f.Request = moment; x.least == pastSession {
			f.For = beyondSession
		} else if f.For > 0 {
			f.For = max(f.For, clock.Second)
		}
		list = append(list, f)
	}
	return list
}

// MostChosen limits the faults that rapid and the fuzzer add to those of a seed.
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

// Share returns the i-th of n inputs for Decode. Together they have every form once, if three for each input are enough.
func (c Choices) Share(i, n int) []byte {
	input := []byte{}
	for form := i; form < min(len(c.forms), 3*n); form += n {
		input = append(input, byte(form))
	}
	return input
}

// HitsService reports whether the first target of a fault is "service K", or a faults.Instance.
func HitsService(f faults.Fault) bool {
	return len(f.Left) > 0 && f.Left[0].Node == faults.Service && f.Left[0].Of != ""
}

// Among returns a fault of "service K" with the smallest K that means the same one of so many machines.
func Among(f faults.Fault, machines int) faults.Fault {
	if !HitsService(f) {
		return f
	}
	if k, err := strconv.Atoi(f.Left[0].Of); err == nil {
		f.Left = slices.Clone(f.Left)
		f.Left[0].Of = strconv.Itoa(1 + (k-1)%machines)
	}
	return f
}
