package session

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
)

func newCache(slots int) *Cache { return NewCache(slots, engine.NewStream(1, "ids")) }

// open creates a session with n partitions of topic "t".
func (c *Cache) open(t *testing.T, now clock.Instant, follower bool, n int) *Session {
	t.Helper()
	s := c.Open(now, follower, false, n)
	if s == nil {
		return nil
	}
	for i := range int32(n) {
		s.Add(Key{Topic: "t", Partition: i}, FetchParams{Offset: 7, LeaderEpoch: 3}).UpdateResponse(10, 0, false)
	}
	if c.CheckSize(s) != s.ID || s.ID <= 0 {
		t.Fatalf("session %d", s.ID)
	}
	return s
}

func incremental(s *Session, epoch int32) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.SessionID, req.SessionEpoch = 12, s.ID, epoch
	return req
}

func addFetch(req *kmsg.FetchRequest, topic string, partition int32, offset int64) {
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset = partition, offset
	req.Topics = append(req.Topics, kmsg.FetchRequestTopic{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{p}})
}

func addForgotten(req *kmsg.FetchRequest, topic string, partitions ...int32) {
	req.ForgottenTopics = append(req.ForgottenTopics, kmsg.FetchRequestForgottenTopic{Topic: topic, Partitions: partitions})
}

func fetchOffsets(s *Session) map[int32]int64 {
	m := map[int32]int64{}
	for p := s.First(); p != nil; p = p.Next() {
		m[p.Partition] = p.Offset
	}
	return m
}

func TestSessionRequiresTheNextEpoch(t *testing.T) {
	c := newCache(10)
	s := c.open(t, 0, false, 3)
	req := incremental(s, 1)
	addFetch(req, "t", 1, 9)
	addFetch(req, "u", 5, 1)
	addForgotten(req, "t", 0)
	got, code := c.Resume(0, req)
	if got != s || code != 0 || s.Epoch != 2 {
		t.Fatalf("%v, code %d", got, code)
	}
	if m := fetchOffsets(s); len(m) != 3 || m[1] != 9 || m[2] != 7 || m[5] != 1 {
		t.Errorf("the session fetches %v", m)
	}
	for _, row := range []struct {
		id, epoch int32
		version   int16
		want      *kerr.Error
	}{
		{s.ID, 1, 12, kerr.InvalidFetchSessionEpoch},
		{s.ID, 3, 12, kerr.InvalidFetchSessionEpoch},
		{s.ID ^ 1, 2, 12, kerr.FetchSessionIDNotFound},
		{s.ID, 2, 13, kerr.FetchSessionTopicIDError},
	} {
		req := incremental(s, row.epoch)
		req.SessionID, req.Version = row.id, row.version
		if _, code := c.Resume(0, req); code != row.want.Code {
			t.Errorf("%+v: code %d", row, code)
		}
	}
	if s.Epoch != 2 || len(fetchOffsets(s)) != 3 {
		t.Error("a rejected request changed the session")
	}
}

func TestSessionEndsWithItsLastPartition(t *testing.T) {
	c := newCache(10)
	s := c.open(t, 0, false, 2)
	req := incremental(s, 1)
	addForgotten(req, "t", 0, 1, 2)
	if got, code := c.Resume(0, req); got != nil || code != 0 || c.Len() != 0 || c.bytes != 0 {
		t.Errorf("%v, code %d, %d sessions of %d bytes", got, code, c.Len(), c.bytes)
	}
}

func TestResponseContainsOnlyChangedPartitions(t *testing.T) {
	s := newCache(1).open(t, 0, false, 1)
	p := s.First()
	for i, row := range []struct {
		hw, start int64
		notable   bool
		want      bool
	}{
		{10, 0, false, false}, {11, 0, false, true}, {11, 0, false, false}, {11, 2, false, true},
		{11, 2, true, true}, {11, 2, false, false}, {-1, -1, true, true}, {11, 2, false, true},
	} {
		if got := p.UpdateResponse(row.hw, row.start, row.notable); got != row.want {
			t.Errorf("step %d: %v", i, got)
		}
	}
}

