package access

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/view"
)

// state is the result of the committed metadata below an offset. It does not change.
type state struct {
	end         int64
	acls        []*view.ACLAdded
	credentials []*view.CredentialSet
	tokens      []*view.TokenSet
	quotas      []*view.QuotaSet
	quotasSince int64 // end of the first state with these quotas
}

// next returns the state after the record of a fact. It returns nil for other facts, and for a record that s contains.
func (s *state) next(f engine.Fact) *state {
	switch f := f.(type) {
	case view.ACLAdded:
		return s.with(f.Offset, func(n *state) { n.acls = append(slices.Clip(s.acls), &f) })
	case view.ACLRemoved:
		return s.with(f.Offset, func(n *state) {
			n.acls = replace(s.acls, nil, true, func(e *view.ACLAdded) bool { return e.ID == f.ID })
		})
	case view.CredentialSet:
		return s.with(f.Offset, func(n *state) {
			n.credentials = replace(s.credentials, &f, f.Removed, func(e *view.CredentialSet) bool { return e.User == f.User && e.Mechanism == f.Mechanism })
		})
	case view.TokenSet:
		return s.with(f.Offset, func(n *state) {
			n.tokens = replace(s.tokens, &f, f.Removed, func(e *view.TokenSet) bool { return e.ID == f.ID })
		})
	case view.QuotaSet:
		return s.with(f.Offset, func(n *state) {
			n.quotasSince, n.quotas = n.end, replace(s.quotas, &f, f.Removed, func(e *view.QuotaSet) bool { return sameQuota(e, &f) })
		})
	}
	return nil
}

func (s *state) with(offset int64, change func(*state)) *state {
	if offset < s.end {
		return nil
	}
	n := *s
	n.end = offset + 1
	change(&n)
	return &n
}

// replace returns a copy of a list without the elements that match, and with e unless removed is true.
func replace[T any](list []*T, e *T, removed bool, matches func(*T) bool) []*T {
	if list = slices.DeleteFunc(slices.Clone(list), matches); !removed {
		list = append(list, e)
	}
	return list
}

func sameQuota(a, b *view.QuotaSet) bool {
	return a.User == b.User && a.ClientID == b.ClientID && a.Quota == b.Quota
}

func find[T any](list []*T, matches func(*T) bool) *T {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i]
	}
	return nil
}

func (s *state) credential(user string, mechanism int8) *view.CredentialSet {
	return find(s.credentials, func(e *view.CredentialSet) bool { return e.User == user && e.Mechanism == mechanism })
}
