package testrun

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/engine/kafka/weakness"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/report/explain"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/aiming"
	"trial/sim/simtest/internal/property"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/usercode"
	"trial/sim/verdict"
)

// Outcome is the result of one run.
type Outcome struct {
	Journal
	Seen
	Result run.Result
	Output []string // what the test and its services printed

	Live, Repeats bool      // the run was one of Live; a second one would be the same
	Files         Artifacts // that a child process has written
	Finding       bool      // Kafka is to blame for the failure, and no design avoids it

	Story         string         // what led to the failure, if Artifacts.Story asks for it
	faultsInStory promise.Faults // those that story shows
	Leading       explain.Story  // the events of story, if that is about the first failure

	Aims  []aiming.Aim // with Options.RecordsSteps
	Pairs []uint64     // of faults and the steps that they hit, as coverage for the fuzzer

	Panicked any                // the value, if the function has panicked in this process
	Frames   []usercode.Frame   // of the panic that has ended a child process
	Blocked  usercode.Goroutine // that has stopped virtual time there
}

// Seen is what a complete run tells its verdict and the search. A child process writes it as JSON.
type Seen struct {
	search.Observed
	sharedmem.Findings

	// How the run has ended.
	Complete             bool            // the function has returned nil, so all its checks have run
	Skipped              bool            // the function called SkipNow of its testing.T
	Drawn                property.Ending // what the function has done with rapid
	Returned             uint64          // see run.Result.HashAtFinish
	Written              int64           // records in the logs of the brokers
	Screened, BreaksRule bool
	CutShort             int            // the calls before a hasty run has left out that wait, or 0
	WaitedInVain         bool           // a check has failed after sequence.LastWait
	Hanging              *exits.Warning // the result of a run with Options.Spared

	// Its failures.
	Mistakes map[string][]baseline.Entry // by the keys of their failures
	Loss     Loss                        // the failure with LosslessKey
	Met      search.Met
	Stack    []string // of a panic
	Ends     []string // of processes of services that no fault caused, and differences from real crashes

	// The first failure.
	Broken      string // the guarantee that it has violated, or ""
	BrokenClaim string // the name of its claim
	StandsStill bool   // it is work that has ceased, or a wait that has timed out
	FirstLoss   promise.FirstLoss

	// What it has checked, and what it could not.
	Claims     []Claim
	Gaps       []verdict.Shortfall
	Unchecked  bool              // Kafka guarantees nothing under the faults of this run
	Uninjected []string          // faults of the function that had no effect
	Unfired    map[string]string // why faults of the plan had no effect, by FaultKey
	Compared   compared
	Durability Durability
	Weaknesses []weakness.Kind // that have taken effect, and may affect clients

	// Its services, from which the search derives further runs.
	Services   int
	Machines   int      // that the faults of services can hit
	Instances  []string // that "service K" can mean
	Clients    []string // those, and the other nodes that a fault can name
	Silent     bool     // no service has sent a request to a broker
	Survey     *Survey  // of a run that passes, with Config.Situations
	LostWrites []LostWrites

	// Remarks for the report.
	Notes         []verdict.Note // about outputs
	SettingNotes  []string       // for configs that the function or Config.Groups has set
	SkippedShares []string       // see promise.Witness.SkippedShares
	TinyDurations []string       // of its clients; see testconfig.TinyDurations
	Stood         time.Duration  // the longest consumer stall, for the HTML report
}

// Survey is what a run tells the search of situations.
type Survey struct {
	Services  []service.Service
	Events    []faults.Action // that the load allows
	Timed     bool            // a check has a deadline
	Healthy   time.Duration   // a time at which the services work, and most of the load is still to come
	FirstRead time.Duration   // just before a service got its first record
	Outlasted bool            // see rounds.Injector.Outlasted
	Misplaced []string        // see promise.Witness.Misplaced
	Pace      service.Pace
}

// Durability is what a run shows about the safety of its acknowledged records.
type Durability struct {
	Margin run.Margin
	Risks  []run.Risk
	Lost   bool // records of clients or of coordinators
	Aimed  bool // the run has also passed with a power failure at its margin
}

// compared is what a run tells the runner about its outputs.
type compared struct {
	Needs     int       // references that it has asked for
	Reference Reference // with References.Makes
}

