package quota

// Changes counts the partitions that one request creates and deletes (ControllerMutationQuota).
type Changes struct {
	windows Windows
	bucket  *bucket
	limit   float64
	strict  bool

	throttle, since int64 // the last throttle time and when it was computed, in ms
}

// Changes returns the quota for one request of a client. Strict quotas reject changes, others only
// throttle the client afterwards.
func (c *Clients) Changes(who Client, strict bool, now int64) *Changes {
	s, limit := c.find(who, now)
	return &Changes{windows: c.windows, bucket: &s.changes, limit: limit, strict: strict}
}

// Use records changes of n partitions. It returns false if the quota forbids them.
func (q *Changes) Use(n int, now int64) bool {
	if !q.strict {
		q.bucket.take(q.windows, q.limit, float64(n), now)
	}
	if tokens := q.bucket.refill(q.windows, q.limit, now); tokens < 0 {
		q.throttle, q.since = round(-tokens/q.limit*1000), now
		return !q.strict
	}
	if q.strict {
		q.bucket.take(q.windows, q.limit, float64(n), now)
	}
	return true
}

// ThrottleTime returns for how long the client must be throttled, if the response is sent now.
func (q *Changes) ThrottleTime(now int64) int32 {
	if q.throttle == 0 {
		return 0
	}
	return max(0, int32(q.throttle-(now-q.since)))
}
