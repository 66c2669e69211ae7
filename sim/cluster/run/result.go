package run

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Verdict is the result of a run in one word.
type Verdict string

// The verdicts.
const (
	Pass             Verdict = "pass"
	Failed           Verdict = "fail"             // a rule was violated
	Stuck            Verdict = "stuck"            // a limit on events was reached, or virtual time did not advance
	Empty            Verdict = "empty"            // too few records were written to show anything
	Nondeterministic Verdict = "nondeterministic" // two runs of one plan differed
	Exhausted        Verdict = "exhausted"        // a checker reached its limit of steps
)

// Result is the result of a run.
type Result struct {
	Plan plan.Plan
	Hash uint64
	// HashAtFinish is the trace hash when Stage.Finish was called. Unlike Hash, it doesn't depend on RunOptions.Screened.
	HashAtFinish uint64
	Verdict      Verdict
	Violations   []checks.Violation
	Note         string // reason of the verdicts stuck, empty, exhausted and nondeterministic
	// Precursor names an event before the first violation that often misleads the checkers: an allowed loss, corrupt
	// bytes, a reused topic name or a known weakness of Kafka. It is empty if there was none.
	Precursor string

	Events     int64
	Virtual    clock.Duration
	Acked      int64 // acknowledged records of producers with acks=1 and acks=all
	AckedOne   int64 // the part of Acked with acks=1
	SentZero   int64 // records sent with acks=0
	Delivered  int64 // records that consumers received
	Lost       int64 // records of Acked and of SentZero that are lost, as Kafka allows
	Duplicated int64 // duplicates that the configuration allows
	Faults     int64 // injected faults
	Blackouts  int64 // power failures of running brokers
	Skipped    int64 // faults that were rejected by the budget, had no target, or whose trigger did not occur

	Emptied []string // nodes that were restarted with empty volumes
	Stayed  []string // nodes that should have left but still had replicas at the end of the fault phase
	Undone  []string // updates that were not applied by the end of the fault phase
	Forgot  string   // why the quorum has lost committed metadata; "" if it has not
	Void    string   // why the white-box checks were disabled before the end; "" if they were not
	Missed  []string // the faults and actions of the plan that had no effect, with the reason

	// LogStates are the states of the logs at the end. Its Suspended rules were not checked up to the end.
	LogStates checks.LogStates
	// Weaknesses says where Kafka's weaknesses took effect, and Excused counts the checks that they have excused.
	Weaknesses []checks.Weakness
	Excused    checks.Excused

	// These three are empty with Trial's own engine.
	Unchecked []string    // rules that cannot be checked on the engine
	Notes     []string    // how the engine differs from the lines of the plan
	Logs      []world.Log // the output of each node, from n1 on

	// These three are only for a described engine. Violations then has only what fails the run, with causes before their consequences.
	Differences []checks.Violation // of the rules with the class checks.Difference
	Accepted    []Accepted
	FaultKinds  []string // of the injected faults, sorted: crash, power, disk, clock, delay, error
	// Cancelled means that RunOptions.Cancelled has ended the run.
	Cancelled bool

	Losses        []LossLine       // descriptions of the allowed losses that occurred
	Allowed       []checks.Allowed // number of allowed losses, duplicates and reorderings, by loss case
	Ledger        []string         // losses that Kafka allows after these faults, with the reason
	AllowedLosses []checks.Loss    // the same losses, as values
	LossesIn      []PartitionLoss  // those of them that occurred, by partition
	Commits       []Outage         // for each client of RunOptions.Commits, its coordinator and the longest time without a commit (Write)
	Outages       []Outage         // for each partition, how long it could not be written or read
	Evaluations   []checks.Evaluation
	Probes        []Probe
	Elections     int64 // leader changes of partitions
	ISRChanges    int64
	Activity      Activity
	Handled       Handled       // counts of the first group with outputs, if there is one
	Restricted    []Restriction // clients that were denied or throttled
	Recoveries    []Recovery    // times without a leader after crashes of leaders, in the order of their end

	// Margin is how close the run came to losing an acknowledged record. It needs RunOptions.Margin and Trial's own engine.
	Margin Margin
	// Risks are the settings with which one failed broker can lose acknowledged records. They are found together with Margin.
	Risks []Risk
	// OutsideModel says that committed records were lost in mode lossless after a crash of the plan had overlapped another one,
	// such as one of the caller. That loss does not fail the run.
	OutsideModel bool

	// Shares is the history of share groups, as brokers have received and answered the requests of all clients.
	Shares []history.ShareEvent
}

// LossLine describes an allowed loss, with the number of lost records.
type LossLine struct {
	checks.Explanation
	Case string // loss case, such as C3
	Lost int64
}

// PartitionLoss is an allowed loss of committed records in a partition, which may be that of an internal topic.
type PartitionLoss struct {
	Topic     string
	Partition int32
	Case      string // loss case, such as C3
	Copies    int    // the smallest number of replicas that had one of the records; 0 if it is not known
	Advice    string // see checks.Loss.Advice
}

// Probe is a rare situation, with the number of times that the run reached it.
type Probe struct {
	Name string
	Hits int64
}

// Shows reports whether a loss case occurred (docs/reference/losses.md). Either a record was lost,
// duplicated or reordered in this way, or the faults of the run would have allowed it.
func (r *Result) Shows(row string) bool {
	return slices.ContainsFunc(r.Allowed, func(a checks.Allowed) bool { return a.Case == row && a.Count > 0 }) ||
		slices.ContainsFunc(r.AllowedLosses, func(l checks.Loss) bool { return l.Case == row })
}

// Reached reports whether the run reached a probe.
func (r *Result) Reached(probe string) bool {
	return r.Probe(probe) > 0
}

// Failed reports whether the verdict is anything but pass.
func (r *Result) Failed() bool { return r.Verdict != Pass }

// Rules returns the violated rules in the order of their first violation.
func (r *Result) Rules() []string {
	rules := []string{}
	for _, v := range r.Violations {
		rules = xslices.AppendNew(rules, v.Rule)
	}
	return rules
}

// First returns the rule that was violated first, or the verdict if there is none.
func (r *Result) First() string {
	if len(r.Violations) > 0 {
		return r.Violations[0].Rule
	}
	return string(r.Verdict)
}

// AtOnce returns the violations of other rules at the time of the first violation, one for each rule. They often
// name the cause.
func (r *Result) AtOnce() []checks.Violation {
	var out []checks.Violation
	for _, v := range r.Violations {
		same := func(x checks.Violation) bool { return x.Rule == v.Rule }
		if v.At == r.Violations[0].At && !same(r.Violations[0]) && !slices.ContainsFunc(out, same) {
			out = append(out, v)
		}
	}
	return out
}

// Sentence returns the verdict with its reason.
func (r *Result) Sentence() string {
	if len(r.Violations) > 0 {
		v := r.Violations[0]
		return fmt.Sprintf("%s: rule %s at %s: %s", r.Verdict, checks.RuleTitle(v.Rule), v.At, v.Reason)
	}
	if r.Note != "" {
		return string(r.Verdict) + ": " + r.Note
	}
	if r.Accepted != nil {
		return string(r.Verdict) + ": apart from the accepted failures"
	}
	return string(r.Verdict)
}

// Probe returns how often the run reached a probe.
func (r *Result) Probe(name string) int64 {
	for _, p := range r.Probes {
		if p.Name == name {
			return p.Hits
		}
	}
	return 0
}
