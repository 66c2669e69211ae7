package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/client"
	"trial/engine/kafka/setup"
	"trial/internal/data/xslices"
	"trial/sim/climate"
)

// User is a user of the cluster. Its line in a plan is: user alice password=secret mechanism=SCRAM-SHA-512
type User struct {
	Name     string
	Password string // empty with OAUTHBEARER and TLS
	// Mechanism is how its clients authenticate: PLAIN, SCRAM-SHA-256 (if empty), SCRAM-SHA-512, OAUTHBEARER or TLS.
	Mechanism string
}

const (
	// TLS as a mechanism is a client certificate with the name of the user, as in CN=alice. The user ANONYMOUS has
	// no certificate.
	TLS = "TLS"
	// SuperUser is the user of the nodes and of the clients for which a plan names no other. It may do anything. Its
	// mechanism is PLAIN, and its password is its name.
	SuperUser = "trial"
)

// The configs of the authorizer.
const (
	AuthorizerClass    = "authorizer.class.name"
	StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	SuperUsers         = "super.users"
	AllowEveryone      = "allow.everyone.if.no.acl.found"
	MaxReauth          = "connections.max.reauth.ms"
)

var mechanisms = []string{client.Plain, client.ScramSHA256, client.ScramSHA512, client.OAuthBearer, TLS}

// Secured reports whether clients must authenticate. They must if the plan has a user or an ACL.
func (p *Plan) Secured() bool {
	return len(p.Users)+len(p.ACLs) > 0 || slices.ContainsFunc(p.Actions, func(a Action) bool { return a.Verb == "user" || a.Verb == "acl" })
}

// HasCertificates reports whether a user has the mechanism TLS.
func (p *Plan) HasCertificates() bool {
	return slices.ContainsFunc(p.Users, func(u User) bool { return u.Mechanism == TLS })
}

// Authorizes reports whether the nodes have an authorizer. They have if the plan has an ACL, or sets its class.
func (p *Plan) Authorizes() bool {
	return len(p.ACLs) > 0 || p.Setting(AuthorizerClass) != "" || slices.ContainsFunc(p.Actions, func(a Action) bool { return a.Verb == "acl" })
}

// Audited reports whether the rules of access are checked. They are if the plan has a user, an ACL or a quota.
func (p *Plan) Audited() bool {
	return p.Secured() || len(p.Quotas) > 0 || slices.ContainsFunc(p.Actions, func(a Action) bool { return a.Verb == "quota" })
}

// addAuthorizer adds the configs that the ACLs of the plan need.
func (p *Plan) addAuthorizer(settings map[string]string) {
	if p.Secured() && p.Authorizes() {
		settings[AuthorizerClass] = cmp.Or(settings[AuthorizerClass], StandardAuthorizer)
		settings[SuperUsers] = strings.TrimPrefix(settings[SuperUsers]+";User:"+SuperUser, ";")
	}
}

// FindUser returns a user of the plan, or one that an action creates.
func (p *Plan) FindUser(name string) (u User, ok bool) {
	if i := slices.IndexFunc(p.Users, func(u User) bool { return u.Name == name }); i >= 0 {
		u, ok = p.Users[i], true
	} else if i := slices.IndexFunc(p.Actions, func(a Action) bool { return a.Verb == "user" && a.Value("name", "") == name }); i >= 0 {
		u, ok = User{Name: name, Password: p.Actions[i].Value("password", "")}, true
	}
	u.Mechanism = cmp.Or(u.Mechanism, client.ScramSHA256)
	return u, ok
}

// RemoveUser removes a user from a plan, with its ACLs. Its clients become super users.
func RemoveUser(p *Plan, name string) {
	p.Users = slices.DeleteFunc(p.Users, func(u User) bool { return u.Name == name })
	p.ACLs = slices.DeleteFunc(p.ACLs, func(text string) bool {
		a, _ := setup.ParseACL(text) // Validate reports errors
		return a.Principal == "User:"+name
	})
	for i := range p.Clients {
		if p.Clients[i].User == name {
			p.Clients[i].User = ""
		}
	}
}

