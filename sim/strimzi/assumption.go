package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/report"
)

// Assumption is a statement on which a verdict depends, and which was not simulated or is not in the files.
type Assumption = report.Assumption

// scope is a set of kinds of questions.
type scope uint

const (
	nodeFails  scope = 1 << iota // a machine restarts or is lost
	nodeLost                     // a machine or a zone is lost
	zoneLost                     // a zone is lost
	podStops                     // pods are deleted
	updated                      // the files change
	rebalanced                   // the files change, and Cruise Control moves replicas
	disksFill                    // the question about disks

	anyRun   = nodeFails | nodeLost | zoneLost | podStops | updated
	anywhere = anyRun | disksFill
)

// scope returns the kinds to which a question belongs.
func (q Question) scope() scope {
	switch {
	case q.Key == diskKey:
		return disksFill
	case q.change != nil:
		return q.change.scope()
	case q.zones > 0:
		return zoneLost | nodeLost
	case !q.machines:
		return podStops
	case strings.HasPrefix(q.Key, "node-loss"):
		return nodeFails | nodeLost
	}
	return nodeFails
}

// subject is an assumption without its fields.
type subject struct {
	id    string
	scope scope // the questions whose verdicts depend on it
	text  string
}

// assumption is a subject with one of its fields, or with none.
type assumption struct {
	*subject
	field string
}

// The assumptions with a fixed text.
var (
	unknownFields    = subject{"unknown", anywhere, "Fields and resources that Trial does not know have no effect."}
	otherConfigs     = subject{"configs", anywhere, "Configs that are not simulated have no effect; those of Kafka keep their defaults."}
	plugIns          = subject{"plug-ins", anywhere, "Plug-ins, which are not simulated, neither reject nor delay requests."}
	kafkaVersion     = subject{"version", anyRun, "The nodes behave as those of Apache Kafka 4.3, or 4.4 for a later version."}
	zooKeeper        = subject{"zookeeper", anyRun, "The cluster behaves as one with KRaft: controllers are simulated in place of ZooKeeper."}
	capacity         = subject{"capacity", anyRun, "The nodes have enough processors, memory and threads, also when they take over from a failed one."}
	probes           = subject{"probes", anyRun, "Probes do not kill a node while it starts or recovers its logs."}
	network          = subject{"network", anyRun, "Clients reach every running broker, and no limit of connections is reached."}
	otherGroups      = subject{"other-groups", anyRun, "No application uses share groups or streams groups, which are not simulated."}
	noRebalance      = subject{"rebalance", anywhere, "No rebalance of Cruise Control is in progress."}
	rebalancing      = subject{"cruise-control", rebalanced, "Cruise Control finds a proposal that meets its goals. Its moves to new brokers are not simulated."}
	reconciled       = subject{"reconciled", anywhere, "The cluster is as the files describe it, although no operator may apply a part of them."}
	noTopicOperator  = subject{"topic-operator", anywhere, "A Topic Operator applies the KafkaTopics, although spec.entityOperator has none."}
	inPlaceResizing  = subject{"resizing", updated, "With in-place resizing Kubernetes changes the resources of a pod without a restart."}
	newPods          = subject{"new-pods", updated, "The changed pods can be scheduled, and they start."}
	scheduling       = subject{"scheduling", nodeFails | zoneLost, "Preferences, pod affinity and other schedulers do not change where the pods run."}
	nodeSelector     = subject{"node-selector", zoneLost, "The nodeSelector applies. Strimzi's CRDs have no such field, so Kubernetes drops it: use nodeAffinity."}
	ownMachines      = subject{"machines", nodeFails, "Each pod has a machine of its own, although no required podAntiAffinity on kubernetes.io/hostname keeps all pods apart."}
	volumesReturn    = subject{"volumes", nodeLost, "Persistent volumes outlive their machine and return with their data. Local volumes do not."}
	rackIsZone       = subject{"rack", zoneLost | disksFill, "The rack of a broker is its zone."}
	quickShutdown    = subject{"grace", podStops, "A node shuts down within its grace period. A broker with many partitions may need longer, and is then killed."}
	startsFinish     = subject{"starts", nodeFails, "No broker is stopped while it is still starting. Kafka treats that as a crash, so one failed node can then lose records: try --only node-restart-leader-interrupted-start."}
	tieredStorage    = subject{"tiered-storage", anywhere, "Tiered storage is not simulated. The remote storage and the topic of its metadata stay available, and copying keeps up."}
	defaultTopics    = subject{"topics", anywhere, "All topics have the defaults of the brokers: the files have no KafkaTopic."}
	manyCoordinators = subject{"coordinators", anyRun, "The failure hits a coordinator of the simulated groups and transactions. There are fewer of them than brokers."}
	hasELR           = subject{"elr", anyRun, "The cluster has eligible leader replicas, because it was created with Kafka 4.1 or later. An upgraded one does not: " + checkELR + "false."}
	lacksELR         = subject{"elr", anyRun, "The cluster has no eligible leader replicas, because its version is before 4.1: " + checkELR + "true."}
)

