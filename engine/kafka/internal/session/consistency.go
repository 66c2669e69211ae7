package session

// Inconsistency describes an invariant that the cache breaks between two events, or returns "".
func (c *Cache) Inconsistency() string {
	total := 0
	for i, s := range c.list {
		var prev *Part
		n, bytes := 0, 0
		for p := s.first; p != nil; prev, p = p, p.next {
			if p.prev != prev || prev != nil && prev.place >= p.place {
				return "the partitions of a fetch session are not in order"
			}
			n, bytes = n+1, bytes+sizeOf(p.Key)
		}
		if s.index != i || c.byID[s.ID] != s || s.last != prev || n != len(s.parts) || bytes != s.bytes {
			return "a fetch session differs from its index or its size"
		}
		total += bytes
	}
	if total != c.bytes || len(c.list) != len(c.byID) || len(c.list) > c.slots {
		return "the fetch sessions are miscounted, or too many"
	}
	return ""
}
