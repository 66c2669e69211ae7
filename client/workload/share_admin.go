package workload

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/clock"
)

// ShareAdminSettings are the settings of the administrator of a share group.
type ShareAdminSettings struct {
	Group     int  // group.id is s1, s2, ...
	Latest    bool // share.auto.offset.reset keeps Kafka's default; otherwise it is earliest
	Committed bool // share.isolation.level=read_committed
	// Letters gives the group a dead-letter topic (KIP-1191): with 1 its records have only headers, with 2 they are copies.
	Letters          int
	Replicas, MinISR int // of that topic

	Changes bool // it changes the configs of locks and deliveries, before Until
	Resets  bool // it sets and deletes start offsets, and deletes the group, before Until. That fails while the group has members.
}

// LetterTopic returns the name of the dead-letter topic of a share group.
func LetterTopic(group int) string { return "dlq." + ShareGroup(group) }

// shareAdmin sets the configs of a share group. Then it describes the group periodically, and may change it. It writes no
// history of its results: the rules of share groups read its frames.
type shareAdmin struct {
	adminBase
	cfg ShareAdminSettings
}

// changingShareConfigs are the configs that a share admin changes, with values for short runs. A broker may allow fewer.
var changingShareConfigs = [...]struct {
	name        string
	least, most int64
}{
	{"share.record.lock.duration.ms", 1000, 5000},
	{"share.delivery.count.limit", 2, 10},
	{"share.partition.max.record.locks", 100, 400},
}

func (w *shareAdmin) group() string { return w.run.name(ShareGroup(w.cfg.Group)) }

func (w *shareAdmin) begin() {
	if w.cfg.Letters == 0 {
		w.configure()
		return
	}
	w.a.CreateTopic(client.TopicSpec{Name: LetterTopic(w.cfg.Group), Partitions: 1, Replicas: int16(w.cfg.Replicas), Configs: []client.ConfigChange{
		{Name: "errors.deadletterqueue.group.enable", Value: "true"}, {Name: "min.insync.replicas", Value: strconv.Itoa(w.cfg.MinISR)},
	}}, func(r client.AdminReply) {
		w.next(r.Err == nil || r.Code == kerr.TopicAlreadyExists.Code, w.configure, w.begin)
	})
}

// next continues with the next step of the start, or repeats the last one.
func (w *shareAdmin) next(done bool, then, again func()) {
	if done {
		then()
	} else {
		w.after(100*clock.Millisecond, again)
	}
}

func (w *shareAdmin) configure() {
	var changes []client.ConfigChange
	set := func(applies bool, name, value string) {
		if applies {
			changes = append(changes, client.ConfigChange{Name: name, Value: value})
		}
	}
	set(!w.cfg.Latest, "share.auto.offset.reset", "earliest")
	set(w.cfg.Committed, "share.isolation.level", "read_committed")
	set(w.cfg.Letters > 0, "errors.deadletterqueue.topic.name", LetterTopic(w.cfg.Group))
	set(w.cfg.Letters > 1, "errors.deadletterqueue.copy.record.enable", "true")
	if changes == nil {
		w.pause(w.work)
		return
	}
	w.a.AlterConfigs(client.ResourceGroup, w.group(), changes, func(r client.AdminReply) {
		w.next(r.Err == nil, func() { w.pause(w.work) }, w.configure)
	})
}

func (w *shareAdmin) work() {
	again := func(client.AdminReply) { w.pause(w.work) }
	switch pick := w.rng.Pick(6); {
	case pick == 0 && w.cfg.Changes && !w.over():
		w.a.AlterConfigs(client.ResourceGroup, w.group(), []client.ConfigChange{w.change()}, again)
	case pick <= 2 && w.cfg.Resets && !w.over():
		w.reset(again)
	case pick%2 == 0:
		w.a.DescribeShareGroup(w.group(), again)
	default:
		w.a.ShareGroupOffsets(w.group(), again)
	}
}

func (w *shareAdmin) change() client.ConfigChange {
	i := w.rng.Pick(len(changingShareConfigs) + 1)
	if i == len(changingShareConfigs) {
		return client.ConfigChange{Name: "share.renew.acknowledge.enable", Value: strconv.FormatBool(w.rng.Chance(2, 3))}
	}
	c := &changingShareConfigs[i]
	return client.ConfigChange{Name: c.name, Value: strconv.FormatInt(w.rng.Between(c.least, c.most), 10), Delete: w.rng.Chance(1, 4)}
}

// reset moves a start offset to a record of the log, as kafka-share-groups.sh does, or deletes start offsets.
func (w *shareAdmin) reset(done func(client.AdminReply)) {
	t, partition := w.part(w.rng.Pick(w.numParts()))
	switch topic := w.topicName(t); w.rng.Pick(4) {
	case 0:
		w.a.DeleteGroup(w.group(), done)
	case 1:
		w.a.DeleteShareGroupOffsets(w.group(), topic, done)
	default:
		w.a.ListOffsets(topic, partition, client.OffsetLatest, false, func(r client.AdminReply, found client.Offset) {
			if r.Err != nil {
				done(r)
				return
			}
			w.a.SetShareGroupOffset(w.group(), topic, partition, max(found.Offset-w.rng.N(100), 0), done)
		})
	}
}

func (w *shareAdmin) finished() bool { return true }