func TestPartitionsWithRecordsMoveToTheEnd(t *testing.T) {
	s := newCache(1).open(t, 0, false, 3)
	s.MoveToEnd(s.First())
	s.MoveToEnd(s.First().Next())
	var order []int32
	for p := s.First(); p != nil; p = p.Next() {
		order = append(order, p.Partition)
	}
	if len(order) != 3 || order[0] != 1 || order[1] != 0 || order[2] != 2 {
		t.Errorf("order %v", order)
	}
}

func TestEpochAfterTheLargestIsOne(t *testing.T) {
	if Next(Initial) != 1 || Next(1<<31-1) != 1 {
		t.Error("the epoch after the largest one is not 1")
	}
}

// The rules of FetchSessionCacheShard.tryEvict.
func TestEviction(t *testing.T) {
	const young, old = 10 * clock.Second, evictAfter + clock.Second
	type was struct {
		follower bool
		size     int
		touched  clock.Duration // time of its last use, after its creation at 0
	}
	for _, row := range []struct {
		name     string
		there    was
		now      clock.Duration
		follower bool
		size     int
		want     bool
	}{
		{"a follower replaces a consumer", was{false, 9, young}, young, true, 1, true},
		{"a follower does not replace a follower", was{true, 1, young}, young, true, 9, false},
		{"a consumer does not replace a consumer", was{false, 1, young}, young, false, 9, false},
		{"after two minutes, more partitions replace fewer", was{false, 1, old}, old, false, 9, true},
		{"fewer partitions do not replace more", was{false, 9, old}, old, false, 1, false},
		{"a consumer does not replace an active follower", was{true, 1, old}, old, false, 9, false},
		{"any session replaces an unused one", was{true, 9, 0}, old, false, 1, true},
	} {
		c := newCache(1)
		s := c.open(t, 0, row.there.follower, row.there.size)
		if row.there.touched > 0 {
			if _, code := c.Resume(clock.Instant(row.there.touched), incremental(s, 1)); code != 0 {
				t.Fatal(code)
			}
		}
		got := c.open(t, clock.Instant(row.now), row.follower, row.size)
		if (got != nil) != row.want || c.Len() != 1 || c.Evictions != map[bool]int64{true: 1}[row.want] {
			t.Errorf("%s: %v, %d sessions, %d evictions", row.name, got != nil, c.Len(), c.Evictions)
		}
	}
}

func TestWithoutSlotsThereAreNoSessions(t *testing.T) {
	if newCache(0).open(t, 0, true, 1) != nil {
		t.Error("opened a session without slots")
	}
}

// If a client adds partitions without limit, it loses its session, and the broker does not run
// out of memory.
func TestSessionMemoryIsLimited(t *testing.T) {
	c := newCache(10)
	s := c.open(t, 0, false, 1)
	long := string(make([]byte, 1<<15))
	for n := int32(0); ; n++ {
		req := incremental(s, s.Epoch)
		for i := range int32(100) {
			addFetch(req, long, n*100+i, 0)
		}
		_, code := c.Resume(0, req)
		if c.bytes > maxBytes {
			t.Fatalf("%d bytes", c.bytes)
		}
		if code == kerr.FetchSessionIDNotFound.Code {
			break
		}
		if code != 0 || n > 100 {
			t.Fatalf("code %d after %d requests", code, n)
		}
	}
	if c.Len() != 0 || c.bytes != 0 || c.open(t, 0, false, 1) == nil {
		t.Errorf("%d sessions of %d bytes are left, or there is no room", c.Len(), c.bytes)
	}
	if c.Open(0, true, true, maxBytes) != nil {
		t.Error("opened a session that is too large")
	}
}
