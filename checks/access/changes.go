package access

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
)

// The methods of this file check A3: a confirmed change must be in the committed metadata at some time between the
// request and its response. They ignore the offset and the id in their arguments.

func (c *Checker) confirmed(r *Request, now clock.Instant, holds func(*state) bool, what string) {
	if c.a3.Evaluated++; !slices.ContainsFunc(c.span(r), holds) {
		c.fail(c.a3, r, now, nil, "got a confirmation, but the committed metadata %s", checks.Words(what))
	}
}

// ConfirmedACL checks that an entry was added, or removed.
func (c *Checker) ConfirmedACL(r *Request, now clock.Instant, want view.ACLAdded, removed bool) {
	what := "lacks the ACL "
	if removed {
		what = "still has the ACL "
	}
	c.confirmed(r, now, func(s *state) bool {
		return removed != slices.ContainsFunc(s.acls, func(e *view.ACLAdded) bool {
			want.Offset, want.ID = e.Offset, e.ID
			return *e == want
		})
	}, what+describe(&want))
}

// ConfirmedCredential checks that a credential with a salt was set, or that a credential was removed.
func (c *Checker) ConfirmedCredential(r *Request, now clock.Instant, want view.CredentialSet) {
	c.confirmed(r, now, func(s *state) bool {
		e := s.credential(want.User, want.Mechanism)
		return want.Removed && e == nil || !want.Removed && e != nil && e.Salt == want.Salt
	}, "lacks the change of the credential of "+want.User)
}

// ConfirmedQuota checks that a quota was set, or removed.
func (c *Checker) ConfirmedQuota(r *Request, now clock.Instant, want view.QuotaSet) {
	c.confirmed(r, now, func(s *state) bool {
		e := find(s.quotas, func(e *view.QuotaSet) bool { return sameQuota(e, &want) })
		return want.Removed && e == nil || !want.Removed && e != nil && e.Value == want.Value
	}, "lacks the change of "+want.Quota)
}
