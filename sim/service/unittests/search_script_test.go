package unittests_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// habit is how a scripted service behaves in the runs of one name.
type habit int

const (
	works         habit = iota
	loses               // a record
	losesQuietly        // only a run without haste confirms it
	isSlow              // such a run refutes it
	losesByTiming       // with spares, and cold only with later faults
	failsBySpares
	losesAndRepeats
	hasKnownBug
	missesMoments
	getsStuck
	repeats
	repeatsAndLoses // only a run that goes on after the duplicate shows the loss
	isLate          // it appears to lose a record if its waits are limited
	habits
)

// script is an executor whose runs only sleep. It keeps its own account of them.
type script struct {
	habit    func(name string) habit
	takes    func(name string) time.Duration
	needs    faults.Action // a loss needs this fault; "" for any
	last     *baseline.Entry
	selected func(name string) bool
	// after, unless it is nil, changes the outcome of a run that would pass.
	after func(*search.Outcome)
	// as, unless it is nil, is the executor that wraps the script.
	as search.Executor

	mu      sync.Mutex
	ended   map[string]bool // the names of whole runs
	failing map[string]bool // those of required runs with a true failure
	starts  map[string]clock.Instant
	order   []string // as reported
}

func nameOf(a search.Attempt) string {
	switch {
	case a.Situation != nil:
		return a.Situation.Name
	case a.Schedule == nil:
		return "calm"
	}
	return fmt.Sprint("seed ", a.Seed)
}

func plainShop() (*service.Setting, *service.Map) {
	app := service.Service{Name: "app", Machines: []string{"app-1", "app-2"}, Reads: []string{"orders"}, Groups: []string{"g"}, Coordinator: "n1",
		Steps: []faults.RequestKind{faults.JoinRequest, faults.FetchRequest, faults.CommitRequest}, Requests: []string{"fetch", "offset-commit"}}
	return &service.Setting{Machines: app.Machines, Topics: []service.Topic{{Name: "orders", Partitions: 2}}, Brokers: 3, Kinds: []string{service.AllFaults}},
		&service.Map{Services: []service.Service{app}, Events: []faults.Action{service.Tombstone}}
}

func (x *script) Declare(*search.Outcome) (*service.Setting, *service.Map) { return plainShop() }

func (x *script) Parse(seed uint64, text string) (search.Attempt, error) {
	schedule, err := service.ParseSchedule(text, func(string, faults.Fault) error { return nil })
	return search.Attempt{Seed: seed, Schedule: schedule}, err
}

var scriptedLoss = baseline.Entry{Kind: promise.Lost, Promise: "once", Harm: promise.SilentLoss.Name(), Needs: []service.Family{service.Ends}}

