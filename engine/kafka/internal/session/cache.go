package session

import (
	"cmp"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
)

// evictAfter is the age from which a session can be replaced by a more important one, and the
// time after which an unused session can be replaced by any new one
// (KafkaServer.MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS).
const evictAfter = 120 * clock.Second

// maxBytes limits the memory of all sessions. Kafka has no such limit: a client can add
// partitions, even ones that do not exist, until the broker is out of memory.
const maxBytes = 64 << 20

// Cache contains the fetch sessions of a broker (FetchSessionCacheShard). It needs no shards,
// because the broker has a single event loop.
type Cache struct {
	Evictions int64

	slots int // max.incremental.fetch.session.cache.slots
	ids   *engine.Stream
	list  []*Session
	byID  map[int32]*Session
	bytes int
}

// NewCache returns an empty cache. The ids of its sessions are chosen from the random stream.
func NewCache(slots int, ids *engine.Stream) *Cache {
	return &Cache{slots: slots, ids: ids, byID: map[int32]*Session{}}
}

// Len is the number of sessions.
func (c *Cache) Len() int { return len(c.list) }

// Partitions is the number of partitions in all sessions.
func (c *Cache) Partitions() int {
	n := 0
	for _, s := range c.list {
		n += s.Len()
	}
	return n
}

// Open creates a session for size partitions. The caller adds them and then calls CheckSize.
// Open returns nil if there is no free slot or memory.
func (c *Cache) Open(now clock.Instant, follower, byID bool, size int) *Session {
	if size > (maxBytes-c.bytes)/sizeOf(Key{}) || len(c.list) >= c.slots && !c.evict(now, follower, size) {
		return nil
	}
	s := &Session{
		ID: c.newID(), Epoch: Next(Initial), ByID: byID, follower: follower, created: now, used: now,
		index: len(c.list), parts: make(map[Key]*Part, size),
	}
	c.list = append(c.list, s)
	c.byID[s.ID] = s
	return s
}

// CheckSize counts the memory of a session after its partitions were added, and returns its id.
// It returns 0 and removes the session if it is too large.
func (c *Cache) CheckSize(s *Session) int32 {
	c.bytes += s.bytes
	if c.bytes > maxBytes {
		c.remove(s)
		return 0
	}
	return s.ID
}

func (c *Cache) newID() int32 {
	for {
		if id := int32(c.ids.Between(1, math.MaxInt32)); c.byID[id] == nil {
			return id
		}
	}
}

// Remove removes a session, if it exists.
func (c *Cache) Remove(id int32) {
	if s := c.byID[id]; s != nil {
		c.remove(s)
	}
}

func (c *Cache) remove(s *Session) {
	last := len(c.list) - 1
	c.list[s.index] = c.list[last]
	c.list[s.index].index = s.index
	c.list[last] = nil
	c.list = c.list[:last]
	delete(c.byID, s.ID)
	c.bytes -= s.bytes
}

// Resume processes an incremental fetch request (FetchManager.newContext). If the client has
// removed all partitions, the session is closed, and Resume returns nil with code 0.
func (c *Cache) Resume(now clock.Instant, req *kmsg.FetchRequest) (s *Session, code int16) {
	s = c.byID[req.SessionID]
	switch {
	case s == nil:
		return nil, kerr.FetchSessionIDNotFound.Code
	case s.Epoch != req.SessionEpoch:
		return nil, kerr.InvalidFetchSessionEpoch.Code
	case s.ByID != byID(req):
		return nil, kerr.FetchSessionTopicIDError.Code
	}
	was := s.bytes
	s.update(req)
	c.bytes += s.bytes - was
	if s.Len() == 0 {
		c.remove(s)
		return nil, 0
	}
	if c.bytes > maxBytes { // the client continues with full requests
		c.remove(s)
		return nil, kerr.FetchSessionIDNotFound.Code
	}
	s.used, s.evictable = now, now.Sub(s.created) > evictAfter
	s.Epoch = Next(s.Epoch)
	return s, 0
}

func byID(req *kmsg.FetchRequest) bool { return req.Version >= 13 }

// KeyOf returns the key of a partition in a request: by topic id or name, depending on the
// version.
func KeyOf(version int16, topic string, id [16]byte, partition int32) Key {
	if version >= 13 {
		return Key{ID: id, Partition: partition}
	}
	return Key{Topic: topic, Partition: partition}
}

func (s *Session) update(req *kmsg.FetchRequest) {
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			s.Add(KeyOf(req.Version, t.Topic, t.TopicID, t.Partitions[j].Partition), ParamsOf(&t.Partitions[j]))
		}
	}
	for i := range req.ForgottenTopics {
		t := &req.ForgottenTopics[i]
		for _, p := range t.Partitions {
			s.remove(KeyOf(req.Version, t.Topic, t.TopicID, p))
		}
	}
}

// evict removes a session to make room for a new one, if possible. The first choice is the
// session that was unused for the longest time, if that is more than evictAfter. Otherwise it
// is the least important session that the new one may replace, but only if the new one is more
// important. A session of a follower is more important than one of a consumer. After that, more
// partitions are more important.
func (c *Cache) evict(now clock.Instant, follower bool, size int) bool {
	var oldest, leastImportant *Session
	for _, s := range c.list {
		if oldest == nil || cmp.Or(cmp.Compare(s.used, oldest.used), cmp.Compare(s.ID, oldest.ID)) < 0 {
			oldest = s
		}
		if (s.evictable || follower && !s.follower) && (leastImportant == nil || s.compareImportance(leastImportant.follower, leastImportant.Len(), leastImportant.ID) < 0) {
			leastImportant = s
		}
	}
	switch {
	case oldest == nil:
		return false
	case now.Sub(oldest.used) > evictAfter:
		c.remove(oldest)
	case leastImportant == nil || leastImportant.compareImportance(follower, size, 0) > 0:
		return false
	default:
		c.remove(leastImportant)
	}
	c.Evictions++
	return true
}

// compareImportance compares the importance of a session with that of another one, given by its
// properties (EvictableKey).
func (s *Session) compareImportance(follower bool, size int, id int32) int {
	return cmp.Or(rank(s.follower)-rank(follower), cmp.Compare(s.Len(), size), cmp.Compare(s.ID, id))
}

func rank(follower bool) int {
	if follower {
		return 1
	}
	return 0
}
