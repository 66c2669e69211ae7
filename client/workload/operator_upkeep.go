package workload

import (
	"fmt"
	"strconv"

	"trial/client"
)

// maintainedConfigs are topic configs that an operator may change at any time, with the ranges of their
// values. Checkers depend only on min.insync.replicas.
var maintainedConfigs = [...]struct {
	name     string
	from, to int64
}{
	{"index.interval.bytes", 0, 8192},
	{"segment.ms", 2000, 20_000},
	{"file.delete.delay.ms", 0, 5000},
}

// maxAddedPartitions is the number of partitions that a topic can get beyond those that clients use.
const maxAddedPartitions = 2

// maintain is the work of an operator with Upkeep. It elects preferred leaders, and with Unclean also
// unclean ones, changes configs of the topics and adds partitions.
func (w *operator) maintain() {
	i := w.rng.Pick(w.numTopics())
	topic, partition := w.topicName(i), int32(w.rng.Pick(w.partitionsOf(i)))
	switch kind := w.rng.Pick(8); {
	case kind < 2 && w.cfg.Unclean:
		end := w.invoke(fmt.Sprintf("elect an unclean leader of %s-%d", topic, partition))
		w.a.ElectUnclean(topic, partition, w.then(end))
	case kind < 3:
		end := w.invoke(fmt.Sprintf("elect the preferred leader of %s-%d", topic, partition))
		w.a.ElectPreferred(topic, partition, w.then(end))
	case kind < 4:
		count := w.partitionsOf(i) + int(w.rng.Between(1, maxAddedPartitions))
		end := w.invoke(fmt.Sprintf("add partitions to %s, up to %d", topic, count))
		w.a.CreatePartitions(topic, int32(count), w.then(end))
	case kind < 5:
		c := maintainedConfigs[w.rng.Pick(len(maintainedConfigs))]
		w.setConfig(topic, c.name, w.rng.Between(c.from, c.to))
	default:
		w.setConfig(topic, "min.insync.replicas", w.rng.Between(int64(w.cfg.MinISR), int64(max(w.cfg.MinISR, w.cfg.Replicas))))
	}
}

func (w *operator) setConfig(topic, name string, value int64) {
	if w.run.protects(name) {
		w.again()
		return
	}
	change := client.ConfigChange{Name: name, Value: strconv.FormatInt(value, 10)}
	end := w.invoke(fmt.Sprintf("set %s=%s for topic %s", name, change.Value, topic))
	w.a.AlterConfigs(client.ResourceTopic, topic, []client.ConfigChange{change}, w.then(end))
}
