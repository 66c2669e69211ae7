package matrix

import (
	"slices"
	"strings"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/shrink"
	"trial/sim/strimzi"
)

// Fault is a column of the table.
type Fault struct {
	Key, Name string
	Does      string // what fails, and which data that costs
	question  strimzi.Question
	power     bool // nodes lose power; otherwise pods are deleted
}

// titles are the short names of the questions that are columns, with a description.
var titles = []struct{ key, title, does string }{
	{"node-restart-leader", "restart", "the node of a leader loses power and starts again; its disk lacks the newest data, which was not flushed"},
	{"node-restart-leader-lagging", "lag", "as restart, while the followers of the leader lag"},
	{"node-restart-leader-node-away", "away", "as restart, while a follower is down"},
	{"node-restart-leader-again", "again", "as restart, and soon afterwards the same happens to the next leader"},
	{"node-restart-leader-interrupted-start", "twice", "as away, after the other follower was restarted twice: Kafka treats a stop during a start as a crash"},
	{"pod-restart-leader", "pod", "the pod of a leader is deleted and replaced; its disk is kept, but is empty with storage=ephemeral"},
	{"rolling-update", "roll", "the pods are replaced one after the other, as in an update"},
	{"power-failure", "power", "all nodes lose power at once"},
}

// Faults returns the columns.
func Faults() []Fault {
	all := Row{{Key: replicas, Value: "3"}, {Key: "storage", Value: plan.Persistent}}.questions()
	var out []Fault
	for _, t := range titles {
		for _, q := range all {
			if q.Key == t.key {
				out = append(out, Fault{t.title, q.Name, t.does, q, t.title != "pod" && t.title != "roll"})
			}
		}
	}
	return out
}

func (r Row) questions() []strimzi.Question {
	c := r.cluster()
	return append(c.Questions(1), c.Drastic()...)
}

// Applies reports whether a fault can happen to a cluster with these settings. Some need a follower.
func (f *Fault) Applies(r Row) bool {
	return slices.ContainsFunc(r.questions(), func(q strimzi.Question) bool { return q.Key == f.question.Key })
}

// The verdicts of a cell.
const (
	Safe   = "safe"   // no acknowledged record was lost, and the cluster continued without the failed node
	Blocks = "blocks" // a partition could not be written or read until the node returned
	Loses  = "loses"  // acknowledged records were lost; with acks=0, records that were sent
	Broken = "broken" // a rule was violated that the fault does not explain: a bug of the simulator or its engine
)

// Cell is the result of one fault for one row.
type Cell struct {
	Row     Row
	Fault   *Fault
	Verdict string
	Seeds   int
	Bad     int // number of seeds that were not safe
	Aimed   int // number of further runs, with an aimed fault
	Lost    int64
	Sent    int64 // acknowledged records of the same run; with acks=0, records that were sent
	BlockMs int64 // the longest time without writes or reads
	Reason  string
	Plan    plan.Plan // the worst run
	Logs    string    // the directory with its logs on another engine, if the caller has saved them
}

// Runs returns the number of runs behind the verdict.
func (c *Cell) Runs() int { return c.Seeds + c.Aimed }

// Run runs the plan of a cell for one seed, as strimzi.Cluster.Run does.
func Run(r Row, f *Fault, p plan.Plan) (worst run.Result, aimed int) {
	return r.cluster().Run(f.question, p)
}

// Judge returns the cell for the results of its runs.
func Judge(r Row, f *Fault, runs []run.Result) Cell {
	c := r.cluster()
	a := c.Judge(f.question, runs)
	cell := Cell{
		Row: r, Fault: f, Verdict: strings.Replace(string(a.Word), string(strimzi.Survives), Safe, 1), Seeds: len(runs), Lost: a.Lost, Sent: a.Acked,
		BlockMs: max(a.Write.Length(), a.Read.Length()).Ms(), Reason: a.Reason, Plan: a.Plan,
	}
	for i := range runs {
		if runs[i].Plan.Seed == a.Plan.Seed && r.Get("acks") == "0" {
			cell.Sent = runs[i].SentZero
		}
		if runs[i].Plan.Seed == a.Plan.Seed && cell.Verdict == Loses && r.Get("acks") != "all" {
			cell.Reason = whyLost(c, f, r, runs[i])
		}
		if c.Judge(f.question, runs[i:i+1]).Word != strimzi.Survives {
			cell.Bad++
		}
	}
	return cell
}

// whyLost names the causes of a loss with acks=0 or acks=1. The checkers put all such losses down to acks, also if the
// partition lost committed records, which acks=all would not have saved. Result.LossesIn has these.
func whyLost(c *strimzi.Cluster, f *Fault, r Row, result run.Result) string {
	var causes []string
	result.Losses = nil
	for _, l := range result.LossesIn {
		result.Losses = append(result.Losses, run.LossLine{Case: l.Case, Lost: result.Lost})
	}
	if len(result.Losses) > 0 {
		causes = append(causes, c.Judge(f.question, []run.Result{result}).Reason)
	}
	if r.Get("acks") == "0" {
		causes = append(causes, "acks=0 waits for no response, so the producer does not notice records that never arrive")
	} else if causes == nil {
		causes = append(causes, "acks=1 waits only for the leader, which lost records that no other replica had")
	}
	return strings.Join(causes, "; ")
}

// Shrink returns the smallest plan with the same verdict. It uses at most the given number of runs.
func (c *Cell) Shrink(runs int) plan.Plan {
	best, _, _ := shrink.Plan(c.Plan, shrink.Options{Budget: runs, KeepTimes: true, Showing: func(r *run.Result) bool {
		return Judge(c.Row, c.Fault, []run.Result{*r}).Verdict == c.Verdict
	}})
	return best
}
