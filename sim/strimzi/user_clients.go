package strimzi

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/engine/kafka/setup"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// The clients c1 to c3 measure the cluster, as a super user without quotas. So a verdict does not depend
// on permissions. The users of the files have clients of their own.
const (
	// maxUserClients limits these clients, because each one makes a run slower.
	maxUserClients = 24
	userRate       = 5 // records per second of each producer
	// Plans are written to files, so they have these passwords in place of the real ones.
	firstPassword, nextPassword = "secret", "new-secret"
	// unlimited is a quota that no run reaches.
	unlimited = 1 << 40
)

// planLogin returns the name of a user in a plan. The nodes have the name plan.SuperUser.
func planLogin(login string) string {
	if login == plan.SuperUser {
		return login + "@files"
	}
	return login
}

// access is what a plan has of the security of a cluster.
type access struct {
	rights []rights
	users  []plan.User
	acls   []string // each with one operation
	quotas []setup.Quota
}

// access converts the users that can connect, for these topics.
func (c *Cluster) access(topics []string) (a access) {
	for _, r := range c.rights(topics) {
		u := plan.User{Name: planLogin(r.login), Password: firstPassword, Mechanism: scramMechanism}
		if r.login != r.name || r.name == anonymous {
			u.Password, u.Mechanism = "", plan.TLS
		}
		if !slices.Contains(a.users, u) {
			a.rights, a.users = append(a.rights, r), append(a.users, u)
		}
	}
	for _, rule := range c.ACLs() {
		// Simulated machines have no IP addresses. The clients of a user are at the host of its rights.
		login := strings.TrimPrefix(rule.Principal, "User:")
		if rule.Host != "" && !slices.ContainsFunc(a.rights, func(r rights) bool { return r.login == login && r.host == rule.Host }) {
			login = "elsewhere@files" // the rule still turns off allow.everyone.if.no.acl.found
		}
		rule.Principal, rule.Host = "User:"+planLogin(login), ""
		for _, op := range rule.Operations {
			one := rule
			one.Operations = append(one.Operations[:0:0], op)
			a.addACL(one)
		}
	}
	for _, q := range c.Quotas() {
		q.User = planLogin(q.User)
		a.quotas = append(a.quotas, q)
	}
	return a
}

func (a *access) addACL(rule setup.ACL) {
	if text := rule.String(); !slices.Contains(a.acls, text) {
		a.acls = append(a.acls, text)
	}
}

// lastingTopics returns the topics that exist during the whole run. The clients of users keep to these.
func lastingTopics(p *plan.Plan) (names []string) {
	for _, t := range p.Topics {
		if t.From == 0 && t.Until == 0 {
			names = append(names, t.Name)
		}
	}
	return names
}

// secure adds the users, ACLs and quotas of the cluster to a plan, and starts the clients of the users.
func (c *Cluster) secure(p *plan.Plan) {
	if !c.Secured() || c.engine != nil {
		return
	}
	a := c.access(lastingTopics(p))
	a.put(p)
	c.Authorization.put(p, a.rights)
	startClients(p, 0, a.clients(), maxUserClients)
}

// put sets the users, ACLs and quotas with which a cluster starts.
func (a *access) put(p *plan.Plan) {
	p.Users, p.ACLs = slices.Clone(a.users), slices.Clone(a.acls)
	if len(p.Users) == 0 { // without a user c1 to c3 would not log in
		p.Users = []plan.User{{Name: anonymous, Mechanism: plan.TLS}}
	}
	own := setup.Quota{User: plan.SuperUser}
	for _, name := range quotaNames {
		own.Limits = append(own.Limits, setup.Limit{Name: name, Value: unlimited})
	}
	p.Quotas = []string{own.String()}
	for _, q := range a.quotas {
		p.Quotas = append(p.Quotas, q.String())
	}
}

// put sets the configs of the authorizer, if there is one. Only super users with clients matter.
func (a *Authorization) put(p *plan.Plan, all []rights) {
	if a == nil {
		return
	}
	p.Set(plan.AuthorizerClass, StandardAuthorizer)
	if a.AllowEveryone {
		p.Set(allowEveryone, "true")
	}
	var supers []string
	for _, r := range all {
		if slices.Contains(a.SuperUsers, "User:"+r.login) {
			supers = append(supers, "User:"+planLogin(r.login))
		}
	}
	if supers != nil {
		p.Set(plan.SuperUsers, strings.Join(supers, ";"))
	}
}

