package observe

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/bytes"
	"trial/checks/wiretap"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
)

// Conn is one end of a connection, at a node of the engine.
type Conn struct {
	o      *Observer
	n      *node
	peer   int32
	dialed bool // this end sends the requests
	pairs  wiretap.Pairs[struct{}, struct{}]
	zk     zooKeeperConn
}

// Conn returns the observer of a new connection of a running node.
func (o *Observer) Conn(id, peer int32, dialed bool) *Conn {
	return &Conn{o: o, n: o.nodes[id], peer: peer, dialed: dialed}
}

func (c *Conn) wants(key kmsg.Key) bool {
	switch key {
	case kmsg.Fetch:
		return true
	case kmsg.AlterPartition:
		return c.dialed
	case kmsg.Produce, kmsg.ListOffsets, kmsg.DeleteRecords, kmsg.Vote, kmsg.WriteTxnMarkers:
		return !c.dialed
	}
	return key == kmsg.UpdateMetadata || key == kmsg.LeaderAndISR
}

// Request handles a request that this end sends or receives.
func (c *Conn) Request(frame []byte) {
	x, err := c.pairs.Request(struct{}{}, frame, c.wants)
	if c.dialed && errors.Is(err, wire.ErrVersion) {
		if h, _, _ := wire.ParseRequest(frame); c.wants(kmsg.Key(h.Key)) {
			c.o.err = fmt.Errorf("its brokers send %s requests of version %d, which Trial cannot read", kmsg.NameForKey(h.Key), h.Version)
		}
	}
	if x == nil {
		return
	}
	switch req := x.Request.(type) {
	case *kmsg.AlterPartitionRequest:
		c.proposed(req)
	case *kmsg.UpdateMetadataRequest:
		c.updateMetadata(req)
	case *kmsg.LeaderAndISRRequest:
		c.leaderAndISR(req)
	}
}

// Response handles a response that this end sends or receives.
func (c *Conn) Response(frame []byte) {
	x, _ := c.pairs.Response(struct{}{}, frame) // the receiver rejects what cannot be decoded
	if x == nil {
		return
	}
	switch resp := x.Response.(type) {
	case *kmsg.FetchResponse:
		c.fetched(x.Request.(*kmsg.FetchRequest), resp)
	case *kmsg.ProduceResponse:
		c.produced(x.Request.(*kmsg.ProduceRequest), resp)
	case *kmsg.ListOffsetsResponse:
		c.listed(x.Request.(*kmsg.ListOffsetsRequest), resp)
	case *kmsg.DeleteRecordsResponse:
		c.deleted(resp)
	case *kmsg.VoteResponse:
		c.voted(x.Request.(*kmsg.VoteRequest), resp)
	case *kmsg.WriteTxnMarkersResponse:
		c.marked(resp)
	}
}

func (c *Conn) fetched(req *kmsg.FetchRequest, resp *kmsg.FetchResponse) {
	for _, t := range resp.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			switch r := c.o.replica(c.n, t.Topic, t.TopicID, p.Partition); {
			case p.ErrorCode != 0:
			case wire.IsMetadataTopic(t.Topic, t.TopicID):
				c.fetchedMetadata(req, p)
			case r != nil && c.dialed && !r.Leading:
				c.o.sawHW(c.n, r, min(p.HighWatermark, r.LEO))
			case !c.dialed:
				c.o.sawHW(c.n, r, p.HighWatermark)
				c.o.sawLogStart(c.n, r, p.LogStartOffset)
			}
		}
	}
}

func (c *Conn) produced(req *kmsg.ProduceRequest, resp *kmsg.ProduceResponse) {
	sent := map[*view.Replica][]byte{}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			sent[c.o.replica(c.n, t.Topic, t.TopicID, p.Partition)] = p.Records
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			r := c.o.replica(c.n, t.Topic, t.TopicID, p.Partition)
			b, err := bytes.Decode(sent[r])
			if r == nil || p.ErrorCode != 0 || p.BaseOffset < 0 || err != nil {
				continue
			}
			b.Base, b.Last, b.LeaderEpoch = p.BaseOffset, p.BaseOffset+b.Last-b.Base, r.LeaderEpoch
			if req.Acks < 0 {
				c.o.sawHW(c.n, r, b.Last+1)
			}
			c.o.emit(c.n.id, view.ProduceAcked{TP: r.TP, LeaderEpoch: r.LeaderEpoch, Batch: batchOf(b), Acks: req.Acks, HW: r.HW, MaximalISR: r.ISR, StillThere: true})
		}
	}
}

func (c *Conn) listed(req *kmsg.ListOffsetsRequest, resp *kmsg.ListOffsetsResponse) {
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 && req.ReplicaID == -1 { // followers also get offsets above the high watermark
				c.o.sawHW(c.n, c.o.replica(c.n, t.Topic, [16]byte{}, p.Partition), p.Offset)
			}
		}
	}
}

func (c *Conn) deleted(resp *kmsg.DeleteRecordsResponse) {
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 {
				c.o.sawLogStart(c.n, c.o.replica(c.n, t.Topic, [16]byte{}, p.Partition), p.LowWatermark)
			}
		}
	}
}

func (c *Conn) marked(resp *kmsg.WriteTxnMarkersResponse) {
	for _, m := range resp.Markers {
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				if p.ErrorCode == 0 {
					c.o.markers.confirmed(m.ProducerID, bytes.NamedPartition{Topic: t.Topic, Partition: p.Partition})
				}
			}
		}
	}
}

func (c *Conn) proposed(req *kmsg.AlterPartitionRequest) {
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			r := c.o.replica(c.n, t.Topic, t.TopicID, p.Partition)
			if r == nil {
				continue
			}
			f := view.ISRProposed{TP: r.TP, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.PartitionEpoch, HW: r.HW}
			for _, id := range p.NewISR {
				f.ISR = append(f.ISR, view.ISRMember{Broker: id, Epoch: -1})
			}
			for _, m := range p.NewEpochISR {
				f.ISR = append(f.ISR, view.ISRMember{Broker: m.BrokerID, Epoch: m.BrokerEpoch})
			}
			c.o.emit(c.n.id, f)
		}
	}
}
