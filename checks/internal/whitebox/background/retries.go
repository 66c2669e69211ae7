package background

import (
	"trial/checks"
	"trial/clock"
)

// OnRetries checks V15. A client of the idle cluster has repeated a request at all brokers since an instant, and each
// response had a transient error. what names the request and the errors; it is empty if the client repeats nothing.
func (c *Checker) OnRetries(now, since clock.Instant, client, what string) {
	rule := c.f.Rule("V15")
	if rule.Evaluated++; what != "" && now > since.Add(limit+c.Retries) {
		rule.Fail(-1, now, nil, "%s has repeated a request at all brokers of the idle cluster since %v: %s", client, since, checks.Words(what))
	}
}
