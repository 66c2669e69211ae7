package quota

import (
	"maps"
	"math"
)

// Clients limits one kind of use, such as produced bytes per second, by user and client id
// (ClientQuotaManager).
type Clients struct {
	windows Windows
	longest int64 // limit for throttle times in ms
	limits  limits
	sensors sensors[Client]
}

// NewClients returns a Clients without quotas. With bounded, no client is throttled for longer than one
// window (ClientRequestQuotaManager).
func NewClients(w Windows, bounded bool) *Clients {
	c := &Clients{windows: w, longest: math.MaxInt64}
	if bounded {
		c.longest = w.ms()
	}
	return c
}

// Set replaces all quotas. What clients have used still counts.
func (c *Clients) Set(quotas map[Entity]Limit) { c.limits = newLimits(quotas) }

// Enabled reports whether there is any quota. Without one, nothing needs to be measured.
func (c *Clients) Enabled() bool { return c.limits.levels != 0 }

// Use records that a client has used n units at the time now, and returns for how long it must be
// throttled. Both times are in ms.
func (c *Clients) Use(who Client, n int, now int64) int32 { return c.use(who, float64(n), now) }

// UseThread records that a thread has worked for a client. The unit of these quotas is one percent of a
// thread.
func (c *Clients) UseThread(who Client, nanos int, now int64) int32 {
	return c.use(who, float64(nanos)*(100.0/1e9), now)
}

func (c *Clients) use(who Client, amount float64, now int64) int32 {
	if !c.Enabled() {
		return 0
	}
	s, limit := c.find(who, now)
	s.rate.Record(c.windows, amount, now)
	return int32(min(s.rate.ThrottleTime(c.windows, Limit(limit), now), c.longest))
}

// Return takes back n units that were recorded, but not used in the end.
func (c *Clients) Return(who Client, n int, now int64) {
	if c.Enabled() {
		s, _ := c.find(who, now)
		s.rate.Record(c.windows, float64(-n), now)
	}
}

// Most returns how much a client without earlier use may use at once (maxValueInQuotaWindow).
func (c *Clients) Most(who Client) int {
	limit, ok := c.limits.of(c.limits.shared(who))
	if limit *= float64(int64(c.windows.Num-1) * c.windows.Seconds); !ok || limit >= math.MaxInt32 {
		return math.MaxInt32
	}
	return int(limit)
}

func (c *Clients) find(who Client, now int64) (s *sensor, limit float64) {
	who = c.limits.shared(who)
	limit, ok := c.limits.of(who)
	if !ok {
		limit = math.MaxInt64
	}
	return c.sensors.get(who, now), limit
}

// sensor measures the use of one client, or of several that share a quota.
type sensor struct {
	rate    Rate
	changes bucket // used instead of rate by Changes
	used    int64
}

// sensors creates sensors at their first use, and forgets those that are not used any more.
type sensors[K comparable] struct {
	all     map[K]*sensor
	purgeAt int // size at which unused ones are removed
}

// inactive is the time in ms after which a sensor may be forgotten.
const inactive = 3600 * 1000

func (s *sensors[K]) get(key K, now int64) *sensor {
	found := s.all[key]
	if found == nil {
		if s.all == nil {
			s.all = map[K]*sensor{}
		}
		if len(s.all) >= s.purgeAt {
			maps.DeleteFunc(s.all, func(_ K, old *sensor) bool { return now-old.used > inactive })
			s.purgeAt = 2*len(s.all) + 16
		}
		found = &sensor{}
		s.all[key] = found
	}
	found.used = now
	return found
}
