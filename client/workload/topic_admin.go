package workload

import (
	"slices"
	"strconv"

	"trial/checks/history"
	"trial/client"
	"trial/engine"
)

// AdminSettings are the settings of an admin.
type AdminSettings struct {
	Replicas int // of each topic
	// Reuse gives a new topic the name of a deleted one, if there is one. The topic gets MinISR and
	// is filled with Records records, which the history does not contain.
	Reuse   bool
	MinISR  int // min.insync.replicas
	Records int
}

// topicAdmin creates, alters and deletes other topics than the main ones, and adds partitions to them.
type topicAdmin struct {
	adminBase
	cfg    AdminSettings
	p      *client.Producer // with Reuse: fills the newest topic
	made   int
	topics []sideTopic
}

// sideTopic is a topic that exists as far as this client knows.
type sideTopic struct {
	name       string
	partitions int
}

// maxSideTopics limits the number of side topics at any time.
const maxSideTopics = 3

func (w *topicAdmin) begin() {
	if w.over() {
		return
	}
	switch pick := w.rng.Pick(4); {
	case len(w.topics) == 0, pick == 0 && len(w.topics) < maxSideTopics:
		w.create()
	case pick <= 1:
		w.alter(w.rng.Pick(len(w.topics)))
	case pick == 2:
		w.addPartitions(w.rng.Pick(len(w.topics)))
	default:
		w.remove(w.rng.Pick(len(w.topics)))
	}
}

// invoke is adminBase.invoke, and starts the next operation after this one.
func (w *topicAdmin) invoke(why string, then func(r client.AdminReply)) func(client.AdminReply) {
	end := w.adminBase.invoke(why)
	return func(r client.AdminReply) {
		end(r)
		then(r)
		w.pause(w.begin)
	}
}

func (w *topicAdmin) create() {
	name := w.newName()
	n := int(w.rng.Between(1, 3))
	spec := client.TopicSpec{Name: name, Partitions: int32(n), Replicas: int16(w.cfg.Replicas)}
	if w.cfg.Reuse {
		spec.Configs = []client.ConfigChange{{Name: "min.insync.replicas", Value: strconv.Itoa(w.cfg.MinISR)}}
	}
	w.a.CreateTopic(spec, w.invoke("create "+name, func(r client.AdminReply) {
		if r.Outcome != history.Fail || r.Code == codeTopicExists && w.cfg.Reuse {
			w.topics = append(w.topics, sideTopic{name, n})
			w.fill(name, n)
		}
	}))
}

// newName returns a name that no topic has. With Reuse a deleted topic may have had it.
func (w *topicAdmin) newName() string {
	prefix := "side-" + strconv.Itoa(int(w.h.Node())) + "-"
	if !w.cfg.Reuse {
		w.made++
		return prefix + strconv.FormatUint(uint64(w.h.Incarnation()), 10) + "-" + strconv.Itoa(w.made)
	}
	for i := 1; ; i++ {
		name := prefix + strconv.Itoa(i)
		if !slices.ContainsFunc(w.topics, func(t sideTopic) bool { return t.name == name }) {
			return name
		}
	}
}

// fill writes records with different values to a new topic. The history does not contain them, so
// only the checkers of the replicas verify them. Each topic needs a new producer: an old one would
// still have the deleted topic of the same name in its metadata, and its records would fail.
func (w *topicAdmin) fill(name string, partitions int) {
	if !w.cfg.Reuse {
		return
	}
	if w.p != nil {
		w.p.Close()
	}
	cfg := client.DefaultProducerConfig(w.run.Bootstrap...)
	w.clientConfig(&cfg.Config)
	cfg.EnableIdempotence = !w.run.NoIdempotence
	cfg.DeliveryTimeout = cfg.Linger + 2*cfg.RequestTimeout
	var err error
	if w.p, err = client.NewProducer(w.h, cfg); err != nil {
		w.h.Logf(engine.Error, "%s: %v", w.kind, err)
		return
	}
	for i := range w.cfg.Records {
		value := strconv.AppendInt(nil, w.rng.N(1<<40), 36)
		m := &client.Message{Topic: name, Partition: int32(i % partitions), Key: w.run.keyFor(name, uint64(i), nil), Value: value, Done: func(*client.Message, client.Result) {}}
		if w.p.Send(m) != nil {
			return
		}
	}
}

func (w *topicAdmin) alter(i int) {
	name := w.topics[i].name
	change := client.ConfigChange{Name: "segment.bytes", Value: strconv.FormatInt(w.rng.Between(1, 64)<<14, 10)}
	if w.rng.Chance(1, 4) {
		change = client.ConfigChange{Name: "segment.bytes", Delete: true}
	}
	w.a.AlterConfigs(client.ResourceTopic, name, []client.ConfigChange{change}, w.invoke("alter "+name, func(r client.AdminReply) {
		w.removeIfDeleted(name, r)
	}))
}

func (w *topicAdmin) addPartitions(i int) {
	t := &w.topics[i]
	name, count := t.name, t.partitions+1
	w.a.CreatePartitions(name, int32(count), w.invoke("widen "+name, func(r client.AdminReply) {
		if r.Outcome != history.Fail {
			for j := range w.topics {
				if w.topics[j].name == name {
					w.topics[j].partitions = count
				}
			}
		}
		w.removeIfDeleted(name, r)
	}))
}

func (w *topicAdmin) remove(i int) {
	name := w.topics[i].name
	w.a.DeleteTopic(name, w.invoke("delete "+name, func(r client.AdminReply) {
		if r.Outcome == history.OK {
			w.removeTopic(name)
		}
		w.removeIfDeleted(name, r)
	}))
}

// removeIfDeleted removes a topic that the cluster does not have, after a change of unknown outcome.
func (w *topicAdmin) removeIfDeleted(name string, r client.AdminReply) {
	const unknownTopic = 3
	if r.Code == unknownTopic {
		w.removeTopic(name)
	}
}

func (w *topicAdmin) removeTopic(name string) {
	for i := range w.topics {
		if w.topics[i].name == name {
			w.topics = append(w.topics[:i], w.topics[i+1:]...)
			return
		}
	}
}

func (w *topicAdmin) close(then func()) {
	w.adminBase.close(func() {
		if w.p != nil {
			w.p.Close()
		}
		then()
	})
}
