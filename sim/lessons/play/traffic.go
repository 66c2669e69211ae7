package play

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// traffic follows requests and responses between nodes.
type traffic struct {
	w      *watch
	off    bool // while the session replays: nobody sees them
	next   int64
	moving []Moving
	calls  calls
	beats  map[engine.NodeID]clock.Instant // when the latest heartbeat of a broker arrived at the controller
}

// calls are the produce and fetch requests without a response, with the partitions of a produce request.
type calls = wiretap.Pairs[connection, []string]

// connection identifies a connection by the node that has opened it.
type connection struct {
	from engine.NodeID
	id   engine.ConnID
}

// maxCalls limits the requests whose connection may have ended.
const maxCalls = 4000

func (t *traffic) onSend(f sim.Frame, arrives clock.Instant) {
	if t.w.stage == nil || world.IsHarness(f.From) || world.IsHarness(f.To) {
		return
	}
	if f.Response {
		if !t.off {
			t.onResponse(f, arrives)
		}
		return
	}
	h, _, err := wire.ParseRequest(f.Data)
	if err != nil {
		return
	}
	switch key := kmsg.Key(h.Key); {
	case key == kmsg.BrokerHeartbeat:
		t.beats[f.From] = max(arrives, t.beats[f.From])
	case t.off:
	case key == kmsg.Heartbeat, key == kmsg.ConsumerGroupHeartbeat, key == kmsg.ShareGroupHeartbeat:
		t.add(f, arrives, Moving{What: "heartbeat"})
	case key == kmsg.OffsetCommit, key == kmsg.ShareAcknowledge:
		t.add(f, arrives, Moving{What: "commit"})
	case key == kmsg.Produce, key == kmsg.Fetch, key == kmsg.ShareFetch:
		if t.calls.Open() >= maxCalls {
			t.calls = calls{}
		}
		if x, _ := t.calls.Request(connection{f.From, f.Conn}, f.Data, func(kmsg.Key) bool { return true }); x != nil && key == kmsg.Produce {
			x.Note = t.produce(f, arrives, x.Request.(*kmsg.ProduceRequest))
		}
	}
}

func (t *traffic) produce(f sim.Frame, arrives clock.Instant, req *kmsg.ProduceRequest) (partitions []string) {
	for _, rt := range req.Topics {
		for _, rp := range rt.Partitions {
			p := t.partition(rt.Topic, rt.TopicID, rp.Partition)
			n, text := contents(rp.Records)
			t.add(f, arrives, Moving{What: "produce", Partition: p, Records: n, Text: text})
			partitions = append(partitions, p)
		}
	}
	return partitions
}

func (t *traffic) onResponse(f sim.Frame, arrives clock.Instant) {
	x, _ := t.calls.Response(connection{f.To, f.Conn}, f.Data)
	if x == nil {
		return
	}
	switch resp := x.Response.(type) {
	case *kmsg.ProduceResponse:
		i := 0
		for _, rt := range resp.Topics {
			for _, rp := range rt.Partitions {
				m := Moving{What: "ack"}
				if i < len(x.Note) {
					m.Partition = x.Note[i]
				}
				if i++; rp.ErrorCode != 0 {
					m.What, m.Text = "refuse", wire.ErrorName(rp.ErrorCode)
				}
				t.add(f, arrives, m)
			}
		}
	case *kmsg.ShareFetchResponse:
		for _, rt := range resp.Topics {
			for _, rp := range rt.Partitions {
				m := Moving{What: "deliver", Partition: t.w.index.Partition(rt.TopicID, rp.Partition).Name}
				for _, r := range rp.AcquiredRecords { // the batches may have further records
					m.Records += int(r.LastOffset - r.FirstOffset + 1)
				}
				if m.Records > 0 {
					t.add(f, arrives, m)
				}
			}
		}
	case *kmsg.FetchResponse:
		what := "deliver"
		if f.To < world.FirstClientID {
			what = "replicate"
		}
		for _, rt := range resp.Topics {
			for _, rp := range rt.Partitions {
				if n, text := contents(rp.RecordBatches); n > 0 {
					t.add(f, arrives, Moving{What: what, Partition: t.partition(rt.Topic, rt.TopicID, rp.Partition), Records: n, Text: text})
				}
			}
		}
	}
}

func (t *traffic) partition(topic string, id [16]byte, partition int32) string {
	if topic == "" {
		return t.w.index.Partition(id, partition).Name
	}
	return plan.PartitionName(topic, partition)
}

// contents returns the number of records in batches, and the first one as text.
func contents(data []byte) (n int, first string) {
	for len(data) > 0 {
		batch, rest, err := record.Next(data)
		if err != nil {
			return n, first
		}
		if n == 0 && batch.Codec() == record.None && !batch.Control() {
			if it, err := batch.Iter(); err == nil {
				var r record.Record
				if ok, err := it.Next(&r); ok && err == nil {
					x := describe(&r)
					if first = x.Value; x.Key != "" {
						first = x.Key + ": " + x.Value
					}
				}
			}
		}
		n, data = n+int(batch.NumRecords()), rest
	}
	return n, first
}

func (t *traffic) add(f sim.Frame, arrives clock.Instant, m Moving) {
	if strings.HasPrefix(m.Partition, "__") {
		return
	}
	t.next++
	t.w.changes++
	m.ID, m.From, m.To, m.Sent, m.Arrives = t.next, t.w.stage.NodeName(f.From), t.w.stage.NodeName(f.To), us(f.At), us(arrives)
	t.moving = append(t.moving, m)
}

// maxMoving is the number of requests and responses in a state.
const maxMoving = 200

// heldFor is the time for which a state has a frame that a fault holds up.
const heldFor = 2 * clock.Second

// since returns the requests and responses that were on their way at a time after the given one.
func (t *traffic) since(last, now clock.Instant) []Moving {
	t.moving = xslices.Filter(t.moving, func(m Moving) bool {
		return m.Arrives > us(last) || m.Arrives == 0 && m.Sent > us(now.Add(-heldFor))
	})
	return append([]Moving{}, t.moving[max(0, len(t.moving)-maxMoving):]...)
}