const checkELR = "check eligible.leader.replicas.version with kafka-features.sh describe, and use --elr="

// Assumptions returns the assumptions behind the verdict for a scenario.
func (c *Cluster) Assumptions(q Question) []Assumption {
	all := slices.Concat(c.assumedOf(q), c.assumed)
	if q.change != nil {
		all = slices.Concat(all, q.change.assumed, q.change.to.assumed)
	}
	return merge(all, q.scope())
}

// merge returns the assumptions for a scope, each once with all its fields.
func merge(all []assumption, s scope) (out []Assumption) {
	seen := map[assumption]bool{}
	for _, a := range all {
		if a.scope&s == 0 || seen[a] {
			continue
		}
		seen[a] = true
		x := xslices.FindOrAdd(&out, Assumption{ID: a.id, Text: a.text}, func(o *Assumption) bool { return o.ID == a.id })
		if a.field != "" {
			x.Fields = append(x.Fields, a.field)
		}
	}
	return out
}

// assumedOf returns the assumptions that come from values, or from fields that the files do not have.
func (c *Cluster) assumedOf(q Question) (out []assumption) {
	add := func(s *subject, when bool) {
		if c.composed && inContainers[s] != nil {
			s = inContainers[s]
		}
		if when {
			out = append(out, assumption{subject: s})
		}
	}
	hurried := func(least clock.Duration) bool {
		return slices.ContainsFunc(c.Pools, func(p Pool) bool {
			g := c.podsOf(&p).grace
			return g != nil && *g >= least && *g < faults.Grace
		})
	}
	// Eligible leader replicas decide which replica leads after one has lost data, or after the ISR has shrunk.
	if !c.statedELR && c.replicated() && (q.machines || q.when != nil || q.scope()&podStops != 0 && (c.ephemeral() || hurried(0))) {
		add(&hasELR, c.ELR)
		add(&lacksELR, !c.ELR)
	}
	add(&startsFinish, c.ELR && q.when != nil && q.when.key == "node-away")
	add(&quickShutdown, hurried(1))
	add(&ownMachines, c.nodes() > 1 && !q.All && !c.onOwnMachines())
	add(&volumesReturn, slices.ContainsFunc(c.Pools, func(p Pool) bool { return slices.Contains(p.Storage, plan.Persistent) }))
	if q.zones > 0 {
		text := c.placementAssumed(q.zones)
		add(&subject{"zones", zoneLost, text}, text != "")
	}
	add(&defaultTopics, len(c.Topics) == 0)
	add(&manyCoordinators, c.coordinated && c.brokers() > maxCoordinators)
	for i := range coordinators {
		k := &coordinators[i]
		if n := k.replicas(c); c.coordinated && n > int64(c.brokers()) {
			add(&subject{k.id, anyRun, fmt.Sprintf("No application uses %s. They cannot work: %s is %d, and the cluster has fewer brokers.", k.clients, k.replicasConfig, n)}, true)
		}
	}
	return out
}
