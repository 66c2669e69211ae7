package workload

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/engine"
	"trial/engine/kafka/setup"
	"trial/internal/data/xslices"
)

// User is a user of the cluster.
type User struct {
	Name, Password string
	Busy           bool // a client of the plan runs as this user
}

// otherPassword is the second password that an access admin may give to a user.
func (u *User) otherPassword() string { return u.Password + "-2" }

// users returns the users that are busy, or the others.
func (r *Run) users(busy bool) []User {
	return xslices.Filter(r.Users, func(u User) bool { return u.Busy == busy })
}

// ChangeAccess makes a change with an admin client. It ends at the first error. The removal of a credential that does
// not exist is no error. salts has the random numbers.
func ChangeAccess(a *client.Admin, c setup.Change, salts *engine.Stream, done func(client.AdminReply)) {
	requests := c.Requests(salts.Fill)
	var next func()
	next = func() {
		req := requests[0]
		a.ChangeAccess(req, func(r client.AdminReply) {
			if requests = requests[1:]; len(requests) > 0 && (r.Err == nil || r.Code == kerr.ResourceNotFound.Code) {
				next()
				return
			}
			done(r)
		})
	}
	next()
}

// AccessAdminSettings are the settings of an access admin.
type AccessAdminSettings struct {
	// Revoke means that the users of other clients lose permissions for a while, before Until.
	Revoke bool
}

// accessAdmin changes the ACLs, passwords and quotas of the users that no client of the plan has. Probers use these.
type accessAdmin struct {
	adminBase
	cfg   AccessAdminSettings
	added []setup.Change // ACLs and quotas that this incarnation may remove
	turn  int            // of the busy user whose permissions are restored next
}

// The resources of probers. Some names are prefixes of others.
var (
	probedGroups = []string{"probe", "probe-1", "probe-12"}
	probedTxns   = []string{"probe", "probe-x"}
	probedTopics = []string{"probe", "probe-t"} // they do not exist
)

// probedTopic returns the name of a topic that exists, or of one that does not.
func (p *program) probedTopic() string {
	if p.rng.Chance(1, 3) {
		return pick(p.rng, probedTopics)
	}
	return p.topicName(p.rng.Pick(p.numTopics()))
}

func pick[T any](s *engine.Stream, list []T) T { return list[s.Pick(len(list))] }

// maxAdded is the number of ACLs and quotas from which each change is a removal.
const maxAdded = 30

func (w *accessAdmin) begin() {
	c, ok := w.choose()
	if !ok {
		return
	}
	done := w.invoke(c.String())
	ChangeAccess(w.a, c, w.rng, func(r client.AdminReply) {
		done(r)
		if w.over() && r.Err != nil {
			w.turn--
		}
		w.pause(w.begin)
	})
}

// choose returns the next change. After Until it only restores permissions, repeatedly, because a request
// without a response may still take effect.
func (w *accessAdmin) choose() (c setup.Change, ok bool) {
	busy, free := w.run.users(true), w.run.users(false)
	if !w.cfg.Revoke {
		busy = nil
	}
	switch {
	case w.over() && len(busy) > 0:
		w.turn++
		return setup.Change{ACL: revocation(&busy[w.turn%len(busy)]), Remove: true}, true
	case len(busy) > 0 && (len(free) == 0 || w.rng.Chance(1, 6)):
		c = setup.Change{ACL: revocation(&busy[w.rng.Pick(len(busy))]), Remove: w.rng.Chance(2, 3)}
		if !c.Remove {
			c.ACL.Operations = []kmsg.ACLOperation{pick(w.rng, c.ACL.Operations)}
		}
		return c, true
	case w.over() || len(free) == 0:
		return c, false
	case w.rng.Chance(int64(len(w.added)), maxAdded):
		i := w.rng.Pick(len(w.added))
		c, w.added[i] = w.added[i], w.added[0]
		w.added, c.Remove = w.added[1:], true
		return c, true
	}
	u := pick(w.rng, free)
	switch w.rng.Pick(10) {
	case 0:
		return setup.Change{User: &setup.User{Name: u.Name, Password: pick(w.rng, []string{u.Password, u.otherPassword()})}, Remove: w.rng.Chance(1, 4)}, true
	case 1, 2:
		c.Quota = w.quota(&u)
	default:
		c.ACL = w.acl(&u)
	}
	w.added = append(w.added, c)
	return c, true
}

// revocation returns the ACL that stops the clients of a user.
func revocation(u *User) *setup.ACL {
	return &setup.ACL{Deny: true, Principal: "User:" + u.Name, Type: kmsg.ACLResourceTypeTopic, Name: "*",
		Operations: []kmsg.ACLOperation{kmsg.ACLOperationRead, kmsg.ACLOperationWrite, kmsg.ACLOperationDescribe}}
}

// acl returns a random ACL for a user. It cannot affect busy users: only ACLs that allow are for everybody.
func (w *accessAdmin) acl(u *User) *setup.ACL {
	a := &setup.ACL{Deny: w.rng.Chance(1, 4), Principal: "User:" + u.Name}
	if !a.Deny && w.rng.Chance(1, 8) {
		a.Principal = "User:*"
	}
	ops := []kmsg.ACLOperation{kmsg.ACLOperationAll, kmsg.ACLOperationDescribe}
	switch w.rng.Pick(6) {
	case 0:
		a.Type, a.Name = kmsg.ACLResourceTypeCluster, setup.ClusterName
		ops = append(ops, kmsg.ACLOperationCreate, kmsg.ACLOperationAlter, kmsg.ACLOperationIdempotentWrite)
	case 1:
		a.Type, a.Name = kmsg.ACLResourceTypeGroup, pick(w.rng, probedGroups)
		ops = append(ops, kmsg.ACLOperationRead, kmsg.ACLOperationDelete)
	case 2:
		a.Type, a.Name = kmsg.ACLResourceTypeTransactionalId, pick(w.rng, probedTxns)
		ops = append(ops, kmsg.ACLOperationWrite)
	default:
		a.Type, a.Name = kmsg.ACLResourceTypeTopic, w.probedTopic()
		ops = append(ops, kmsg.ACLOperationRead, kmsg.ACLOperationWrite, kmsg.ACLOperationCreate, kmsg.ACLOperationDelete, kmsg.ACLOperationAlter,
			kmsg.ACLOperationDescribeConfigs, kmsg.ACLOperationAlterConfigs)
	}
	if a.Operations = []kmsg.ACLOperation{pick(w.rng, ops)}; a.Type != kmsg.ACLResourceTypeCluster {
		if a.Prefixed = w.rng.Chance(1, 3); !a.Prefixed && w.rng.Chance(1, 4) {
			a.Name = "*"
		}
	}
	return a
}

// quota returns a quota that a prober exceeds with a few requests.
func (w *accessAdmin) quota(u *User) *setup.Quota {
	q := &setup.Quota{User: u.Name}
	if w.rng.Chance(1, 3) {
		q.ClientID = pick(w.rng, []string{setup.Default, w.run.name(Prober.String())})
	}
	q.Limits = []setup.Limit{setup.Whole(pick(w.rng, []string{"producer_byte_rate", "consumer_byte_rate"}), w.rng.Between(100, 1000))}
	return q
}

func (w *accessAdmin) finished() bool { return true }
