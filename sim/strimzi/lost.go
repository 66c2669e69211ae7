package strimzi

import (
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// losses returns the partitions that lost acknowledged records in a run.
func losses(r *run.Result) (out []run.PartitionLoss) {
	occurred := func(name string) bool {
		return slices.ContainsFunc(r.Losses, func(l run.LossLine) bool { return l.Case == name && l.Lost > 0 })
	}
	for _, l := range r.LossesIn {
		// No client reads the internal topics, so only the logs show their losses.
		if occurred(l.Case) || slices.ContainsFunc(r.Commits, func(o run.Outage) bool { return o.Topic == l.Topic }) {
			out = append(out, l)
		}
	}
	for _, o := range r.Outages { // partitions that never got a leader again
		if occurred("W") && o.Write.Open && emptied(r, o.Topic, o.Partition) != nil {
			out = append(out, run.PartitionLoss{Topic: o.Topic, Partition: o.Partition, Case: "W"})
		}
	}
	for _, l := range r.Losses {
		if l.Lost > 0 && !slices.ContainsFunc(out, func(o run.PartitionLoss) bool { return o.Case == l.Case }) {
			out = append(out, run.PartitionLoss{Case: l.Case})
		}
	}
	return out
}

// emptied returns the replicas of a partition that restarted with empty volumes.
func emptied(r *run.Result, topic string, partition int32) (names []string) {
	for _, outages := range [][]run.Outage{r.Outages, r.Commits} {
		i := slices.IndexFunc(outages, func(o run.Outage) bool { return o.Topic == topic && o.Partition == partition && o.State != nil })
		if i >= 0 {
			for _, id := range outages[i].State.Replicas {
				if slices.Contains(r.Emptied, plan.NodeName(id)) {
					names = append(names, plan.NodeName(id))
				}
			}
		}
	}
	return names
}

// whyLost names the cause of each loss, with the topics that it hit.
func whyLost(r *run.Result, all []run.PartitionLoss) string {
	if r.Forgot != "" {
		return "the cluster lost the metadata of its topics: the ephemeral volumes of " + list(r.Emptied) + " were empty after their pods were replaced, including those of a majority of the controllers"
	}
	var causes, out []string
	topics, nodes := map[string][]string{}, map[string][]string{}
	for _, l := range all {
		cause, name := causeOf(&r.Plan, l), l.Topic
		if k := coordinatorOf(name); k != nil {
			name = "the " + k.records + " in " + name
		}
		causes = xslices.AppendNew(causes, cause)
		if name != "" && !slices.Contains(topics[cause], name) {
			topics[cause] = append(topics[cause], name)
		}
		nodes[cause] = append(nodes[cause], emptied(r, l.Topic, l.Partition)...)
	}
	for _, cause := range causes {
		names := r.Emptied
		if nodes[cause] != nil {
			names = slices.DeleteFunc(slices.Clone(names), func(n string) bool { return !slices.Contains(nodes[cause], n) })
		}
		text := strings.Replace(cause, "NODES", list(names), 1)
		if topics[cause] != nil && (len(r.Plan.Topics) > 1 || len(r.Commits) > 0) {
			text += " (lost: " + some(topics[cause]) + ")"
		}
		out = append(out, text)
	}
	return strings.Join(out, "; ")
}

// causeOf explains one loss. NODES stands for the replicas whose volumes were emptied.
func causeOf(p *plan.Plan, l run.PartitionLoss) string {
	const (
		wiped    = "the ephemeral volumes of NODES were empty after their pods were replaced"
		unsynced = "Kafka does not sync each record, except with log.flush.interval.messages=1"
		alone    = "min.insync.replicas=1 allows an acknowledgement when only one replica has the record"
		ledAgain = "the last in-sync replica failed before it had written the records to disk, and became leader again"
	)
	all := slices.Concat(p.Topics, p.InternalTopics())
	if i := topicAt(all, l.Topic); i >= 0 && all[i].Replicas == 1 {
		one := "the topic has one replica"
		if k := coordinatorOf(l.Topic); k != nil {
			one = k.replicasConfig + "=1 gives the topic one replica"
		}
		if l.Case == "W" {
			return one + ", and " + wiped
		}
		return one + ", and its node failed before it had written the records to disk: " + unsynced
	}
	switch {
	case l.Case == "W" && l.Copies == 1:
		return alone + ", and " + wiped
	case l.Case == "W":
		return wiped + ", and no other replica that could lead had the records"
	case l.Copies == 1:
		return alone + ", and this replica lost it"
	}
	switch l.Case {
	case "A":
		return "acks=0 does not wait for any response"
	case "B":
		return "acks=1 waits only for the leader"
	case "C1":
		return ledAgain + ", so the other replicas removed them (eligible leader replicas prevent this; new clusters have them since Kafka 4.1)"
	case "C3":
		return ledAgain + ": " + unsynced
	case "C2":
		if l.Advice != "" {
			return "a broker was stopped during its start, which Kafka treats as a crash, so the last leader was elected again without its unsynced records: " + l.Advice
		}
		return "the replicas with a copy failed, and the last leader was elected again although it had not written the records to disk: " + unsynced
	case "E":
		return "all nodes with a copy failed before they had written the records to disk: " + unsynced
	case "D":
		return "unclean.leader.election.enable=true allowed the election of a leader without the records"
	}
	return "allowed by loss case " + l.Case
}

// zooKeeperEmptied returns the ZooKeeper servers of a run that have lost their volumes together. In a rolling update each
// one copies its data from the others, if there are any.
func zooKeeperEmptied(q Question, r *run.Result) []string {
	servers := xslices.Map(r.Plan.Voters(), plan.NodeName)
	if !r.Plan.UsesZooKeeper() || len(servers) > 1 && (q.turns > 0 || q.change != nil) {
		return nil
	}
	return xslices.Filter(servers, func(name string) bool { return slices.Contains(r.Emptied, name) })
}
