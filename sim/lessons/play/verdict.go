package play

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/run"
)

// lossShown is the time for which the headline shows a loss.
const lossShown = 20 * clock.Second

// verdict returns the headline, the most important thing that is wrong now, with what has become of the records so far.
func (x *snapshot) verdict() Verdict {
	v := x.balance()
	if v.Headline = x.latestLoss(); v.Headline != "" {
		return v
	}
	for _, trouble := range []func() string{x.withoutLeader, x.withoutReplicas, x.withoutNode, x.rebalancing, x.withoutReader, x.withoutAnswer} {
		if v.Headline = trouble(); v.Headline != "" {
			if v.Tone != "allowed" {
				v.Tone = "waiting"
			}
			return v
		}
	}
	v.Headline = x.healthy()
	return v
}

// tones are in the order of their importance.
var tones = []string{"kept", "repeated", "failed", "allowed"}

// balance says which records were lost, have failed or were repeated.
func (x *snapshot) balance() Verdict {
	v, lost, failed := Verdict{Tone: "kept", Rule: "All acknowledged records are still in the log."}, 0, 0
	add := func(n int, tone, format string, args ...any) {
		if n == 0 {
			return
		}
		v.Rule += " " + fmt.Sprintf(format, append(args, phrase.Count(n, "record"))...)
		if slices.Index(tones, tone) > slices.Index(tones, v.Tone) {
			v.Tone = tone
		}
	}
	for _, p := range x.Producers {
		lost, failed = lost+int(p.Lost), failed+int(p.Failed)
	}
	if lost > 0 {
		v.Tone, v.Rule = "allowed", fmt.Sprintf("%s %s lost so far without an error, as Kafka allows.", phrase.Count(lost, "record"), wasWere(int64(lost)))
	}
	add(failed, "failed", "Producers got no acknowledgement for %s.")
	for _, g := range x.Groups {
		var sum Position
		for _, p := range g.Positions {
			sum.Skipped, sum.Lost, sum.Repeated = sum.Skipped+p.Skipped, sum.Lost+p.Lost, sum.Repeated+p.Repeated
		}
		add(sum.Skipped-sum.Lost, "kept", "Group %s started after %s.", g.Name)
		add(sum.Lost, "allowed", "Group %s skipped %s that it had not processed.", g.Name)
		add(sum.Repeated, "repeated", "Group %s processed %s more than once.", g.Name)
	}
	return v
}

func wasWere(n int64) string { return map[bool]string{true: "was", false: "were"}[n == 1] }

// words returns a small number as a word.
func words(n int, noun string) string {
	names := []string{"No", "One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine", "Ten"}
	if n < len(names) {
		noun = strings.TrimPrefix(strings.TrimPrefix(phrase.Count(n, noun), strconv.Itoa(n)), " ")
		return names[n] + " " + noun
	}
	return phrase.Count(n, noun)
}

func (x *snapshot) node(name string) *Node {
	return xslices.Find(x.Nodes, func(n *Node) bool { return n.Name == name })
}

// trouble says what is wrong with a node, or "".
func (x *snapshot) trouble(n *Node) string {
	brokers := xslices.Count(n.CutFrom, func(name string) bool { return x.node(name) != nil })
	switch {
	case n.State == "paused":
		return n.Name + " is paused"
	case n.State == "down":
		return n.Name + " is down"
	case 2*brokers > len(x.Nodes)-1: // the other side of the cut works
		return n.Name + " is cut off"
	}
	return ""
}

