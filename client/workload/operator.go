package workload

import (
	"fmt"
	"slices"

	"trial/client"
	"trial/clock"
)

// OperatorSettings are the settings of an operator.
type OperatorSettings struct {
	Replicas int // maximum number of replicas of a partition
	MinISR   int // min.insync.replicas: no partition gets fewer replicas
	Throttle int // most reassignments get a throttle of at most so many bytes a second; 0: none does
	// Internal makes it reassign the partitions of coordinators, too: with 1 those of groups and transactions, with 2 also
	// those of share groups.
	Internal int
	// Configs: it sets and removes configs of topics, brokers and all brokers instead. With MaxMessage it
	// also sets max.message.bytes, to that value or larger ones.
	Configs    bool
	MaxMessage int
	// Few: with Configs it changes only so many configs, in addition to those of MaxMessage and Policies; 0: all.
	Few int
	// Policies: with Configs it also changes cleanup.policy of topics.
	Policies bool

	// Recreate: it deletes topics, creates them again with the same names, and adds partitions instead.
	Recreate bool
	Voters   bool // it changes the voters of the metadata quorum instead
	// Upkeep: it elects leaders, changes configs of topics and adds partitions instead.
	// min.insync.replicas is then between MinISR and Replicas, and with Unclean it also starts
	// unclean elections.
	Upkeep  bool
	Unclean bool
}

// operator does the work of an administrator on partitions: it changes their replicas and the
// number of replicas, cancels such changes, and elects preferred leaders. The checkers of the
// cluster verify the results.
type operator struct {
	adminBase
	cfg       OperatorSettings
	throttled bool   // a replication throttle may be set
	closed    func() // of a close that waits for the removal of the throttle
	changed   bool   // with Configs: config and topic are those of the last change
	config    changedConfig
	few       []changedConfig // with Few: the configs that it changes
	topic     string
	missing   []int // with Recreate: topics that may not exist, the next one last
}

func (w *operator) boot() error {
	err := w.adminBase.boot()
	if err == nil {
		w.a.Cluster().Want(w.topicName(0))
	}
	w.doubt()
	return err
}

// recheckEvery is how often a finished operator removes its replication throttles and creates its topics again.
const recheckEvery = 5 * clock.Second

// doubt makes begin remove the throttles and create the topics, if this operator ever sets throttles or deletes topics.
// It may have done that before a crash, or a delayed request may still do it after the retry has succeeded.
func (w *operator) doubt() {
	w.throttled = w.cfg.Throttle != 0
	if w.cfg.Recreate {
		for i := range w.numTopics() {
			w.missing = append(w.missing, i)
		}
	}
}

func (w *operator) begin() {
	switch {
	case w.throttled && (w.over() || w.rng.Chance(1, 3)):
		w.removeThrottles()
	case w.closed != nil:
		w.adminBase.close(w.closed)
	case len(w.missing) > 0:
		w.createMissing()
	case w.over():
		if w.cfg.Recreate || w.cfg.Throttle != 0 {
			w.after(recheckEvery, func() {
				w.h.Probe("client.operator.recheck")
				w.doubt()
				w.begin()
			})
		}
	case w.cfg.Recreate:
		w.replaceTopic()
	case w.cfg.Voters:
		w.changeVoters()
	case w.cfg.Upkeep:
		w.maintain()
	case w.cfg.Configs:
		w.changeConfig()
	default:
		w.changeReplicas()
	}
}

// close lets begin first remove a throttle that was set just before the end of the work. Otherwise the throttle would stay, and a
// new replica would never catch up.
func (w *operator) close(then func()) {
	if w.throttled && w.over() {
		w.closed = then
		return
	}
	w.adminBase.close(then)
}

// changeReplicas reassigns a partition, cancels its reassignment, or elects its preferred leader.
func (w *operator) changeReplicas() {
	topic, partition, known := w.choosePartition()
	brokers := w.a.Cluster().Brokers()
	switch kind := w.rng.Pick(5); {
	case len(brokers) == 0 || !known:
		w.again()
	case kind == 0:
		end := w.invoke(fmt.Sprintf("elect the preferred leader of %s-%d", topic, partition))
		w.a.ElectPreferred(topic, partition, w.then(end))
	case kind == 1:
		end := w.invoke(fmt.Sprintf("cancel the reassignment of %s-%d", topic, partition))
		w.a.Reassign(topic, partition, nil, w.then(end))
	default:
		// Never fewer than min.insync.replicas: that would weaken the guarantees of the topic.
		n := int(w.rng.Between(int64(w.cfg.MinISR), int64(max(w.cfg.MinISR, w.cfg.Replicas))))
		w.rng.Shuffle(len(brokers), func(i, j int) { brokers[i], brokers[j] = brokers[j], brokers[i] })
		to := brokers[:min(n, len(brokers))]
		if len(to) < w.cfg.MinISR { // the metadata does not have all brokers yet
			w.again()
			return
		}
		give := func() {
			end := w.invoke(fmt.Sprintf("reassign %s-%d to the replicas %v", topic, partition, to))
			w.a.Reassign(topic, partition, to, w.then(end))
		}
		if w.cfg.Throttle == 0 || w.rng.Chance(1, 3) || slices.Contains(coordinatorTopics[:], topic) {
			give()
			return
		}
		w.throttle(topic, partition, brokers, to, give)
	}
}

// coordinatorTopics are the topics whose leaders are the coordinators of groups, transactions and share partitions.
var coordinatorTopics = [...]string{"__consumer_offsets", "__transaction_state", "__share_group_state"}

// choosePartition chooses the partition for the next operation. known is false if the metadata does
// not have the topic.
func (w *operator) choosePartition() (topic string, partition int32, known bool) {
	if w.cfg.Internal == 0 || w.rng.Chance(1, 2) {
		i := w.rng.Pick(w.numTopics())
		return w.topicName(i), int32(w.rng.Pick(w.partitionsOf(i))), true
	}
	topic = coordinatorTopics[w.rng.Pick(min(1+w.cfg.Internal, len(coordinatorTopics)))]
	w.a.Cluster().Want(topic)
	t, ok := w.a.Cluster().Topic(topic)
	if !ok || t.Partitions == 0 {
		return topic, 0, false
	}
	return topic, int32(w.rng.Pick(int(t.Partitions))), true
}

// then ends an operation and starts the next one.
func (w *operator) then(end func(client.AdminReply)) func(client.AdminReply) {
	return func(r client.AdminReply) {
		end(r)
		w.again()
	}
}

func (w *operator) again() { w.pause(w.begin) }
