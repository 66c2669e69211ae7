package workload

import (
	"fmt"
	"slices"
	"strconv"

	"trial/client"
	"trial/clock"
)

// replaceTopic is the work of an operator with Recreate. It deletes a topic that other clients use and creates
// it again with the same name: at once or later, and with another number of partitions. Or it adds partitions.
// Groups keep their committed offsets for a while, and transactions may be open in the topic.
func (w *operator) replaceTopic() {
	i := w.rng.Pick(w.numTopics())
	name := w.topicName(i)
	if w.rng.Chance(1, 4) {
		count := w.partitionsOf(i) + int(w.rng.Between(1, maxAddedPartitions))
		end := w.invoke(fmt.Sprintf("add partitions to %s, up to %d", name, count))
		w.a.CreatePartitions(name, int32(count), w.then(end))
		return
	}
	w.missing = append(w.missing, i)
	end := w.invoke("delete " + name)
	w.a.DeleteTopic(name, func(r client.AdminReply) {
		end(r)
		pause := clock.Duration(0)
		if w.rng.Chance(1, 2) {
			pause = clock.Ms(w.rng.N(5000))
		}
		w.after(pause, w.begin)
	})
}

// createMissing creates a topic that may not exist. It does not end before every topic exists, because the other
// clients use them.
func (w *operator) createMissing() {
	i := w.missing[len(w.missing)-1]
	spec := client.TopicSpec{Name: w.topicName(i), Partitions: int32(w.partitionsOf(i)), Replicas: int16(w.cfg.Replicas)}
	if w.run.Spec != nil {
		spec = w.run.Spec(spec.Name)
	}
	if w.rng.Chance(1, 2) {
		spec.Partitions = int32(w.rng.Between(1, int64(w.partitionsOf(i)+maxAddedPartitions)))
	}
	if w.rng.Chance(1, 3) {
		if c := maintainedConfigs[w.rng.Pick(len(maintainedConfigs))]; !w.run.protects(c.name) {
			spec.Configs = setConfig(spec.Configs, c.name, w.rng.Between(c.from, c.to))
		}
	}
	end := w.invoke(fmt.Sprintf("create %s with %d partitions", spec.Name, spec.Partitions))
	w.a.CreateTopic(spec, func(r client.AdminReply) {
		end(r)
		if r.Err == nil || r.Code == codeTopicExists {
			w.missing = w.missing[:len(w.missing)-1]
			w.again()
			return
		}
		w.after(w.jittered(100*clock.Millisecond), w.begin)
	})
}

// setConfig returns a copy of a list of configs with one of them set.
func setConfig(list []client.ConfigChange, name string, value int64) []client.ConfigChange {
	list = slices.DeleteFunc(slices.Clone(list), func(c client.ConfigChange) bool { return c.Name == name })
	return append(list, client.ConfigChange{Name: name, Value: strconv.FormatInt(value, 10)})
}
