package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/sim/cluster"
)

// Word is the verdict on a scenario, in one word.
type Word string

// The words, from best to worst.
const (
	Survives Word = "survives" // no acknowledged record was lost, and the cluster recovered by itself
	Blocks   Word = "blocks"   // a partition could not be written or read until the node returned
	Loses    Word = "loses"    // acknowledged records were lost
	Broken   Word = "broken"   // a rule was violated that no fault explains: a bug of the simulator or its engine
)

var words = []Word{Survives, Blocks, Loses, Broken}

// Answer is the result of all runs of one question: that of the worst run.
type Answer struct {
	Question Question
	Runs     int
	Word     Word
	Lost     int64
	Acked    int64
	Write    cluster.Span // the longest time in which a partition could not be written
	Read     cluster.Span // the longest time in which a partition could not be read
	Reason   string       // "" if there is nothing to explain
	Plan     cluster.Plan // plan of the worst run
	// Restricted lists the clients of users that were denied or throttled, in any of the runs.
	Restricted []Restriction
}

// Judge returns the worst result of the runs of a question.
func (c *Cluster) Judge(q Question, runs []cluster.Result) Answer {
	worst := Answer{}
	var restricted []Restriction
	for i := range runs {
		restricted = MergeRestrictions(restricted, restrictions(&runs[i]))
		a := c.one(q, &runs[i])
		if i == 0 || a.worse(&worst) {
			worst = a
		}
	}
	worst.Runs, worst.Restricted = len(runs), restricted
	return worst
}

func (a *Answer) worse(b *Answer) bool {
	x, y := slices.Index(words, a.Word), slices.Index(words, b.Word)
	if x != y {
		return x > y
	}
	if a.Lost != b.Lost {
		return a.Lost > b.Lost
	}
	return max(a.Write.Length(), a.Read.Length()) > max(b.Write.Length(), b.Read.Length())
}

// one returns the result of one run.
func (c *Cluster) one(q Question, r *cluster.Result) Answer {
	a := Answer{Question: q, Word: Survives, Lost: r.Lost, Acked: r.Acked, Plan: r.Plan}
	var stuck *cluster.Outage
	for i := range r.Outages {
		o := &r.Outages[i]
		if k := topicAt(r.Plan.Topics, o.Topic); k >= 0 && r.Plan.Topics[k].Until > 0 {
			continue // the plan deletes this topic
		}
		if o.Write.Length() > a.Write.Length() {
			a.Write = o.Write
			stuck = o
		}
		if o.Read.Length() > a.Read.Length() {
			a.Read = o.Read
			if stuck == nil {
				stuck = o
			}
		}
	}
	longest := max(a.Write.Length(), a.Read.Length())
	switch {
	case r.Failed():
		a.Word, a.Reason = Broken, r.Sentence()
	case r.Lost > 0:
		a.Word, a.Reason = Loses, c.whyLost(r)
	case longest >= c.Failover():
		a.Word, a.Reason = Blocks, c.whyBlocked(q, r, stuck)
	case len(r.Stayed) > 0:
		a.Word, a.Reason = Blocks, list(r.Stayed)+" still had replicas that could not be moved: Strimzi removes only empty brokers"
	case len(r.Undone) > 0:
		a.Word, a.Reason = Blocks, "not completed in time: "+list(r.Undone)
	case len(r.Emptied) > 0:
		a.Reason = fmt.Sprintf("%s restarted with empty ephemeral volumes and copied its data from other replicas", list(r.Emptied))
		if len(r.Emptied) > 1 {
			a.Reason = fmt.Sprintf("%s restarted with empty ephemeral volumes and copied their data from other replicas", list(r.Emptied))
		}
	}
	if r.Void != "" && r.Forgot == "" {
		a.Reason = strings.TrimPrefix(a.Reason+"; controllers that had lost their disks violated Raft's guarantees "+r.Void, "; ")
	}
	return a
}

// whyLost names the cause of the largest loss.
func (c *Cluster) whyLost(r *cluster.Result) string {
	if r.Forgot != "" {
		return "the cluster lost the metadata of its topics: the ephemeral volumes of " + list(r.Emptied) + " were empty after their pods were replaced, including those of a majority of the controllers"
	}
	top := ""
	most := int64(0)
	for _, l := range r.Losses {
		if l.Lost > most {
			top, most = l.Case, l.Lost
		}
	}
	switch top {
	case "W":
		return "the ephemeral volumes of " + list(r.Emptied) + " were empty after their pods were replaced, and no other replica had the records" + single(r.Plan.Topics)
	case "C1":
		return "the last in-sync replica failed before it had written the records to disk, and became leader again, so the other replicas removed them " +
			"(eligible leader replicas prevent this; new clusters have them since Kafka 4.1)"
	case "C2", "E":
		return "all nodes with a copy failed before they had written the records to disk (Kafka does not sync each record, except with log.flush.interval.messages=1)"
	case "C3":
		return "min.insync.replicas=1 allows an acknowledgement when only one replica has the record, and this replica lost it"
	case "D":
		return "unclean.leader.election.enable=true allowed the election of a leader without the records"
	}
	return "allowed by loss case " + top
}

// single names the topics with a replication factor of 1.
func single(topics []cluster.Topic) string {
	var names []string
	for _, t := range topics {
		if t.Replicas == 1 {
			names = append(names, t.Name)
		}
	}
	if names == nil {
		return ""
	}
	return " (one replica only: " + list(names) + ")"
}

func list(names []string) string {
	if n := len(names) - 1; n > 0 {
		return strings.Join(names[:n], ", ") + " and " + names[n]
	}
	return strings.Join(names, "")
}

// Seconds formats the length of a span in seconds.
func Seconds(s cluster.Span) string {
	if s.Length() == 0 {
		return "-"
	}
	text := fmt.Sprintf("%d.%ds", s.Length()/clock.Second, s.Length()%clock.Second/(100*clock.Millisecond))
	if s.Open {
		return text + ", to the end"
	}
	return text
}