// withoutLeader says which partitions nobody can write to, because their leader is gone.
func (x *snapshot) withoutLeader() string {
	if x.allDown() {
		return "All nodes are down, so no partition has a leader."
	}
	none, dead, gone, leader := 0, 0, []string(nil), (*Node)(nil)
	for i := range x.Partitions {
		n := x.node(x.Partitions[i].Leader)
		switch {
		case n == nil:
			none++
		case x.trouble(n) != "":
			if leader == nil || n.Fencing > leader.Fencing {
				leader = n
			}
			dead, gone = dead+1, xslices.AppendNew(gone, x.trouble(n))
		}
	}
	if leader != nil {
		slices.Sort(gone)
		text := phrase.List(gone, "and") + ". " + words(dead, "partition") + " cannot be written until the controller fences " + map[bool]string{true: "it", false: "them"}[len(gone) == 1]
		if leader.Fencing > us(x.now) {
			return fmt.Sprintf("%s, in %.1f s.", text, float64(leader.Fencing-us(x.now))/1e6)
		}
		if !slices.ContainsFunc(x.Nodes, func(n Node) bool { return n.Controller && x.trouble(&n) == "" }) {
			return text + ". First the controllers elect an active one."
		}
		return text + " and elects another leader."
	}
	if none > 0 {
		return words(none, "partition") + " " + map[bool]string{true: "has", false: "have"}[none == 1] + " no leader: no replica with all committed records is up."
	}
	return ""
}

// withoutReplicas says which partitions reject acks=all.
func (x *snapshot) withoutReplicas() string {
	topics := x.w.stage.Topics()
	for i := range x.Partitions {
		p := &x.Partitions[i]
		in := xslices.Count(p.Replicas, func(r Replica) bool { return r.InSync })
		if need := x.minISR(topics, p.Topic); in < need {
			return fmt.Sprintf("%s rejects records with acks=all: %d of %d needed replicas %s in sync.", p.Name, in, need, isAre(int64(in)))
		}
	}
	return ""
}

func (x *snapshot) minISR(topics []run.TopicState, topic string) int {
	p := x.w.stage.Plan()
	for _, t := range topics {
		for _, c := range t.Configs {
			if n, err := strconv.Atoi(c.Value); err == nil && t.Name == topic && c.Key == "min.insync.replicas" {
				return n
			}
		}
	}
	return int(p.SettingOr("min.insync.replicas", 1))
}

func (x *snapshot) withoutNode() string {
	for i := range x.Nodes {
		if text := x.trouble(&x.Nodes[i]); text != "" {
			return text + ". All partitions have a leader."
		}
	}
	return ""
}

func (x *snapshot) rebalancing() string {
	for i := range x.Groups {
		if g := &x.Groups[i]; g.State == "rebalancing" {
			return "Group " + g.Name + " rebalances: its members get their partitions."
		}
	}
	return ""
}

// withoutReader says which group has records that no running member reads.
func (x *snapshot) withoutReader() string {
	for _, g := range x.Groups {
		stalled := xslices.Count(g.Positions, func(p Position) bool {
			return p.Lag > 0 && !slices.ContainsFunc(g.Members, func(m Member) bool { return m.State == "up" && slices.Contains(m.Partitions, p.Partition) })
		})
		if stalled > 0 {
			return fmt.Sprintf("Group %s has records waiting in %s without a running consumer.", g.Name, phrase.Count(stalled, "partition"))
		}
	}
	return ""
}

// slowAnswer is far above the time that an acknowledgement takes in a healthy cluster.
const slowAnswer = 2 * clock.Second

// withoutAnswer says which producer has waited long for a result.
func (x *snapshot) withoutAnswer() string {
	for _, p := range x.Producers {
		if slices.ContainsFunc(p.To, func(to Sends) bool { return to.Waiting > 0 && to.Since < us(x.now.Add(-slowAnswer)) }) {
			return fmt.Sprintf("%s has %s waiting for an acknowledgement.", p.Name, phrase.Count(p.Waiting, "record"))
		}
	}
	return ""
}

func (x *snapshot) healthy() string {
	sent := 0.0
	for _, p := range x.Producers {
		for _, to := range p.To {
			sent += to.Rate
		}
	}
	text := words(len(x.Nodes), "node") + " " + isAre(int64(len(x.Nodes))) + " up. "
	if sent > 0 {
		return text + "Producers send " + phrase.Count(int64(sent), "record") + " a second."
	}
	return text + "No producer sends records."
}
