package simtest

import (
	"cmp"
	"slices"
	"time"

	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/promise"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
)

// attempt is the input of one run, except the function. A plan file or a value of SIM_SHRUNK has all but its options.
type attempt struct {
	Plan    plan.Plan
	Round   service.Round // of a fault scenario
	Skip    []int         // faults of the function that are left out, counted from 1
	Sizes   []size        // smaller sizes than the function chose
	Pace    time.Duration // see service.Pace.Effects
	InOrder bool          // goroutines run in the order in which they became ready
	// Needs has the names of the settings that the failure needs, for its report. It is nil if they are not known.
	Needs []string
	// QuickRestarts marks a regression case that was saved when a stopped broker did not wait for its session.
	QuickRestarts bool
	// RepeatsFaults makes the faults follow the work. Without it they keep the times of the plan.
	RepeatsFaults bool

	options
}

// options say how a run is made, and what else it examines. A child process gets them as JSON.
type options struct {
	Files      artifacts
	EndsAt     string     // the key of a failure that ends the run at once, without the final checks
	Tolerance  *tolerance // nil if each wrong record fails the run
	References references
	Rerun      promise.Rerun   // what a control run has shown about the cause of the failure
	Window     *service.Window // see search.Attempt
	Spared     *sparedStop     // nil unless the run examines a graceful shutdown
	Probe      *probeOrder     // nil unless it examines shared memory

	Screened         bool // see run.RunOptions
	Hasty            bool // it does without sequence.LastWait, so a run without haste must confirm its failure
	SkipsFinalChecks bool // its faults hit only services, so it needs no final read, unless the function injects faults too
	RecordsSteps     bool // for aimed faults

	Aims bool            // a pass may be repeated with a power failure at its margin
	Stop <-chan struct{} `json:"-"` // ends the process of the run; may be nil
}

// size is a number that the function chose, and that shrinking can reduce: "count 2" is the second call of
// Count, "replicas payments" the number of machines of a service.
type size struct {
	What string
	N    int
}

// artifacts are the files that a run writes, "" for none.
type artifacts struct {
	Trace  string
	Story  bool     // the report of a failed run tells what led to it
	Page   string   // the timeline, if the run fails
	Title  string   // of the page
	Replay string   // the command that repeats the run, for the page
	Crash  *failure // how the process of the run will end, which is known from the same run before
}

// references are the fault-free runs that an attempt is compared with: the plain one, and then the reversed one.
type references struct {
	Made []reference
	// Makes says that the attempt is itself the next reference.
	Makes bool
}

// reference has the outputs of the topics of one run, by name.
type reference map[string]promise.Reference

// sparedStop selects the overdue stop of a run that gets no kill; see package exits.
type sparedStop struct {
	Index int
	Idle  bool
}

// tolerance lets a run go on after the wrong records of accepted mistakes, so that these hide no other one.
type tolerance struct {
	Mistakes baseline.List
	Run      baseline.Entry // has the parts of an entry that follow from the attempt
	Surveys  bool
}

func (t *tolerance) Entry(e baseline.Entry) baseline.Entry {
	e.Trial, e.Situation, e.Situations, e.Drawn, e.Seed, e.Faults = t.Run.Trial, t.Run.Situation, t.Run.Situations, t.Run.Drawn, t.Run.Seed, t.Run.Faults
	e.Window, e.Source, e.Version, e.Since = t.Run.Window, t.Run.Source, t.Run.Version, max(e.Since, t.Run.Since)
	return e
}

// ShapedPlan returns the plan with the brokers and partitions that the round of the attempt names.
func (a attempt) ShapedPlan() plan.Plan {
	p := a.Plan
	p.Topics = slices.Clone(p.Topics)
	for _, f := range a.Round {
		p.Brokers = max(p.Brokers, int32(service.BrokersOf(f)))
		for i, t := range p.Topics {
			p.Topics[i].Partitions = cmp.Or(int32(service.PartitionsOf(f)), t.Partitions)
		}
	}
	return p
}

// Without returns the attempt without the fault of the function, the round or the plan that has caused a kill.
func (a attempt) Without(kill promise.Fault) attempt {
	remove := func(list []faults.Fault) []faults.Fault {
		for i, f := range slices.Backward(list) {
			if f.At <= kill.At && (f.Action == kill.Action() || f.Action == service.SuddenKill) {
				return slices.Delete(slices.Clone(list), i, i+1)
			}
		}
		return list
	}
	a.Window = nil
	switch round := remove(a.Round); {
	case kill.Own > 0:
		a.Skip = append(slices.Clone(a.Skip), kill.Own)
	case len(round) < len(a.Round):
		a.Round = round
	default:
		a.Plan.Faults = remove(a.Plan.Faults)
	}
	return a
}

// Migrate gives an old regression case the quick restarts that the test had by default when the case was saved.
func (a *attempt) Migrate(c config, isOld bool) {
	if a.QuickRestarts = isOld && c.Engine == nil && !c.MirrorsKafka(); a.QuickRestarts {
		a.Plan.ImplyQuickRestart()
	}
}

// Variables returns those that select an attempt, whatever faults its seed has.
func (a attempt) Variables() string {
	return gotest.ShrunkVariables(a.Plan.Seed, a.Shrunk())
}

// formingFor is how long the cluster can form before faults start. formingLimit is the
// limit until every topic is created and has leaders.
const (
	formingFor   = 2500 * time.Millisecond
	formingLimit = 5 * time.Minute
)
