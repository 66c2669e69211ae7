package access

import (
	"math"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
)

// The quotas of bytes.
const (
	ProducerRate = "producer_byte_rate"
	ConsumerRate = "consumer_byte_rate"
)

// quota returns the most specific quota of a kind that applies to a client, or nil (ClientQuotaManager).
func (s *state) quota(kind string, r *Request) *view.QuotaSet {
	others := view.QuotaName{Default: true}
	for _, user := range []view.QuotaName{{Name: strings.TrimPrefix(r.Principal, "User:")}, others, {}} {
		for _, id := range []view.QuotaName{{Name: r.ClientID}, others, {}} {
			if q := find(s.quotas, func(q *view.QuotaSet) bool { return q.Quota == kind && q.User == user && q.ClientID == id }); q != nil {
				return q
			}
		}
	}
	return nil
}

// usageKey identifies the use of one client. Clients that share a quota use at least as much as each of them.
type usageKey struct{ kind, principal, clientID string }

// usage is what a client has recently transferred through one process, while the quotas did not change.
type usage struct {
	quotasSince int64
	transfers   []transfer
	bytes       int64
}

type transfer struct {
	at    clock.Instant
	bytes int64
}

// Transferred checks A5 for a response to a produce or fetch request. kind is ProducerRate or ConsumerRate, and bytes
// are those of the records. The request has arrived at the given time.
func (c *Checker) Transferred(r *Request, arrived, now clock.Instant, kind string, bytes int64, throttled bool) {
	span := c.span(r)
	limits := func(s *state) bool { return s.quota(kind, r) != nil || s.quota("request_percentage", r) != nil }
	if c.a5.Evaluated++; throttled && !slices.ContainsFunc(span, limits) {
		c.fail(c.a5, r, now, nil, "was throttled although no quota applies to it")
	}
	last := span[len(span)-1]
	q := last.quota(kind, r)
	if q == nil || span[0].quotasSince != last.quotasSince || r.ClientID == "" {
		return
	}
	key := usageKey{kind, r.Principal, r.ClientID}
	u := r.node.usage[key]
	if u == nil || u.quotasSince != last.quotasSince {
		if r.node.usage == nil {
			r.node.usage = map[usageKey]*usage{}
		}
		u = &usage{quotasSince: last.quotasSince}
		r.node.usage[key] = u
	}
	// The broker measured at some time between arrival and now. Its rate covers at most one window more than
	// quota.window.num. It contains at least the transfers of one window less.
	for len(u.transfers) > 0 && now.Sub(u.transfers[0].at) >= c.cfg.Window*clock.Duration(c.cfg.Windows-1) {
		u.bytes -= u.transfers[0].bytes
		u.transfers = u.transfers[1:]
	}
	before := u.bytes
	if !throttled || kind == ProducerRate { // a throttled fetch is not counted
		u.bytes += bytes
		u.transfers = append(u.transfers, transfer{arrived, bytes})
	}
	rate := int64(math.Float64frombits(q.Value))
	if seconds := int64(c.cfg.Window/clock.Second) * (c.cfg.Windows + 1); !throttled && now == arrived && (before+bytes)/seconds > rate+rate/100 {
		c.fail(c.a5, r, now, nil, "was not throttled after %d bytes in less than %d s, although it has %s=%d", before+bytes, seconds, checks.Words(kind), rate)
	}
}
