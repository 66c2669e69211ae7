package world

import (
	"cmp"
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/internal/must"
	"trial/sim/cluster/plan"
)

// A secured cluster has SASL on the port of clients and on that of controllers. Users with certificates have a listener of
// their own.
const (
	clientPort = ":9092"
	tlsPort    = ":9094"
)

// neverMs is the year 2286, in milliseconds since 1970.
const neverMs = 9_999_999_999_000

// SuperLogin is the credential of plan.SuperUser.
var SuperLogin = client.Login{Mechanism: client.Plain, User: plan.SuperUser, Password: plan.SuperUser}

// secure adds the users, ACLs and quotas of the plan to the configuration of a node. It returns the addresses of further listeners.
func (w *Cluster) secure(cfg *kafka.Config) (more []string) {
	p := w.Plan
	var err error
	cfg.Setup, err = p.Setup()
	must.Hold(err == nil, "the plan is not valid: %v", err)
	if !p.Secured() {
		return nil
	}
	cfg.Login = sasl.Login{Mechanism: sasl.Plain, User: SuperLogin.User, Password: SuperLogin.Password}
	cfg.ControllerLogin, cfg.ClientName = cfg.Login, "SASL_PLAINTEXT"
	cfg.ControllerSecurity = security.Listener{Mechanisms: []string{sasl.Plain}, Plain: map[string]string{SuperLogin.User: SuperLogin.Password}}
	cfg.ClientSecurity = security.Listener{
		Mechanisms: []string{sasl.Plain, sasl.ScramSHA256, sasl.ScramSHA512, sasl.OAuthBearer}, Plain: w.Passwords(), Bearer: anyIssuer{},
		MaxReauth: clock.Ms(p.SettingOr(plan.MaxReauth, 0)),
	}
	if id := engine.NodeID(cfg.NodeID); p.HasCertificates() {
		more = []string{plan.NodeName(cfg.NodeID) + tlsPort}
		cfg.More = []kafka.Listener{{Name: "SSL", Addr: more[0], Encrypted: true}}
		cfg.Certificate = func(c engine.ConnID) string { return w.Certificate(id, c) }
	}
	return more
}

// Passwords returns the passwords of PLAIN by user. As in a JAAS file, they do not change during a run.
func (w *Cluster) Passwords() map[string]string {
	passwords := map[string]string{SuperLogin.User: SuperLogin.Password}
	for _, u := range w.Plan.Users {
		if u.Password != "" {
			passwords[u.Name] = u.Password
		}
	}
	return passwords
}

// NotePassword records a password of SCRAM that an action or a test has set.
func (w *Cluster) NotePassword(user, password string) {
	if w.Plan.Secured() {
		w.newPasswords[user] = password
	}
}

// FindUser returns a user of the plan or of NotePassword. A user of SCRAM has its latest password.
func (w *Cluster) FindUser(name string) (plan.User, bool) {
	u, ok := w.Plan.FindUser(name)
	if password, set := w.newPasswords[name]; set && (u.Mechanism == client.ScramSHA256 || u.Mechanism == client.ScramSHA512) {
		u.Name, u.Password, ok = name, password, true
	}
	return u, ok
}

// LogIn completes the credential in the configuration of a client, if the cluster is secured. A credential without a
// mechanism names a user of the plan. The default is the user in RunAs, then the one with the name of the client's node, then
// the super user. It also tells the client which versions the engine has, and whether it has topic ids.
func (w *Cluster) LogIn(node string, cfg *client.Config) error {
	cfg.IDsFromNames = cfg.IDsFromNames || w.Workload.IDsFromNames
	cfg.MaxVersions = slices.Concat(cfg.MaxVersions, w.Workload.MaxVersions)
	l := &cfg.Login
	if l.Mechanism != "" || l.User == "" && !w.Plan.Secured() {
		return nil
	}
	u, ok := w.FindUser(cmp.Or(l.User, w.RunAs[node], node))
	if !ok && l.User == "" {
		*l = SuperLogin
		return nil
	}
	if !ok {
		return w.Plan.UnknownUser(l.User)
	}
	if u.Mechanism != plan.TLS {
		if l.Mechanism, l.User = u.Mechanism, u.Name; l.Password == "" {
			l.Password = u.Password
		}
		if l.Mechanism == client.OAuthBearer && l.Password == "" {
			l.Password = client.UnsecuredToken(u.Name, neverMs)
		}
		return nil
	}
	*l, w.certificates.ofNode[node], cfg.BootstrapServers = client.Login{}, u.Name, TLSAddrs(cfg.BootstrapServers)
	return nil
}

// logInOfPlan is LogIn for the "client" lines of the plan and the final read. Their default is the super user.
func (w *Cluster) logInOfPlan(node engine.NodeID, cfg *client.Config) {
	if i := int(node - FirstClientID); i < len(w.Plan.Clients) && w.RunAs[w.Plan.Clients[i].Name] != plan.SuperUser {
		cfg.Login.User = w.Plan.Clients[i].User
	}
	if cfg.Login.User == "" {
		cfg.Login = SuperLogin
	}
	err := w.LogIn(w.NodeName(node), cfg)
	must.Hold(err == nil, "the plan is not valid: %v", err)
}

// describeUsers tells the workload the users of the plan.
func (w *Cluster) describeUsers() {
	p := w.Plan
	if !p.Secured() {
		return
	}
	w.RunAs, w.newPasswords, w.Workload.LogIn = map[string]string{}, map[string]string{}, w.logInOfPlan
	for _, u := range p.Users {
		busy := slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.User == u.Name })
		if busy || u.Password != "" {
			w.Workload.Users = append(w.Workload.Users, workload.User{Name: u.Name, Password: u.Password, Busy: busy})
		}
	}
}
