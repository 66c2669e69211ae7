package operator

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"trial/host/serve"
	"trial/internal/file/input"
	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// Operator has what Apply has chosen for a cluster.
type Operator struct {
	Cluster   *strimzi.Cluster
	Brokers   []strimzi.Member   // the nodes that run. Those that are only controllers do not: the brokers form the quorum
	Listeners []strimzi.Listener // those that are served

	secrets secretsFolder
	applied applied
}

// Apply adds a cluster, spread over zones, to cfg. What cfg has already overrides the files. secrets is the directory
// for certificates and passwords, or "" for the default. The caller must call Close.
func Apply(c *strimzi.Cluster, zones int, secrets string, cfg *serve.Config) (*Operator, error) {
	o := &Operator{Cluster: c, secrets: secretsFolder{dir: secrets}}
	o.Brokers = slices.DeleteFunc(c.Members(zones), func(m strimzi.Member) bool { return m.Pool.Roles == plan.ControllerOnly })
	o.useNodes(cfg)
	if err := o.useListeners(cfg); err != nil {
		return nil, err
	}
	if err := o.useUsers(cfg); err != nil {
		o.Close()
		return nil, input.Errorf("--secrets: %w", err)
	}
	return o, nil
}

// setDefault sets a broker config, unless the command line has set it.
func setDefault(cfg *serve.Config, name, value string) {
	if _, set := cfg.Settings[name]; !set {
		cfg.Settings[name] = value
	}
}

// useNodes sets the brokers, their racks and configs, and the topics.
func (o *Operator) useNodes(cfg *serve.Config) {
	cfg.Brokers = len(o.Brokers)
	if o.Cluster.Rack && len(cfg.Racks) == 0 {
		for _, m := range o.Brokers {
			cfg.Racks = append(cfg.Racks, m.Zone)
		}
	}
	for _, kv := range o.Cluster.Settings {
		setDefault(cfg, kv.Key, kv.Value)
	}
	for _, kv := range o.Cluster.Moot { // these have an effect on real connections only
		if strings.HasPrefix(kv.Key, "ssl.") || strings.HasSuffix(kv.Key, "connections.max.reauth.ms") {
			setDefault(cfg, kv.Key, kv.Value)
			o.Cluster.Ignored = slices.DeleteFunc(o.Cluster.Ignored, func(path string) bool { return path == "spec.kafka.config."+kv.Key })
		}
	}
	for _, t := range o.Cluster.Topics {
		if slices.ContainsFunc(cfg.Topics, func(x serve.Topic) bool { return x.Name == t.Name }) {
			continue
		}
		topic := serve.Topic{Name: t.Name, Partitions: int(t.Partitions), Replicas: int(t.Replicas), Configs: map[string]string{}}
		for _, kv := range t.Configs {
			topic.Configs[kv.Key] = kv.Value
		}
		cfg.Topics = append(cfg.Topics, topic)
	}
}

// KafkaName returns the name that Strimzi gives a listener in Kafka's configs, as in TLS-9093.
func KafkaName(l *strimzi.Listener) string {
	return fmt.Sprintf("%s-%d", strings.ToUpper(l.Name), l.Port)
}

func configPrefix(l *strimzi.Listener) string {
	return "listener.name." + strings.ToLower(KafkaName(l)) + "."
}

// useListeners sets the listeners. The first broker has the ports of the files, or those from --listen on.
func (o *Operator) useListeners(cfg *serve.Config) error {
	o.Listeners = slices.DeleteFunc(slices.Clone(o.Cluster.Listeners), func(l strimzi.Listener) bool { return l.Unsupported != "" })
	if len(o.Cluster.Listeners) == 0 {
		o.Listeners = []strimzi.Listener{{Name: "plain", Port: 9092}}
	} else if l := &o.Cluster.Listeners[0]; len(o.Listeners) == 0 {
		return input.Errorf("--cluster: no listener can be served; the listener %s cannot, because %s", l.Name, l.Unsupported)
	}
	host, first := "127.0.0.1", -1
	if cfg.Listen != "" {
		var port string
		var err error
		if host, port, err = net.SplitHostPort(cfg.Listen); err == nil {
			first, err = strconv.Atoi(port)
		}
		if err != nil || first < 0 {
			return input.Errorf("--listen %q: write host:port, as in 127.0.0.1:9092", cfg.Listen)
		}
	}
	var listeners, protocols []string
	var ports []int
	for i := range o.Listeners {
		l, port := &o.Listeners[i], first
		if first < 0 {
			port = l.Port
		} else if first > 0 {
			port += i * cfg.Brokers * max(cfg.PortStep, 1)
		}
		name := KafkaName(l)
		ports, protocols = append(ports, port), append(protocols, name+":"+l.Protocol())
		listeners = append(listeners, name+"://"+net.JoinHostPort(host, strconv.Itoa(port)))
		for _, kv := range l.Configs {
			setDefault(cfg, configPrefix(l)+kv.Key, kv.Value)
		}
	}
	setDefault(cfg, "listeners", strings.Join(listeners, ","))
	setDefault(cfg, "listener.security.protocol.map", strings.Join(protocols, ","))
	if first < 0 && cfg.PortStep <= 1 {
		cfg.PortStep = PortStep(ports, cfg.Brokers)
	}
	return nil
}