// UnknownUser returns the error for a name that FindUser does not find.
func (p *Plan) UnknownUser(name string) error {
	names := xslices.Map(p.Users, func(u User) string { return u.Name })
	if len(names) == 0 {
		return fmt.Errorf("there is no user %q; add a line such as: user %s password=secret", name, encodeName(name))
	}
	return fmt.Errorf("there is no user %q; the users are %q", name, names)
}

// Setup returns the SCRAM credentials, ACLs and quotas with which the cluster starts.
func (p *Plan) Setup() (s setup.Setup, err error) {
	for _, u := range p.Users {
		if u.Password != "" {
			s.Users = append(s.Users, setup.User{Name: u.Name, Password: u.Password})
		}
	}
	for _, text := range p.ACLs {
		a, err := setup.ParseACL(text)
		if err != nil {
			return s, err
		}
		s.ACLs = append(s.ACLs, a)
	}
	for _, text := range p.Quotas {
		q, err := setup.ParseQuota(text)
		if err != nil {
			return s, err
		}
		s.Quotas = append(s.Quotas, q)
	}
	return s, nil
}

func (p *Plan) validateAccess() error {
	for i, u := range p.Users {
		switch {
		case u.Name == SuperUser:
			return fmt.Errorf("user %s: the nodes have this name; choose another one", SuperUser)
		case u.Mechanism != "" && !slices.Contains(mechanisms, u.Mechanism):
			return fmt.Errorf("user %q: mechanism=%s is none of %s", u.Name, u.Mechanism, strings.Join(mechanisms, ", "))
		case slices.ContainsFunc(p.Users[:i], func(o User) bool { return o.Name == u.Name }):
			return fmt.Errorf("user %q is defined twice", u.Name)
		case u.Name == "" || (u.Mechanism == TLS || u.Mechanism == client.OAuthBearer) != (u.Password == ""):
			return fmt.Errorf("user %q: a user has a name, and either a password or the mechanism %s or %s", u.Name, TLS, client.OAuthBearer)
		}
	}
	for _, c := range p.Clients {
		if _, ok := p.FindUser(c.User); c.User != "" && !ok {
			return fmt.Errorf("client %s: %w", c.Name, p.UnknownUser(c.User))
		}
		if c.Role.NeedsUsers() && !p.Secured() {
			return fmt.Errorf("client %s: the role %s needs users; add a line such as: user alice password=secret", c.Name, c.Role)
		}
	}
	s, err := p.Setup()
	if err != nil {
		return err
	}
	return s.Validate()
}

// String returns the line of the user in a plan, without its key.
func (u User) String() string {
	text := encodeName(u.Name)
	if u.Password != "" {
		text += " password=" + encodeName(u.Password)
	}
	if u.Mechanism != "" {
		text += " mechanism=" + u.Mechanism
	}
	return text
}

func (p *Plan) parseUser(words []string) (err error) {
	if len(words) == 0 {
		return errors.New("it needs a name, as in: user alice password=secret")
	}
	var u User
	if err := climate.ParseFields(words[1:], []climate.Field{{Name: "password", Value: &u.Password}, {Name: "mechanism", Value: &u.Mechanism}}); err != nil {
		return err
	}
	if u.Name, err = decodeName(words[0]); err != nil {
		return err
	}
	if u.Password, err = decodeName(u.Password); err != nil {
		return errors.New("in a password, write % as %25 and * as %2A")
	}
	p.Users = append(p.Users, u)
	return nil
}

// parseAccess parses the text of an "acl" or "quota" line.
func (p *Plan) parseAccess(key, text string) error {
	if key == "acl" {
		a, err := setup.ParseACL(text)
		p.ACLs = append(p.ACLs, a.String())
		return err
	}
	q, err := setup.ParseQuota(text)
	p.Quotas = append(p.Quotas, q.String())
	return err
}

// printAccess prints the users, ACLs and quotas.
func (p *Plan) printAccess(line func(key, value string)) {
	for _, u := range p.Users {
		line("user", u.String())
	}
	for _, a := range p.ACLs {
		line("acl", a)
	}
	for _, q := range p.Quotas {
		line("quota", q)
	}
}
