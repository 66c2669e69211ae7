package scripted

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/engine/kafka/setup"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// RunAs makes the clients with these names log in as a user, when they are started.
func (s *Clients) RunAs(user string, clients ...string) error {
	if _, ok := s.w.FindUser(user); !ok && user != plan.SuperUser {
		return s.w.Plan.UnknownUser(user)
	}
	for _, name := range clients {
		if s.w.HasNode(name) {
			return fmt.Errorf("client %s has started already; set its user before that", name)
		}
		s.w.RunAs[name] = user
	}
	return nil
}

// CheckUser returns an error if the cluster has ACLs and a client with this name would be the super user by default.
func (s *Clients) CheckUser(name string) error {
	if _, ok := s.w.FindUser(name); ok || s.w.RunAs[name] != "" || !s.w.Plan.Secured() || !s.w.Plan.Authorizes() {
		return nil
	}
	return fmt.Errorf("client %s has no user: give it the name of one, or call RunAs(USER, %q) first; the super user is %q", name, name, plan.SuperUser)
}

// AsSuperUser is an option of Clients.Admin. The admin then logs in as the super user, even if a user has its name.
func (s *Clients) AsSuperUser(cfg *client.AdminConfig) {
	if s.w.Plan.Secured() {
		cfg.Login = world.SuperLogin
	}
}

// ChangeAccess changes an ACL, a user or a quota, unless err says why it is not valid.
func (a *Admin) ChangeAccess(change setup.Change, err error) *Asked {
	if err != nil {
		return &Asked{What: "change of access", Outcome: history.Fail, Err: err, Offset: -1, At: a.s.w.Now()}
	}
	return a.change(change.String(), errorIf(change.User != nil && change.Remove, kerr.ResourceNotFound), func(c *client.Admin, done func(client.AdminReply)) {
		workload.ChangeAccess(c, change, a.s.salts, func(r client.AdminReply) {
			if change.User != nil && !change.Remove && r.Err == nil {
				a.s.w.NotePassword(change.User.Name, change.User.Password)
			}
			done(r)
		})
	})
}