// PortStep returns the smallest difference between the ports of two brokers with which no port is used twice.
func PortStep(ports []int, brokers int) int {
	for step := 1; ; step++ {
		used := map[int]bool{}
		for _, port := range ports {
			for k := range brokers {
				used[port+k*step] = true
			}
		}
		if len(used) == len(ports)*brokers { // the ports differ, so a large step ends the loop
			return step
		}
	}
}

// useUsers sets the authorizer, the ACLs and the quotas, and the credentials of the users that can log in.
func (o *Operator) useUsers(cfg *serve.Config) error {
	if a := o.Cluster.Authorization; a != nil {
		setDefault(cfg, "authorizer.class.name", strimzi.StandardAuthorizer)
		setDefault(cfg, "allow.everyone.if.no.acl.found", strconv.FormatBool(a.AllowEveryone))
		cfg.SuperUsers = append(cfg.SuperUsers, a.SuperUsers...)
	}
	for _, a := range o.Cluster.ACLs() {
		cfg.ACLs = append(cfg.ACLs, a.String())
	}
	cfg.Quotas = addQuotas(cfg.Quotas, o.Cluster.Quotas())
	if err := o.secrets.open(cfg.Data, cfg.From, o.Cluster.Secured() || o.encrypts()); err != nil {
		return err
	}
	if o.encrypts() && cfg.TLS == "" {
		cfg.TLS = filepath.Join(o.secrets.dir, "tls")
		if err := o.secrets.inheritCA(); err != nil {
			return err
		}
	}
	o.secrets.tls = cfg.TLS
	for i := range o.Cluster.Users {
		u := &o.Cluster.Users[i]
		given := slices.IndexFunc(cfg.Users, func(x serve.User) bool { return x.Name == u.Name })
		switch {
		case o.listenerFor(u) == nil:
		case u.Authentication != strimzi.SCRAM:
			cfg.TLSClients = append(cfg.TLSClients, u.Name)
		case given >= 0:
			u.Password = cfg.Users[given].Password
		default:
			if err := o.secrets.choosePassword(u); err != nil {
				return err
			}
			cfg.Users = append(cfg.Users, serve.User{Name: u.Name, Password: u.Password})
		}
	}
	o.applied = appliedOf(cfg)
	return nil
}

func (o *Operator) encrypts() bool {
	return slices.ContainsFunc(o.Listeners, func(l strimzi.Listener) bool { return l.TLS })
}

// listenerFor returns the first listener at which a user can log in, or nil.
func (o *Operator) listenerFor(u *strimzi.User) *strimzi.Listener {
	if i := slices.IndexFunc(o.Listeners, func(l strimzi.Listener) bool { return l.Accepts(u.Authentication) }); i >= 0 {
		return &o.Listeners[i]
	}
	return nil
}

// WriteSecrets writes the files for clients. It reports their directory, and then the properties of each client.
func (o *Operator) WriteSecrets(c *serve.Cluster, wrote func(what, path string)) error {
	if o.secrets.dir == "" || !o.Cluster.Secured() && !o.encrypts() {
		return nil
	}
	wrote("secrets", o.secrets.dir)
	write := func(who, folder string, l *strimzi.Listener, u *strimzi.User) error {
		at := slices.IndexFunc(c.Listeners(), func(x serve.Listener) bool { return x.Name == KafkaName(l) })
		if at < 0 {
			return nil // --set has replaced the listeners
		}
		path, err := o.secrets.writeClient(folder, c.Listeners()[at].Protocol, c.AddrsOf(KafkaName(l)), u)
		if err == nil {
			wrote(who, path)
		}
		return err
	}
	if o.secrets.tls != "" {
		if _, err := o.secrets.copyCA("."); err != nil {
			return err
		}
	}
	for i := range o.Listeners {
		if l := &o.Listeners[i]; l.Anonymous() {
			if err := write("without a user at "+l.Name, filepath.Join("listeners", l.Name), l, nil); err != nil {
				return err
			}
		}
	}
	for i := range o.Cluster.Users {
		if u := &o.Cluster.Users[i]; o.listenerFor(u) != nil {
			if err := write("user "+u.Name, userFolder(u), o.listenerFor(u), u); err != nil {
				return err
			}
		}
	}
	return nil
}

// Secrets returns the directory of the secrets, or "" if there is none.
func (o *Operator) Secrets() string { return o.secrets.dir }

// Close removes a temporary folder of secrets.
func (o *Operator) Close() {
	if o.secrets.temporary {
		_ = os.RemoveAll(o.secrets.dir) // best effort: it is in the system's temporary directory
	}
}
