package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/internal/cli"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
)

// head prints a description of the cluster.
func (t *clusterTrial) head() {
	name := t.c.Name
	if t.label != "" {
		name = strings.TrimSuffix(t.label, "/")
	}
	if t.cluster.engine != "" {
		name += " on " + t.cluster.engine
	}
	t.out.Say(0, "cluster "+name)
	for _, l := range t.c.Lines(t.cluster.zones) {
		t.out.Say(4, "  "+l)
	}
	if s := t.c.Shortened(); s != "" {
		t.out.Say(4, "  simulated with fewer partitions: "+s)
	}
	if len(t.c.Topics) == 0 {
		t.out.Say(4, "  no KafkaTopic in the files: using a topic named test, with num.partitions (3 if not set) and default.replication.factor")
	}
	if t.c.Secured() {
		for _, l := range t.c.Listeners {
			t.out.Say(4, fmt.Sprintf("  listener %s: %s", l.Name, l.Describe()))
		}
	}
	sayAccess(t.out, t.c)
	if neutral := t.c.Neutral(); len(neutral) > 0 {
		t.out.Say(4, "  ignored, no effect on a verdict: "+strings.Join(neutral, ", "))
	}
	if t.change != nil {
		t.out.Say(0, "update")
		for _, l := range t.change.Lines() {
			t.out.Say(4, "  "+l)
		}
		sayWarnings(t.out, t.change.Warnings(t.c))
	}
	t.out.Say(0, "")
}

// sayAccess prints who may do what, and the warnings about it.
func sayAccess(out *cli.Screen, c *strimzi.Cluster) {
	for _, l := range c.Access() {
		out.Say(4, "  "+l)
	}
	sayWarnings(out, c.Warnings())
}

func sayWarnings(out *cli.Screen, list []string) {
	for _, l := range list {
		out.Say(4, "  "+out.Paint(cli.Bold, "warning:")+" "+l)
	}
}

func (t *clusterTrial) print(answers []strimzi.Answer, replays []string) {
	common, numbered := splitAssumptions(answers)
	t.table(answers, numbered)
	for _, x := range common {
		t.out.Say(4, "Assumed: "+x)
	}
	for i, x := range numbered {
		t.out.Say(4, fmt.Sprintf("Assumed (%d): %s", i+1, x))
	}
	if len(common)+len(numbered) > 0 {
		t.out.Say(0, "")
	}
	refilled := 0
	var restricted []strimzi.Restriction
	var aimed []int // of the questions that the cluster survives
	for i := range answers {
		a := &answers[i]
		if a.Word == strimzi.Survives {
			aimed = append(aimed, a.Aimed)
		}
		restricted = strimzi.MergeRestrictions(restricted, a.Restricted)
		switch {
		case a.Runs == 0:
			t.out.Say(4, fmt.Sprintf("%s %s: %s", a.Question.Name, t.word(a.Word), a.Reason))
		case a.Word != strimzi.Survives:
			t.out.Say(4, fmt.Sprintf("%s %s: %s", a.Question.Name, t.word(a.Word), a.Reason))
			t.out.Command(2, "replay", replays[i])
			if dir := t.onEngine[a.Question.Key].Logs; dir != "" {
				t.out.Say(8, "  logs: "+dir)
			}
		case a.Reason != "":
			refilled++
		}
	}
	for _, r := range restricted {
		t.out.Say(4, "User "+r.String()+".")
	}
	if refilled > 0 {
		t.out.Say(0, fmt.Sprintf("In %s that the cluster survives, pods restarted with empty ephemeral volumes and copied their data from other replicas.", times(refilled, "scenario")))
	}
	if len(t.questions) > 0 {
		t.out.Say(0, fmt.Sprintf("Each row shows the worst of %s.\nLost: records acknowledged with acks=all, or committed offsets and transactions.\n"+
			"No writes, no reads: the longest outage that clients saw; + means until the end of the run.\n"+
			"A cluster blocks if clients wait longer than %v, the longest failover that its timeouts allow. Failed nodes stay down longer than that.", times(t.seeds, "seed"), t.c.Failover())+
			runsBehind(string(strimzi.Survives), t.seeds, aimed))
		t.out.Say(0, "Not tested: a power failure of all nodes at once (see simrun matrix --faults power).")
		t.sayEngine()
	}
}

// splitAssumptions returns the assumptions that all answers have, and the others.
func splitAssumptions(answers []strimzi.Answer) (common, others []string) {
	var all []string
	count := map[string]int{}
	for i := range answers {
		for _, x := range answers[i].Assumptions {
			if count[x.String()]++; count[x.String()] == 1 {
				all = append(all, x.String())
			}
		}
	}
	for _, x := range all {
		if count[x] == len(answers) {
			common = append(common, x)
		} else {
			others = append(others, x)
		}
	}
	return common, others
}

