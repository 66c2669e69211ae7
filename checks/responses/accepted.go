package responses

import (
	"math"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/kafka/record"
)

// recordLimits are the configs by which a leader validates the batches of a topic (LogValidator).
type recordLimits struct {
	of                *image.Image
	bytes             int64
	needsKeys         bool
	beforeMs, afterMs int64
}

func (x *exchange) limitsOf(im *image.Image, topic string) recordLimits {
	key := replicaKey{topic, x.node, 0}
	limits := x.limits[key]
	if limits.of != im {
		l := x.lookup(im)
		limits = recordLimits{im, l.Int(topic, "max.message.bytes"), strings.Contains(topicConfig(l, topic, "cleanup.policy"), "compact"), math.MaxInt64, math.MaxInt64}
		if topicConfig(l, topic, "message.timestamp.type") == "CreateTime" {
			limits.beforeMs, limits.afterMs = l.Int(topic, "message.timestamp.before.max.ms"), l.Int(topic, "message.timestamp.after.max.ms")
		}
		x.limits[key] = limits
	}
	return limits
}

// checkAccepted checks R3 for a batch that a leader has accepted: no config of its topic requires a refusal.
func (x *exchange) checkAccepted(s subject) {
	images := x.window()
	if len(images) != 1 {
		return
	}
	r := refusal{exchange: x, subject: s}
	t, b := r.topicIn(images[0]), x.onlyBatch(s)
	if t == nil || b == nil {
		return
	}
	limits := x.limitsOf(images[0], t.Name)
	if x.r3.Evaluated++; b.Size() > limits.bytes {
		x.fail(x.r3, "success for a batch of %d bytes, but max.message.bytes of %q is %d", b.Size(), t.Name, limits.bytes)
	}
	earliest, latest := x.cfg.EpochMs+x.arrived.Ms()-1, x.cfg.EpochMs+x.now.Ms()+1
	if !limits.needsKeys && limits.beforeMs == math.MaxInt64 && b.MaxTimestamp()-latest <= limits.afterMs {
		return // most batches need not be decompressed
	}
	switch stats, err := b.Scan(); {
	case err != nil:
	case limits.needsKeys && stats.NullKeys > 0:
		x.fail(x.r3, "success for a record without a key, but %q is compacted", t.Name)
	case !x.skewed && stats.MinTimestamp >= 0 && (earliest-stats.MinTimestamp > limits.beforeMs || stats.MaxTimestamp-latest > limits.afterMs):
		x.fail(x.r3, "success for a timestamp outside the limits of %q", t.Name)
	}
}

// onlyBatch returns the batch of a Produce request for a partition, or nil if the request names it twice or the batch is malformed.
func (x *exchange) onlyBatch(s subject) (found record.Batch) {
	req, ok := x.request().(*kmsg.ProduceRequest)
	for i := 0; ok && i < len(req.Topics); i++ {
		t := &req.Topics[i]
		for j := range t.Partitions {
			if p := &t.Partitions[j]; t.Topic == s.topic && t.TopicID == s.topicID && p.Partition == s.partition {
				b, _, err := record.Next(p.Records)
				if err != nil || found != nil || b.Magic() != 2 {
					return nil
				}
				found = b
			}
		}
	}
	return found
}
