package testrun

import (
	"cmp"
	"slices"
	"time"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testconfig"
)

// Attempt is the input of one run, except the function. A plan file or a value of SIM_SHRUNK has all but its options.
type Attempt struct {
	Plan    plan.Plan
	Round   service.Round // of a fault scenario
	Skip    []int         // faults of the function that are left out, counted from 1
	Sizes   []Size        // smaller sizes than the function chose
	Pace    time.Duration // see service.Pace.Effects
	InOrder bool          // goroutines run in the order in which they became ready
	// Needs has the names of the settings that the failure needs, for its report. It is nil if they are not known.
	Needs []string
	// QuickRestarts marks a regression case that was saved when a stopped broker did not wait for its session.
	QuickRestarts bool
	// RepeatsFaults makes the faults follow the work. Without it they keep the times of the plan.
	RepeatsFaults bool

	Options
}

// Options say how a run is made, and what else it examines. A child process gets them as JSON.
type Options struct {
	Files      Artifacts
	EndsAt     string     // the key of a failure that ends the run at once, without the final checks
	Tolerance  *Tolerance // nil if each wrong record fails the run
	References References
	Rerun      promise.Rerun    // what a control run has shown about the cause of the failure
	Window     *service.Window  // see search.Attempt
	Spared     *SparedStop      // nil unless the run examines a graceful shutdown
	Probe      *sharedmem.Order // nil unless it examines shared memory

	Screened         bool // see run.RunOptions
	Hasty            bool // it does without sequence.LastWait, so a run without haste must confirm its failure
	SkipsFinalChecks bool // its faults hit only services, so it needs no final read, unless the function injects faults too
	RecordsSteps     bool // for aimed faults

	Aims bool            // a pass may be repeated with a power failure at its margin
	Stop <-chan struct{} `json:"-"` // ends the process of the run; may be nil
}

// Size is a number that the function chose, and that shrinking can reduce: "count 2" is the second call of
// Count, "replicas payments" the number of machines of a service.
type Size struct {
	What string
	N    int
}

// Artifacts are the files that a run writes, "" for none.
type Artifacts struct {
	Trace  string
	Story  bool     // the report of a failed run tells what led to it
	Page   string   // the timeline, if the run fails
	Title  string   // of the page
	Replay string   // the command that repeats the run, for the page
	Crash  *Failure // how the process of the run will end, which is known from the same run before
}

// References are the fault-free runs that an attempt is compared with: the plain one, and then the reversed one.
type References struct {
	Made []Reference
	// Makes means that this attempt is a fault-free run, whose outputs become the next reference.
	Makes bool
}

// Reference has the outputs of the topics of one run, by name.
type Reference map[string]promise.Reference

// SparedStop selects the overdue stop of a run that gets no kill; see package exits.
type SparedStop struct {
	Index int
	Idle  bool
}

// Tolerance lets a run go on after the wrong records of accepted mistakes, so that these hide no other one.
type Tolerance struct {
	Mistakes baseline.List
	Run      baseline.Entry // has the parts of an entry that follow from the attempt
	Surveys  bool
}

// Entry completes the baseline entry of a failure in this run.
func (t *Tolerance) Entry(e baseline.Entry) baseline.Entry {
	e.Trial, e.Situation, e.Situations, e.Drawn, e.Seed, e.Faults = t.Run.Trial, t.Run.Situation, t.Run.Situations, t.Run.Drawn, t.Run.Seed, t.Run.Faults
	e.Window, e.Source, e.Version, e.Since = t.Run.Window, t.Run.Source, t.Run.Version, max(e.Since, t.Run.Since)
	return e
}

// IsNew reports whether no baseline entry accepts a failure of this run.
func (t *Tolerance) IsNew(e baseline.Entry) bool { return len(t.Mistakes.Accepting(t.Entry(e))) == 0 }

// ShapedPlan returns the plan with the brokers and partitions that the round of the attempt names.
func (a Attempt) ShapedPlan() plan.Plan {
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
func (a Attempt) Without(kill promise.Fault) Attempt {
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
func (a *Attempt) Migrate(c testconfig.Config, isOld bool) {
	if a.QuickRestarts = isOld && c.Engine == nil && !c.MirrorsKafka(); a.QuickRestarts {
		a.Plan.ImplyQuickRestart()
	}
}

// Variables returns those that select an attempt, whatever faults its seed has.
func (a Attempt) Variables() string {
	return gotest.ShrunkVariables(a.Plan.Seed, a.Shrunk())
}

// FormingFor is how long the cluster can form before faults start. FormingLimit is the
// limit until every topic is created and has leaders.
const (
	FormingFor   = 2500 * time.Millisecond
	FormingLimit = 5 * time.Minute
)