// table prints a row for each answer, with the numbers of its assumptions.
func (t *clusterTrial) table(answers []strimzi.Answer, numbered []string) {
	rows := [][]string{{"what happens", "verdict", "lost", "no writes", "no reads", "assumed"}}
	span := func(s run.Span) string { return strings.Replace(strimzi.Seconds(s), ", to the end", "+", 1) }
	for i := range answers {
		a := &answers[i]
		lost := "0"
		switch {
		case a.Runs == 0:
			lost = "-"
		case a.LostZooKeeper:
			lost = "metadata"
		case a.Lost > 0:
			lost = fmt.Sprintf("%s of %s", group(a.Lost), group(a.Acked))
		case a.Word == strimzi.Loses:
			lost = "commits"
		}
		var numbers []int
		for k, text := range numbered {
			if slices.ContainsFunc(a.Assumptions, func(x strimzi.Assumption) bool { return x.String() == text }) {
				numbers = append(numbers, k+1)
			}
		}
		rows = append(rows, []string{a.Question.Name, t.word(a.Word), lost, span(a.Write), span(a.Read), numberRanges(numbers)})
	}
	if len(numbered) == 0 {
		for i := range rows {
			rows[i] = rows[i][:len(rows[i])-1]
		}
	}
	t.out.Table(rows)
	t.out.Say(0, "")
}

// numberRanges prints sorted numbers as in 1-3,5.
func numberRanges(numbers []int) string {
	var parts []string
	for i := 0; i < len(numbers); i++ {
		first := numbers[i]
		for i+1 < len(numbers) && numbers[i+1] == numbers[i]+1 {
			i++
		}
		if parts = append(parts, strconv.Itoa(first)); numbers[i] > first {
			parts[len(parts)-1] += "-" + strconv.Itoa(numbers[i])
		}
	}
	return strings.Join(parts, ",")
}

// word colours the verdict of a question.
func (t *clusterTrial) word(w strimzi.Word) string {
	switch w {
	case strimzi.Survives, strimzi.Fits:
		return t.out.Paint(cli.Green, string(w))
	case strimzi.Depends:
		return string(w)
	}
	return t.out.Paint(cli.Red, string(w))
}

// answerJSON is the result of one question. Its field names must not change, because
// users parse them.
type answerJSON struct {
	Cluster    string           `json:"cluster"`
	Question   string           `json:"question"`
	Name       string           `json:"name"`
	Verdict    string           `json:"verdict"`
	Runs       int              `json:"runs"`
	Aimed      int              `json:"aimedRuns"` // in addition to Runs
	Lost       int64            `json:"lost"`
	Acked      int64            `json:"acked"`
	NoWriteMs  int64            `json:"noWriteMs"`
	NoReadMs   int64            `json:"noReadMs"`
	Reason     string           `json:"reason,omitempty"`
	Seed       string           `json:"seed"`
	Replay     string           `json:"replay"`
	Restricted []restrictedJSON `json:"restricted,omitempty"`
	Warnings   []string         `json:"warnings,omitempty"`

	Assumptions []strimzi.Assumption `json:"assumptions,omitempty"`
	engineJSON
}

// restrictedJSON is a client of a user that was denied or throttled.
type restrictedJSON struct {
	User        string   `json:"user"`
	Client      string   `json:"client"`
	Errors      []string `json:"errors,omitempty"`
	ThrottledMs int64    `json:"throttledMs"`
}

func (t *clusterTrial) printJSON(answers []strimzi.Answer, replays []string) {
	warnings := t.c.Warnings()
	if t.change != nil {
		warnings = append(warnings, t.change.Warnings(t.c)...)
	}
	for i := range answers {
		a := &answers[i]
		var restricted []restrictedJSON
		for _, r := range a.Restricted {
			restricted = append(restricted, restrictedJSON{r.User, r.Client, r.Errors, r.Throttled.Ms()})
		}
		b, _ := json.Marshal(answerJSON{ // cannot fail: the struct has only strings and integers
			Cluster: t.c.Name, Question: a.Question.Key, Name: a.Question.Name, Verdict: string(a.Word), Runs: a.Runs, Aimed: a.Aimed, Lost: a.Lost, Acked: a.Acked,
			NoWriteMs: a.Write.Length().Ms(), NoReadMs: a.Read.Length().Ms(), Reason: a.Reason,
			Seed: plan.SeedString(a.Plan.Seed), Replay: replays[i], Restricted: restricted, Warnings: warnings, Assumptions: a.Assumptions,
			engineJSON: t.onEngine[a.Question.Key],
		})
		fmt.Fprintf(t.out.W, "%s\n", b)
	}
}
