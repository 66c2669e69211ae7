package quota

import "math"

// Limit is the value of a quota, per second.
type Limit float64

// LimitOf returns the limit whose bits are in a metadata record.
func LimitOf(bits uint64) Limit { return Limit(math.Float64frombits(bits)) }

// Entity is what a quota applies to: a user, a client id, or both together.
type Entity struct{ User, ClientID Part }

// Part is one part of an Entity.
type Part struct {
	kind kind
	name string
}

type kind uint8

const (
	absent kind = iota
	everyOther
	one
)

// Default is the part for all names that have no quota of their own.
var Default = Part{kind: everyOther}

// Named is the part for one name.
func Named(name string) Part { return Part{one, name} }

// level says which parts an entity has.
type level uint8

const (
	clientLevel level = 1 << iota
	userLevel
	bothLevel
)

func (e Entity) level() level {
	switch {
	case e.User.kind != absent && e.ClientID.kind != absent:
		return bothLevel
	case e.User.kind != absent:
		return userLevel
	}
	return clientLevel
}

// Client is a user, a client id, or both: all connections with an equal Client share one quota.
type Client struct{ User, ID string }

// limits are the quotas of one kind.
type limits struct {
	set    map[Entity]Limit
	levels level // of all entities in set
}

func newLimits(set map[Entity]Limit) limits {
	l := limits{set: set}
	for e := range set { // unordered: the result is a union
		l.levels |= e.level()
	}
	return l
}

// shared returns with whom a client shares its quota (ClientQuotaManager.DefaultQuotaCallback.quotaMetricTags).
// The most specific entity decides: first user and client id, then the user, then the client id.
func (l *limits) shared(c Client) Client {
	switch l.levels {
	case 0, clientLevel:
		return Client{ID: c.ID}
	case userLevel:
		return Client{User: c.User}
	case bothLevel:
		return c
	}
	user, id := Named(c.User), Named(c.ID)
	switch {
	case l.has(user, id), l.has(user, Default):
		return c
	case l.has(user, Part{}):
		return Client{User: c.User}
	case l.has(Default, id), l.has(Default, Default):
		return c
	case l.has(Default, Part{}):
		return Client{User: c.User}
	}
	return Client{ID: c.ID}
}

func (l *limits) has(user, id Part) bool {
	_, ok := l.set[Entity{user, id}]
	return ok
}

// of returns the quota for a result of shared (quotaLimit).
func (l *limits) of(c Client) (limit float64, ok bool) {
	user, id := Named(c.User), Named(c.ID)
	var order []Entity
	switch {
	case c.User != "" && c.ID != "":
		order = []Entity{{user, id}, {user, Default}, {Default, id}, {Default, Default}}
	case c.User != "":
		order = []Entity{{User: user}, {User: Default}}
	case c.ID != "":
		order = []Entity{{ClientID: id}, {ClientID: Default}}
	}
	for _, e := range order {
		if limit, ok := l.set[e]; ok {
			return float64(limit), true
		}
	}
	return 0, false
}
