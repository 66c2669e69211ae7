package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// whyBlocked explains why a partition was not available, from the state of the cluster
// during the outage.
func (c *Cluster) whyBlocked(q Question, r *run.Result, o *run.Outage) string {
	if o == nil || o.State == nil {
		return "a partition waited for nodes that were down"
	}
	s := o.State
	name := fmt.Sprintf("%s-%d", o.Topic, o.Partition)
	n, running, minISR := len(s.Replicas), len(s.Running), effectiveMinISR(r, o)
	var why []string
	switch {
	case running == 0 && n == 1:
		why = append(why, fmt.Sprintf("%s has one replica: while its node is down it has no leader", name))
	case running == 0:
		why = append(why, fmt.Sprintf("all %d replicas of %s were down", n, name)+c.zoneHint(q, &r.Plan, s))
	case running < minISR:
		why = append(why, tooFew(name, s, minISRConfig(o.Topic), minISR)+c.zoneHint(q, &r.Plan, s))
	}
	if !s.Quorum() {
		why = append(why, strings.ReplaceAll(noQuorum(s), "controller", c.controllerWord()))
	}
	if why != nil {
		return strings.Join(why, "; ")
	}
	return waitsFor(name, s, minISR)
}

// effectiveMinISR returns the number of replicas that acks=all needs. Kafka limits it to those that the partition has.
func effectiveMinISR(r *run.Result, o *run.Outage) int {
	p := &r.Plan
	if len(p.Updates) > 0 {
		updated := p.Updated()
		p = &updated
	}
	return min(p.MinISR(o.Topic), len(o.State.Replicas))
}

// minISRConfig returns the config that sets min.insync.replicas of a topic.
func minISRConfig(topic string) string {
	if k := coordinatorOf(topic); k != nil {
		return k.minISRConfig
	}
	return plan.MinISR
}

// whyNoCommits explains why groups or transactions waited for longer than a failover; "" if none did. If the run has
// another cause already, it names only internal topics that cannot spare any replica.
func (c *Cluster) whyNoCommits(q Question, r *run.Result, explained bool) string {
	var why []string
	for i := range coordinators {
		k := &coordinators[i]
		var worst *run.Outage
		for i := range r.Commits {
			o := &r.Commits[i]
			if o.Topic != k.topic || o.Write.Length() < c.Failover() {
				continue
			}
			down := o.State != nil && !available(o.State, effectiveMinISR(r, o))
			if explained && (!down || len(o.State.Replicas) > effectiveMinISR(r, o)) {
				continue
			}
			if worst == nil || down {
				worst = o
			}
		}
		if worst == nil {
			continue
		}
		text := fmt.Sprintf("%s could not commit for %s", k.clients, Seconds(worst.Write))
		if worst.State != nil && !available(worst.State, effectiveMinISR(r, worst)) {
			text += ": " + c.whyBlocked(q, r, worst)
			if n := len(worst.State.Replicas); n <= effectiveMinISR(r, worst) {
				text += fmt.Sprintf(" (%s=%d)", k.replicasConfig, n)
			}
		}
		why = append(why, text)
	}
	return strings.Join(why, "; ")
}

// available reports whether a partition could be written with acks=all.
func available(s *run.Availability, minISR int) bool {
	return slices.Contains(s.Running, s.Leader) && len(s.InSync) >= minISR && len(without(s.InSync, s.Running)) == 0
}

// tooFew explains an outage of a partition that had running replicas, but fewer than
// acks=all needs.
func tooFew(name string, s *run.Availability, config string, minISR int) string {
	n := len(s.Replicas)
	if n <= minISR {
		return fmt.Sprintf("%s has %d replicas and %s=%d: when one is down, acks=all waits for it", name, n, config, minISR)
	}
	return fmt.Sprintf("%d of the %d replicas of %s were down, and %s is %d", n-len(s.Running), n, name, config, minISR)
}

// zoneHint names the missing racks if the lost zone had more replicas of a partition than racks would have put there.
func (c *Cluster) zoneHint(q Question, p *plan.Plan, s *run.Availability) string {
	zones := xslices.Map(p.Hosts(), func(id int32) string { return p.Node(id).Zone })
	n, spread := len(s.Replicas), len(slices.Compact(slices.Sorted(slices.Values(zones))))
	if q.zones == 0 || c.Rack || n-len(s.Running) <= (n+spread-1)/spread {
		return ""
	}
	return ": without spec.kafka.rack brokers do not know their zones"
}

// noQuorum describes which controllers were missing.
func noQuorum(s *run.Availability) string {
	switch {
	case s.Voters == 1:
		return "the only controller was down: no leader could be elected"
	case s.VotersRunning == 0:
		return fmt.Sprintf("all %d controllers were down: no leader could be elected", s.Voters)
	}
	return fmt.Sprintf("%d of the %d controllers did not run, and without a majority no leader is elected and no ISR changes", s.Voters-s.VotersRunning, s.Voters)
}

// waitsFor explains an outage of a partition that had enough replicas and controllers.
func waitsFor(name string, s *run.Availability, minISR int) string {
	inSync := xslices.Count(s.InSync, func(id int32) bool { return slices.Contains(s.Running, id) })
	switch {
	case available(s, minISR):
		return fmt.Sprintf("%s had a leader and enough replicas in sync for most of that time, but clients made no progress", name)
	case s.Leader < 0 && minISR == 1:
		return fmt.Sprintf("%s had no leader: with min.insync.replicas=1 only the failed replica had to have the acknowledged records, so %s could not be elected", name, nodes(s.Running))
	case s.Leader < 0:
		return fmt.Sprintf("%s had no leader: %s ran, but Kafka waits for a replica that is known to have all acknowledged records", name, nodes(s.Running))
	case inSync < minISR:
		return fmt.Sprintf("%s had %d of its %d replicas in sync, and acks=all needs %d: %s ran, but lagged", name, inSync, len(s.Replicas), minISR, nodes(without(s.Running, s.InSync)))
	}
	return fmt.Sprintf("acks=all waited for replicas of %s that were in the ISR but did not respond: %s", name, nodes(without(s.InSync, s.Running)))
}

func nodes(ids []int32) string {
	names := xslices.Map(slices.Sorted(slices.Values(ids)), func(id int32) string { return fmt.Sprintf("n%d", id) })
	return list(names)
}
