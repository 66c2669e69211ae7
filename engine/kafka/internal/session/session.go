package session

import (
	"cmp"
	"math"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

// Session epochs of full fetch requests (FetchMetadata).
const (
	Initial int32 = 0  // the client asks for a new session
	Final   int32 = -1 // the client wants no session, or closes its session
)

// Next returns the session epoch after epoch. It never returns Initial.
func Next(epoch int32) int32 {
	if epoch == math.MaxInt32 {
		return 1
	}
	return epoch + 1
}

// Key identifies a partition as a request does: by topic id from Fetch v13 on, otherwise by
// topic name.
type Key struct {
	Topic     string
	ID        [16]byte
	Partition int32
}

// FetchParams contains the fetch parameters of a partition.
type FetchParams struct {
	Offset, LogStart              int64
	LeaderEpoch, LastFetchedEpoch int32
	MaxBytes                      int32
}

// ParamsOf returns the fetch parameters in a request.
func ParamsOf(p *kmsg.FetchRequestTopicPartition) FetchParams {
	return FetchParams{
		Offset: p.FetchOffset, LogStart: p.LogStartOffset, MaxBytes: p.PartitionMaxBytes,
		LeaderEpoch: p.CurrentLeaderEpoch, LastFetchedEpoch: p.LastFetchedEpoch,
	}
}

// Part is a partition of a session (Kafka's CachedPartition).
type Part struct {
	Key
	FetchParams
	Read         any   // belongs to the reader of the session, which needs not prepare unchanged partitions again
	hw, logStart int64 // as in the last response; -1 at first
	prev, next   *Part
	place        uint64 // increases along the list
}

// Next returns the partition after this one, nil after the last.
func (p *Part) Next() *Part { return p.next }

// Compare orders the partitions of a session as they are read.
func (p *Part) Compare(o *Part) int { return cmp.Compare(p.place, o.place) }

// UpdateResponse reports whether a response must contain the partition, and stores the offsets
// that it contains (CachedPartition.maybeUpdateResponseData). hasData is set for records, an
// error, a diverging epoch or a preferred replica.
func (p *Part) UpdateResponse(hw, logStart int64, hasData bool) bool {
	changed := p.HasChanged(hw, logStart, hasData)
	p.hw, p.logStart = hw, logStart
	return changed
}

// HasChanged returns what UpdateResponse returns, and stores nothing.
func (p *Part) HasChanged(hw, logStart int64, hasData bool) bool {
	return hasData || p.hw != hw || p.logStart != logStart
}

// Session is one fetch session.
type Session struct {
	ID    int32
	Epoch int32 // epoch that the next request must have
	ByID  bool  // requests identify topics by id

	follower      bool // the client is a follower; Kafka: privileged
	evictable     bool // was used after the age of evictAfter, so more important sessions may replace it
	created, used clock.Instant
	index         int // index in Cache.list

	parts       map[Key]*Part
	first, last *Part
	places      uint64
	bytes       int
}

// Len is the number of partitions.
func (s *Session) Len() int { return len(s.parts) }

// First returns the partition that is read first, nil without partitions.
func (s *Session) First() *Part { return s.first }

// Find returns a partition, nil if the session does not have it.
func (s *Session) Find(k Key) *Part { return s.parts[k] }

// Add adds a partition or changes its fetch parameters.
func (s *Session) Add(k Key, a FetchParams) *Part {
	p := s.parts[k]
	if p == nil {
		p = &Part{Key: k, hw: -1, logStart: -1}
		s.parts[k] = p
		s.append(p)
		s.bytes += sizeOf(k)
	}
	p.FetchParams = a
	return p
}

func (s *Session) remove(k Key) {
	if p := s.parts[k]; p != nil {
		delete(s.parts, k)
		s.unlink(p)
		s.bytes -= sizeOf(k)
	}
}

// MoveToEnd moves a partition whose records were sent to the end of the list. Otherwise the size
// limits of a response could exclude other partitions permanently.
func (s *Session) MoveToEnd(p *Part) {
	if p != s.last && s.parts[p.Key] == p {
		s.unlink(p)
		s.append(p)
	}
}

func (s *Session) append(p *Part) {
	s.places++
	p.prev, p.next, p.place = s.last, nil, s.places
	if s.last != nil {
		s.last.next = p
	} else {
		s.first = p
	}
	s.last = p
}

func (s *Session) unlink(p *Part) {
	if p.prev != nil {
		p.prev.next = p.next
	} else {
		s.first = p.next
	}
	if p.next != nil {
		p.next.prev = p.prev
	} else {
		s.last = p.prev
	}
	p.prev, p.next = nil, nil
}

// sizeOf returns the approximate memory of a partition, including its map entry.
func sizeOf(k Key) int { return 224 + len(k.Topic) }
