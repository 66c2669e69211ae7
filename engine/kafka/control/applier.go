package control

import (
	"errors"
	"fmt"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// applier applies the committed part of the log to the image. It reads and applies at most 1
// MiB per event.
type applier struct {
	n     *Node
	image *image.Image
	busy  bool
	// loaded means that the image has reached the high watermark once (MetadataLoader.stillNeedToCatchUp).
	loaded bool

	observer image.Observer // emits facts

	// The next fields are about records that were read after image. They end at offset next, and
	// the last one has epoch. They are applied to edit. Until their transaction has ended,
	// no image contains them.
	edit        *image.Editor
	next        int64
	epoch       int32
	transaction bool
	newestMs    int64 // timestamp of the newest record
	gen         int   // counts loaded snapshots: a read that began before one is ignored
}

// maxApplyBytes limits the work of one event.
const maxApplyBytes = 1 << 20

// readNext reads the next part of the log, if there is one.
func (a *applier) readNext() {
	limit := a.n.q.HW()
	if a.busy || a.n.stopped || a.next >= limit {
		return
	}
	s, err := a.n.log.Locate(a.next, maxApplyBytes, limit, true)
	if err != nil {
		a.n.fatal(err)
		return
	}
	if s.Len == 0 {
		return
	}
	a.busy = true
	gen := a.gen
	buf := make([]byte, s.Len)
	a.n.log.ReadChecked(s, buf, func(k int, err error) {
		if gen != a.gen {
			return
		}
		a.busy = false
		switch {
		case a.n.stopped || errors.Is(err, plog.ErrClosed) || errors.Is(err, plog.ErrOffline):
			return
		case errors.Is(err, plog.ErrTruncated): // truncated above this offset: read again
		case err != nil:
			a.n.fatal(err)
			return
		default:
			if err := a.applyBatches(buf[:k]); err != nil {
				a.n.fatal(err)
				return
			}
		}
		a.n.c.check()
		a.n.c.sendPendingResponses()
		a.readNext()
	})
}

// applyBatches applies complete batches and calls the listeners.
func (a *applier) applyBatches(b []byte) error {
	for len(b) > 0 {
		batch, rest, err := record.Next(b)
		if err != nil {
			return err
		}
		if err := a.applyBatch(batch); err != nil {
			return err
		}
		a.next = batch.NextOffset()
		b = rest
	}
	if !a.transaction {
		a.publish()
		a.n.emit.startIfDue()
	}
	return nil
}

// replaceImage replaces the image by a snapshot and continues at its end.
func (a *applier) replaceImage(edit *image.Editor, id quorum.Snapshot) {
	a.gen++
	a.busy, a.transaction = false, false
	a.next, a.epoch, a.newestMs = id.End, id.Epoch, max(a.newestMs, id.LogMs)
	im, _ := edit.Done(id.End, id.Epoch)
	delta := image.Between(a.image, im)
	a.edit = nil
	if a.n.h.Observed() {
		for _, key := range delta.Resources {
			for _, c := range im.Configs(key.Type, key.Name) {
				a.emitConfig(id.End-1, &image.ConfigRecord{ResourceType: key.Type, ResourceName: key.Name, Name: c.Name, Value: &c.Value})
			}
		}
	}
	a.callListeners(im, delta)
}

// startEdit begins the next edit.
func (a *applier) startEdit() {
	a.edit = a.image.Edit()
	if a.n.h.Observed() {
		if a.observer.Partition == nil {
			a.observer = image.Observer{Partition: a.emitPartition, Broker: a.emitBroker, Config: a.emitConfig}
		}
		a.edit.Observe = a.observer
	}
}

// publish makes a new image of all records that were read since the last one.
func (a *applier) publish() {
	if a.edit == nil {
		a.startEdit()
	}
	im, delta := a.edit.Done(a.next, a.epoch)
	a.edit = nil
	a.callListeners(im, delta)
}

// callListeners passes the new image to the listeners.
func (a *applier) callListeners(im *image.Image, delta image.Delta) {
	old := a.image
	a.image = im
	a.loaded = a.loaded || im.Offset() >= a.n.q.HW() && a.n.q.Leader() >= 0
	if a.n.h.Observed() {
		a.n.h.Emit(view.MetadataApplied{Offset: im.Offset(), Hash: im.Hash()})
	}
	for _, f := range a.n.listeners {
		f(old, im, delta)
	}
}

func (a *applier) applyBatch(batch record.Batch) error {
	from := a.next
	a.epoch = batch.LeaderEpoch()
	a.newestMs = max(a.newestMs, batch.MaxTimestamp())
	a.n.emit.bytes += int64(len(batch))
	return image.EachRecord(batch, func(rec image.Record, _ []byte, offset int64) error {
		if offset < from {
			return nil
		}
		if a.n.h.Observed() {
			a.emitAccess(rec, offset)
		}
		return a.apply(rec, offset)
	})
}

// apply adds one record to the edit. As in Kafka's MetadataBatchLoader, the records before a
// transaction get an image of their own.
func (a *applier) apply(rec image.Record, offset int64) error {
	switch rec.(type) {
	case *image.BeginTransaction:
		if a.transaction {
			return fmt.Errorf("%w: a transaction begins before the previous one has ended", image.ErrBadRecord)
		}
		if a.next = offset; offset > a.image.Offset() {
			a.publish()
		}
		a.transaction = true
		return nil
	case *image.EndTransaction, *image.AbortTransaction:
		if !a.transaction {
			return fmt.Errorf("%w: a transaction ends, but none has begun", image.ErrBadRecord)
		}
		if a.transaction = false; rec.Key() == (*image.AbortTransaction)(nil).Key() {
			a.edit = nil
		}
		return nil
	case *image.Unused:
		return nil
	}
	if a.edit == nil {
		a.startEdit()
	}
	return a.edit.Apply(rec, offset)
}

func (a *applier) emitPartition(tp view.TP, offset int64, old, new *image.Partition) {
	a.n.h.Emit(image.PartitionFact(tp, offset, old, new))
}

func (a *applier) emitBroker(offset int64, old, new *image.Broker) {
	f := image.BrokerFact(offset, old, new)
	f.Clean = new != nil && a.n.c.wasClean(new.ID, new.Epoch)
	a.n.h.Emit(f)
}

func (a *applier) emitConfig(offset int64, m *image.ConfigRecord) {
	if m.ResourceType != image.ResourceTopic && m.ResourceType != image.ResourceBroker {
		return
	}
	f := view.ConfigSet{Offset: offset, Topic: m.ResourceType == image.ResourceTopic, Resource: m.ResourceName, Name: m.Name, Removed: m.Value == nil}
	if m.Value != nil {
		f.Value = *m.Value
	}
	a.n.h.Emit(f)
}