func (x *script) Run(ctx context.Context, a search.Attempt) *search.Outcome {
	name, o, all := nameOf(a), &search.Outcome{Attempt: a, Rounds: len(a.Schedule), Virtual: time.Minute}, slices.Concat(a.Schedule...)
	if x.takes != nil {
		select {
		case <-time.After(x.takes(name)):
		case <-ctx.Done():
		}
	}
	if ctx.Err() != nil {
		return o
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	h := x.habit(name)
	if x.needs != "" && !slices.ContainsFunc(all, func(f faults.Fault) bool { return f.Action == x.needs }) {
		h = works
	}
	o.DependsOnTCP = slices.ContainsFunc(a.Schedule, service.Round.DependsOnTCP)
	isRetimed := false
	if len(all) > 0 {
		x.starts[name] = cmp.Or(x.starts[name], all[len(all)-1].At)
		isRetimed = x.starts[name] != all[len(all)-1].At
	}
	x.ended[name], o.Result, o.Failure = true, search.Fail, search.Failure{Key: "lost", Mistake: scriptedLoss}
	switch {
	case h == loses, h == losesByTiming && (a.Spares || isRetimed):
	case h == losesQuietly:
		o.Unconfirmed = a.Hasty
	case h == losesAndRepeats:
		o.Further = []baseline.Entry{{Kind: promise.Repeated}}
	case h == repeatsAndLoses && a.Seeks != nil:
	case h == repeatsAndLoses, h == repeats && a.Seeks == nil:
		o.Failure = search.Failure{Key: "repeated", Mistake: baseline.Entry{Kind: promise.Repeated, Harm: promise.WrongEffect.Name()}, MayHideOthers: true}
	case h == isLate && a.Limit > 0:
		return o
	case h == getsStuck:
		o.Result = search.Stuck
	case h == hasKnownBug:
		o.Mistake.Known, o.Mistake.Harm = "a bug", promise.Standstill.Name()
		return o
	case h == isSlow && a.Hasty, h == failsBySpares && a.Spares:
		o.Unconfirmed = h == isSlow
		return o
	default:
		o.Result, o.Failure, o.Seen, o.AsPlanned = search.Pass, search.Failure{}, &service.Map{}, h != missesMoments
		if !o.AsPlanned {
			o.Missed = "no moment"
		} else if slices.ContainsFunc(all, service.KillsAtStep) {
			o.Killed = []string{"app"}
		}
		if x.after != nil {
			x.after(o)
		}
		return o
	}
	x.failing[name] = x.failing[name] || a.Purpose == search.Judging || a.Purpose == search.Showing || a.Purpose == search.Advising && o.Result == search.Fail && o.Mistake.IsSilentLoss()
	return o
}

func (x *script) AssignSpares(attempts []search.Attempt) {
	for i, a := range attempts {
		attempts[i].Spares = a.Situation != nil
	}
}

func (x *script) Frame(a search.Attempt, run func()) {
	if x.selected == nil || x.selected(nameOf(a)) {
		run()
	}
}

func (x *script) Ran(o *search.Outcome) { x.order = append(x.order, nameOf(o.Attempt)) }

func (x *script) LastFailure(*search.Outcome) (*baseline.Entry, service.Family) {
	return x.last, service.Ends
}
func (x *script) Explain(*search.Outcome) (headline, story, replay string) {
	return "lost", "", "replay"
}
func (x *script) Overtime(context.Context, search.Attempt, int, exits.Stop) *exits.Warning {
	return nil
}
func (x *script) Recall(search.Attempt) *search.Outcome               { return nil }
func (x *script) Record(search.Attempt, *search.Outcome)              {}
func (x *script) Repaired(*search.Outcome, []exits.Warning, []string) {}
func (x *script) Warned(service.Situation, *search.Outcome)           {}
func (x *script) Listed([]service.Situation, int)                     {}
func (x *script) Doing(string)                                        {}

// search runs a plan. Each seed has a kill among other faults.
func (x *script) search(ctx context.Context, p search.Plan) *search.Search {
	if x.ended == nil {
		x.ended, x.failing = map[string]bool{}, map[string]bool{}
	}
	x.starts = map[string]clock.Instant{}
	p.Seed, p.Calm, p.History = 1, &search.Attempt{Purpose: search.Showing}, 1
	p.Seeds.Draw = func(i int) search.Attempt {
		a, _ := x.Parse(uint64(i), "1s cut app-1 | n1 for 1s; 2s pause n2 for 1s / 1s stop n1 for 1s; 2s kill app-1 for 1s; 3s pause app-2 for 1s")
		return a
	}
	s := &search.Search{Plan: p, Executor: cmp.Or(x.as, search.Executor(x)), Observer: x}
	s.Run(ctx)
	return s
}

// only returns the habits of a service that works, except in the runs with some names.
func only(h habit, names ...string) func(string) habit {
	return func(name string) habit {
		if slices.Contains(names, name) {
			return h
		}
		return works
	}
}

func verdictOf(shards ...*search.Search) verdict.Verdict {
	var all verdict.Facts
	var kills service.Kills
	for _, s := range shards {
		all.Join(s.Facts())
		kills.Join(s.Kills)
	}
	all.Join(verdict.Facts{Shortfalls: kills.Shortfalls()})
	return verdict.Decide(all)
}
