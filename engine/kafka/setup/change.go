package setup

import "github.com/twmb/franz-go/pkg/kmsg"

// Change sets or removes a user, an ACL or a quota in a running cluster. One of the pointers is not nil.
type Change struct {
	User   *User
	ACL    *ACL
	Quota  *Quota
	Remove bool
}

// String describes the change, without a password.
func (c Change) String() string {
	verb := "set "
	if c.Remove {
		verb = "remove "
	}
	switch {
	case c.User != nil:
		return verb + "user " + quote(c.User.Name)
	case c.ACL != nil:
		return verb + "ACL " + c.ACL.String()
	}
	return verb + "quota " + c.Quota.String()
}

// Requests returns the requests of the change. A user needs one for each mechanism, because Kafka rejects a request
// that names a user twice. random fills salts.
func (c Change) Requests(random func([]byte)) []kmsg.Request {
	switch {
	case c.ACL != nil && c.Remove:
		return []kmsg.Request{&kmsg.DeleteACLsRequest{Filters: c.ACL.Filters()}}
	case c.ACL != nil:
		return []kmsg.Request{&kmsg.CreateACLsRequest{Creations: c.ACL.Creations()}}
	case c.Quota != nil:
		return []kmsg.Request{&kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{c.Quota.Entry(c.Remove)}}}
	}
	var out []kmsg.Request
	for _, mechanism := range Mechanisms {
		req := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
		if c.Remove {
			req.Deletions = append(req.Deletions, kmsg.AlterUserSCRAMCredentialsRequestDeletion{Name: c.User.Name, Mechanism: mechanism})
		} else {
			req.Upsertions = append(req.Upsertions, c.User.Upsertion(mechanism, random))
		}
		out = append(out, req)
	}
	return out
}
