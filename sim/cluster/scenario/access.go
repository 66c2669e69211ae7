package scenario

import (
	"fmt"
	"strconv"

	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/engine/kafka/setup"
	"trial/sim/cluster/plan"
)

// accessWorkload chooses the workload of the scenario access: the mixed one, or one with groups and transactions.
func accessWorkload(p *plan.Plan, s *engine.Stream) {
	if quick(p, s); s.Chance(1, 2) {
		transactions(p, s)
	}
	probedUsers(p, s)
}

// probedUsers adds the users of probers.
func probedUsers(p *plan.Plan, s *engine.Stream) {
	for _, name := range []string{"ann", "bob", "c=y,d"}[:s.Between(1, 3)] {
		p.Users = append(p.Users, plan.User{Name: name, Password: "secret"})
	}
	if s.Chance(1, 2) { // nodes that were away get their ACLs from a snapshot
		frequentSnapshots(p, s)
	}
}

func frequentSnapshots(p *plan.Plan, s *engine.Stream) {
	p.Offer("metadata.log.max.record.bytes.between.snapshots", strconv.FormatInt(s.Between(1500, 3000), 10))
	p.Offer("metadata.max.retention.bytes", "1000")
	p.Offer("internal.metadata.log.segment.bytes", "1500")
}

// drawAccess gives the clients of a plan users with the permissions that they need. It adds an admin who changes the
// permissions, passwords and quotas of other users, and probers that log in as these.
func (o *Options) drawAccess(p *plan.Plan, s *engine.Stream) {
	if o.NoClients {
		return
	}
	mechanisms := []string{client.Plain, client.ScramSHA256, client.ScramSHA256, client.ScramSHA512, client.OAuthBearer, plan.TLS}
	for i := range p.Clients {
		if c := &p.Clients[i]; len(needs(p, c)) > 0 && s.Chance(5, 6) {
			u := plan.User{Name: "user-" + c.Name, Password: "secret-" + c.Name, Mechanism: mechanisms[s.Pick(len(mechanisms))]}
			if u.Mechanism == plan.TLS {
				u.Name, u.Password = "CN="+c.Name+",O=Trial", ""
			} else if u.Mechanism == client.OAuthBearer {
				u.Password = ""
			}
			c.User, p.Users = u.Name, append(p.Users, u)
			for _, need := range needs(p, c) {
				a, _ := setup.ParseACL("allow " + strconv.Quote(u.Name) + " " + need) // Validate reports errors
				p.ACLs = append(p.ACLs, a.String())
			}
		}
	}
	p.ACLs = append(p.ACLs, "allow ann read,write topic *")
	if s.Chance(1, 2) {
		p.Quotas = append(p.Quotas, fmt.Sprintf("user ann producer_byte_rate=%d consumer_byte_rate=%d", s.Between(100, 1000), s.Between(100, 1000)))
	}
	drawAccessSettings(p, s)
	admin := addAccessClient(p, workload.AccessAdmin, int(s.Between(50, 600)))
	if s.Chance(1, 3) {
		admin.Revoke, admin.UntilMs = 1, int(p.For.Ms()*2/3)
		if ownClientsAndEngine(o) {
			// A coordinator resolves a pattern subscription with the permissions of one member. If those are revoked at
			// that moment, the whole group has no topics until the next refresh, by default 10 minutes later.
			p.Offer("group.consumer.regex.refresh.interval.ms", "10000")
		}
	}
	for range s.Between(1, 3) {
		addAccessClient(p, workload.Prober, int(s.Between(10, 100)))
	}
}

func drawAccessSettings(p *plan.Plan, s *engine.Stream) {
	if s.Chance(1, 2) {
		p.Offer(plan.MaxReauth, strconv.FormatInt(s.Between(3000, 20_000), 10))
	}
	if s.Chance(1, 2) {
		p.Offer("quota.window.num", strconv.FormatInt(s.Between(2, 5), 10))
	}
	if s.Chance(1, 6) {
		p.Offer(plan.AllowEveryone, "true")
	}
}

func addAccessClient(p *plan.Plan, role workload.Role, everyMs int) *plan.Client {
	c := plan.Client{Name: "a" + strconv.Itoa(len(p.Clients)+1), Config: workload.Default(role)}
	c.Topics, c.Partitions, c.EveryMs, c.RequestMs, c.UntilMs = len(p.Topics), int(p.Topics[0].Partitions), everyMs, 2000, int(p.For.Ms())
	p.Clients = append(p.Clients, c)
	return &p.Clients[len(p.Clients)-1]
}

// needs returns the permissions of a client as ends of ACLs; none for administrators, which are super users.
func needs(p *plan.Plan, c *plan.Client) (list []string) {
	onTopics := func(operations string) {
		for _, t := range p.Topics {
			list = append(list, operations+" topic "+strconv.Quote(t.Name))
		}
	}
	switch c.Role {
	case workload.Producer:
		onTopics("write")
	case workload.Consumer:
		onTopics("read")
	case workload.Transactor:
		onTopics("write")
		list = append(list, "write transactional-id *")
	case workload.Sharer:
		onTopics("read")
		list = append(list, "read group *")
	case workload.Worker:
		onTopics("read,write")
		list = append(list, "write transactional-id *", "read group *")
	}
	return list
}