// LostWrites is a situation of service.Service.LostWrites, with the times of one run.
type LostWrites struct {
	Name  string
	Round service.Round
}

// Key returns that of the first failure, or "" for a pass.
func (o *Outcome) Key() string {
	if len(o.Fails) == 0 {
		return ""
	}
	return o.Fails[0].Key
}

// Keys returns the distinct keys of all failures.
func (o *Outcome) Keys() (list []string) {
	for _, f := range o.Fails {
		list = xslices.AppendNew(list, f.Key)
	}
	return list
}

// Struck returns the faults of the report, without the lines that end faults.
func (o *Outcome) Struck() promise.Faults {
	return xslices.Filter(o.Script.Story, func(e promise.Fault) bool { return e.Own >= 0 })
}

// EndsTest reports whether a run is neither repeated nor shrunk, and no further seed runs. Each of these runs would
// wait for the same real time again, or has an end that its seed does not determine.
func (o *Outcome) EndsTest() bool {
	key := o.Key()
	isSticky := key == FailedT && !o.Live // the testing.T stays failed
	return isSticky || key == CgoClient || key == Unsimulated || key == NoProcess || key == TimedOut || key == FrozenKey || strings.HasPrefix(key, FrozenKey+" ")
}

// IsWanted reports whether a run has the failure that the test expects.
func (o *Outcome) IsWanted(c testconfig.Config) bool {
	for i, f := range o.Fails {
		if o.isPartOfFirst(i) && c.Wants(o.Printed(i).Text, o.codesOf(f)...) {
			return true
		}
	}
	return false
}

// isPartOfFirst reports whether the failure with an index belongs to the first. A loss and the check that it fails are one
// failure, in either order.
func (o *Outcome) isPartOfFirst(i int) bool {
	return i == 0 || o.Fails[i].Key == LosslessKey || o.FollowsLoss(i)
}

// FollowsLoss reports whether the failure with an index is a check of outputs in a run that has lost their input.
func (o *Outcome) FollowsLoss(i int) bool { return i == 1 && o.Key() == LosslessKey && o.Broken != "" }

// Differ describes the difference between two runs of one attempt, or returns "".
func Differ(a, b *Outcome) string {
	if n := b.CutShort; n > 0 && n <= len(a.Script.Calls) && slices.Equal(a.Script.Calls[:n], b.Script.Calls[:n]) {
		return "" // a has waited longer
	}
	sameEvents := a.Result.Hash == b.Result.Hash && a.Result.Events == b.Result.Events
	if a.Screened != b.Screened { // the final checks take different times
		sameEvents = a.Returned == b.Returned
	}
	if sameEvents && a.Key() == b.Key() && slices.Equal(a.Script.Calls, b.Script.Calls) {
		return ""
	}
	s := EngineLimits(a.Result.Plan.Engine, a.Result.Notes).Text(report.Layout{}) + "the test is not deterministic: two runs with one seed differ, so a failure cannot be replayed"
	n := 0
	for n < len(a.Script.Calls) && n < len(b.Script.Calls) && a.Script.Calls[n] == b.Script.Calls[n] {
		n++
	}
	call := func(o *Outcome) string {
		if n < len(o.Script.Calls) {
			return o.Script.Calls[n].String()
		}
		return "no further call"
	}
	same, reasons := "Does a variable outside the function keep state from the previous run?",
		"The function must depend only on the seed: no map iteration order, no real clock, no math/rand (use Cluster.Rand), no goroutine,\n"+
			"and no variable outside the function that keeps state from the previous run. A service with a real database needs try.Test."
	if a.Live {
		same = "Does the function or a service use something outside the simulation: a real socket, a file that another run has changed,\n" +
			"another process, or a goroutine that was started before the run?"
		reasons = same
	}
	if n == len(a.Script.Calls) && n == len(b.Script.Calls) {
		return s + fmt.Sprintf(": all %d calls of the function were the same, but the trace hashes are %#016x and %#016x (%q, %q).\n%s", n, a.Result.Hash, b.Result.Hash, a.Key(), b.Key(), same)
	}
	return s + fmt.Sprintf(". Call %d of the function was\n  %s\nin the first and\n  %s\nin the second.\n%s", n+1, call(a), call(b), reasons)
}
