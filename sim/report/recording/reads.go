package recording

import (
	"trial/checks/history"
	"trial/clock"
)

// Read is the delivery of a record to a consumer.
type Read struct {
	At        clock.Instant
	Client    int32
	Partition *Partition
	Offset    int64
	Group     int32 // for which the consumer has processed the record; 0 if it has not
	Again     bool  // that group had processed it before
}

// Consumer counts the reads of a client.
type Consumer struct{ Received, Again int64 }

type delivery struct {
	client    int32
	partition *Partition
	offset    int64
}

// work is a record for a group. After a truncation an offset has another record.
type work struct {
	group  int32
	record history.RecordID
}

func (x *Index) delivered(e *history.Event) {
	p := x.Partition(e.Topic, e.Partition)
	c := x.Consumers[e.Client]
	c.Received++
	x.Consumers[e.Client], x.lastRead[delivery{e.Client, p, e.Offset}] = c, len(x.Reads)
	x.Reads = append(x.Reads, Read{At: e.At, Client: e.Client, Partition: p, Offset: e.Offset})
}

func (x *Index) worked(e *history.Event) {
	d, w, g := delivery{e.Client, x.Partition(e.Topic, e.Partition), e.Offset}, work{e.Group, e.Record}, x.group(e.Group)
	before := x.processed[w]
	if e.Record != 0 {
		x.processed[w]++
	}
	if i, ok := x.lastRead[d]; ok {
		x.Reads[i].Group, x.Reads[i].Again = e.Group, before > 0
	}
	delete(x.lastRead, d)
	if c := x.Consumers[e.Client]; before > 0 {
		c.Again++
		x.Consumers[e.Client] = c
	}
	x.advance(g, e, before)
}
