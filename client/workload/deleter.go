package workload

import (
	"fmt"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
)

// DeleterSettings are the settings of a deleter.
type DeleterSettings struct {
	// Anew: after a deletion it often removes replicas of the partition and adds them again. These copy the
	// log from its new start, which may be in the middle of a batch.
	Anew     bool
	Replicas int // of a partition
	MinISR   int // min.insync.replicas: no partition gets fewer replicas
}

// deleter deletes the first records of partitions, one partition at a time.
type deleter struct {
	adminBase
	cfg DeleterSettings
}

// begin queries the end offset of a partition, to choose an offset below it.
func (w *deleter) begin() {
	if w.over() {
		return
	}
	i := w.rng.Pick(w.numTopics())
	topic, partition := w.topicName(i), int32(w.rng.Pick(w.partitionsOf(i)))
	w.a.Cluster().Want(topic)
	t, ok := w.a.Cluster().Topic(topic)
	if !ok || partition >= t.Partitions || !w.run.serves(t) {
		w.again()
		return
	}
	w.listOffsets(t, partition, client.OffsetLatest, false, func(r client.AdminReply, o client.Offset) {
		if r.Err != nil || w.over() {
			w.again()
			return
		}
		w.delete(t, partition, w.chooseOffset(o.Offset))
	})
}

// chooseOffset chooses the offset up to which records are deleted: all or a part of them.
func (w *deleter) chooseOffset(end int64) int64 {
	switch w.rng.Pick(6) {
	case 0:
		return client.ToHighWatermark
	case 1, 2:
		return end
	}
	if end > 1<<20 { // the log begins far above 0
		return w.rng.Between(end-1<<10, end)
	}
	return w.rng.Between(0, end)
}

func (w *deleter) delete(t client.Topic, partition int32, offset int64) {
	e := history.Event{At: w.h.Now(), Client: int32(w.h.Node()), Op: w.run.History.NewOp()}
	e.Kind, e.Topic, e.Partition, e.Offset = history.DeleteInvoked, history.TopicID(t.ID), partition, offset
	d := w.run.deletes(t.Name, e)
	w.inProgress++
	w.a.DeleteRecords(t.Name, partition, offset, func(r client.AdminReply, low client.Deleted) {
		w.inProgress--
		w.run.deleted(t.Name, d, history.Event{
			At: w.h.Now(), Client: int32(w.h.Node()), Kind: history.DeleteDone, Outcome: r.Outcome, Query: int64(r.Attempts), Offset: low.Low, LeaderEpoch: low.LeaderEpoch, Err: r.Code,
		})
		if w.cfg.Anew && r.Err == nil && !w.over() && w.rng.Chance(1, 2) {
			w.copyAnew(t.Name, partition)
			return
		}
		w.again()
	})
}

// copyAnew removes replicas of a partition, and then adds them again.
func (w *deleter) copyAnew(topic string, partition int32) {
	brokers := w.a.Cluster().Brokers()
	w.rng.Shuffle(len(brokers), func(i, j int) { brokers[i], brokers[j] = brokers[j], brokers[i] })
	all := brokers[:min(w.cfg.Replicas, len(brokers))]
	if len(all) <= w.cfg.MinISR { // or the metadata does not have all brokers yet
		w.again()
		return
	}
	w.reassign(topic, partition, all[:w.cfg.MinISR], func() {
		w.after(clock.Ms(w.rng.N(1000)), func() { w.reassign(topic, partition, all, w.again) })
	})
}

func (w *deleter) reassign(topic string, partition int32, to []int32, then func()) {
	end := w.invoke(fmt.Sprintf("reassign %s-%d to the replicas %v", topic, partition, to))
	w.a.Reassign(topic, partition, to, func(r client.AdminReply) {
		end(r)
		then()
	})
}

func (w *deleter) again() { w.pause(w.begin) }
