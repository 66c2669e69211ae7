package observe

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/bytes"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
)

// With KRaft the records of the metadata log come from the disk of the active controller. Its fetch responses show how many
// of them are committed.

func (c *Conn) fetchedMetadata(req *kmsg.FetchRequest, p *kmsg.FetchResponseTopicPartition) {
	if len(req.Topics) == 0 || len(req.Topics[0].Partitions) == 0 || c.o.plan.Engine.Metadata != plan.FromKRaft {
		return
	}
	asked := &req.Topics[0].Partitions[0]
	if !c.dialed {
		c.o.sawController(c.n, c.n.id, asked.CurrentLeaderEpoch)
		c.o.commit(c.n, p.HighWatermark)
		return
	}
	c.o.sawController(c.n, c.peer, asked.CurrentLeaderEpoch)
	if p.HighWatermark >= c.o.image.Offset() {
		c.o.learn(c.n)
	}
}

// syncedMetadata commits the log of the only voter.
func (o *Observer) syncedMetadata(n *node) {
	if o.plan.Engine.Metadata == plan.FromKRaft && slices.Equal(o.plan.Voters(), []int32{n.id}) {
		o.commit(n, math.MaxInt64)
	}
}

// commit applies the metadata log of the active controller up to its high watermark.
func (o *Observer) commit(n *node, hw int64) {
	if from := o.image.Offset(); hw > from {
		o.edit(n, func(e *image.Editor) (end int64, err error) {
			end = from
			for _, s := range bytes.Segments(o.disk, n.id, bytes.MetadataDir) {
				bytes.Headers(s.Data, func(h bytes.Header) bool {
					if h.Base != end || h.Last >= hw || err != nil {
						return true
					}
					b, incomplete := bytes.Decode(s.Data[h.Pos:])
					if incomplete == nil {
						o.sawController(n, n.id, b.LeaderEpoch)
						end, err = b.Last+1, apply(e, &b)
					}
					return incomplete == nil
				})
			}
			return end, err
		})
	}
	o.learn(n)
}

// apply skips the records that Trial's own engine does not know. It fails if the others then make no sense.
func apply(e *image.Editor, b *bytes.Batch) (err error) {
	if b.Control() {
		return nil
	}
	unread := b.Each(func(r bytes.Record) {
		record, bad := image.Decode(r.Value)
		switch record.(type) {
		case nil, *image.Unused, *image.BeginTransaction, *image.EndTransaction, *image.AbortTransaction:
		default:
			if err == nil {
				bad = e.Apply(record, r.Offset)
			}
		}
		if bad != nil && err == nil && !errors.Is(bad, image.ErrNewer) {
			err = fmt.Errorf("the record at offset %d of its metadata log: %w", r.Offset, bad)
		}
	})
	return errors.Join(err, unread)
}

func (c *Conn) voted(req *kmsg.VoteRequest, resp *kmsg.VoteResponse) {
	if len(req.Topics) > 0 && len(req.Topics[0].Partitions) > 0 && len(resp.Topics) > 0 && len(resp.Topics[0].Partitions) > 0 {
		asked := &req.Topics[0].Partitions[0]
		c.o.emit(c.n.id, view.VoteAnswered{Epoch: asked.CandidateEpoch, Candidate: asked.CandidateID, PreVote: asked.PreVote, Granted: resp.Topics[0].Partitions[0].VoteGranted})
	}
}