// userClient is a producer to one topic, or a consumer in a group.
type userClient struct {
	user, password string // password is empty if it is that of the plan
	topics, group  string // group is empty for a producer
}

// clients returns a consumer for each user that may read, and a producer for each topic that a user may
// write. Each user has its first producer before another one has its second. A user without a group tries one
// with its own name, so that the run shows the error.
func (a *access) clients() (out []userClient) {
	for round, more := 0, true; more; round++ {
		more = false
		for _, r := range a.rights {
			user := planLogin(r.login)
			if round < len(r.write) {
				out, more = append(out, userClient{user: user, topics: r.write[round]}), true
			}
			if round == 0 && len(r.read) > 0 {
				out = append(out, userClient{user: user, topics: strings.Join(r.read, ","), group: cmp.Or(r.group, r.name)})
			}
		}
	}
	return out
}

// startClients adds the actions that start at most limit clients.
func startClients(p *plan.Plan, at clock.Instant, clients []userClient, limit int) {
	for _, k := range clients[:min(len(clients), limit)] {
		a := plan.Action{At: at, Verb: "consumer"}
		if k.group != "" {
			a.Set("group.id", k.group)
			a.Set("topics", k.topics)
			a.Set("auto.offset.reset", "earliest")
		} else {
			a.Verb = "producer"
			a.Set("topic", k.topics)
			a.Set(plan.AutoCreate, "false") // as for c1 and c2
			a.Set("rate", strconv.Itoa(userRate))
			if p.Compacts(&p.Topics[topicAt(p.Topics, k.topics)]) {
				a.Set("keys", "a,b,c,d,e") // brokers reject records without a key
			}
		}
		a.Set("request.timeout.ms", strconv.FormatInt(clientRequest.Ms(), 10))
		if a.Set("user", k.user); k.password != "" {
			a.Set("password", k.password)
		}
		a.Args = []string{a.Verb + "-" + strconv.Itoa(len(p.Actions)+1)}
		p.Actions = append(p.Actions, a)
	}
}

// Restriction describes a client of a user that the brokers have denied or throttled.
type Restriction struct {
	User      string // as in CN=billing
	Client    string // as in: producer to orders
	Errors    []string
	Throttled clock.Duration // the sum of the throttle times
}

// String describes the restriction in a sentence.
func (r Restriction) String() string {
	var what []string
	if len(r.Errors) > 0 {
		what = append(what, "was denied with "+list(r.Errors))
	}
	if r.Throttled > 0 {
		what = append(what, "was throttled for "+Seconds(run.Span{To: clock.Instant(r.Throttled)})+" by its quota (the sum for all brokers)")
	}
	return fmt.Sprintf("%s, as %s, %s", r.User, r.Client, list(what))
}

// restrictions returns the clients of users that a run has denied or throttled.
func restrictions(r *run.Result) (out []Restriction) {
	for _, a := range r.Plan.Actions {
		for _, x := range r.Restricted {
			if len(a.Args) != 1 || a.Args[0] != x.Client || a.Value("user", "") == "" {
				continue
			}
			client := "producer to " + a.Value("topic", "")
			if a.Verb == "consumer" {
				client = fmt.Sprintf("consumer of %s in the group %s", list(strings.Split(a.Value("topics", ""), ",")), a.Value("group.id", ""))
			}
			out = append(out, Restriction{strings.TrimSuffix(a.Value("user", ""), "@files"), client, x.Errors, x.Throttled})
		}
	}
	return out
}

// MergeRestrictions returns each client of the lists once, with all its errors and its longest throttle time.
func MergeRestrictions(lists ...[]Restriction) (out []Restriction) {
	for _, x := range slices.Concat(lists...) {
		i := slices.IndexFunc(out, func(o Restriction) bool { return o.User == x.User && o.Client == x.Client })
		if i < 0 {
			i, out = len(out), append(out, Restriction{User: x.User, Client: x.Client})
		}
		out[i].Errors = slices.Compact(slices.Sorted(slices.Values(slices.Concat(out[i].Errors, x.Errors))))
		out[i].Throttled = max(out[i].Throttled, x.Throttled)
	}
	return out
}
