package main

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/host/serve"
	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// strimziServe is the part of simrun serve that does the work of Strimzi's operators.
type strimziServe struct {
	files   []string
	secrets secretsFolder
	c       *strimzi.Cluster // nil without --cluster
	served  []strimzi.Listener
	applied applied
}

func (s *strimziServe) register(f *pflag.FlagSet) {
	f.StringArrayVar(&s.files, "cluster", nil, "Strimzi `file` or folder, or - for standard input: serve its brokers, listeners, topics and users; repeatable")
	f.StringVar(&s.secrets.dir, "secrets", "", "with --cluster: `directory` for certificates, passwords and client configs (default: secrets in --data, or a temporary one)")
}

// apply adds the cluster of the files to cfg. What cfg has already overrides the files. The caller
// must call close, also after an error.
func (s *strimziServe) apply(cmd *cobra.Command, cfg *serve.Config) (err error) {
	if len(s.files) == 0 {
		if cmd.Flags().Changed("secrets") {
			return usagef("--secrets needs --cluster with Strimzi files")
		}
		return nil
	}
	for _, name := range []string{"brokers", "peers", "config"} {
		if cmd.Flags().Changed(name) {
			return usagef("--%s cannot be used with --cluster: the files describe the nodes, and all of them run in this process", name)
		}
	}
	if cfg.Own != nil {
		return usagef("--cluster cannot be used with the configs of one node")
	}
	files, err := readAll(cmd.InOrStdin(), "--cluster", s.files)
	if err != nil {
		return err
	}
	if s.c, err = strimzi.Load(files...); err != nil {
		return usageError{err}
	}
	s.useNodes(cfg)
	if err := s.useListeners(cfg); err != nil {
		return err
	}
	if err := s.useUsers(cfg); err != nil {
		return usagef("--secrets: %w", err)
	}
	return nil
}

// brokers returns the nodes that run. Those that are only controllers do not: the brokers form the quorum.
func (s *strimziServe) brokers() []strimzi.Member {
	return slices.DeleteFunc(s.c.Members(clusterZones), func(m strimzi.Member) bool { return m.Pool.Roles == plan.ControllerOnly })
}

// setDefault sets a broker config, unless the command line has set it.
func setDefault(cfg *serve.Config, name, value string) {
	if _, set := cfg.Settings[name]; !set {
		cfg.Settings[name] = value
	}
}

// useNodes sets the brokers, their racks and configs, and the topics.
func (s *strimziServe) useNodes(cfg *serve.Config) {
	cfg.Brokers = len(s.brokers())
	if s.c.Rack && len(cfg.Racks) == 0 {
		for _, m := range s.brokers() {
			cfg.Racks = append(cfg.Racks, m.Zone)
		}
	}
	for _, kv := range s.c.Settings {
		setDefault(cfg, kv.Key, kv.Value)
	}
	for _, kv := range s.c.Moot { // these have an effect on real connections only
		if strings.HasPrefix(kv.Key, "ssl.") || strings.HasSuffix(kv.Key, "connections.max.reauth.ms") {
			setDefault(cfg, kv.Key, kv.Value)
			s.c.Ignored = slices.DeleteFunc(s.c.Ignored, func(path string) bool { return path == "spec.kafka.config."+kv.Key })
		}
	}
	for _, t := range s.c.Topics {
		if slices.ContainsFunc(cfg.Topics, func(o serve.Topic) bool { return o.Name == t.Name }) {
			continue
		}
		topic := serve.Topic{Name: t.Name, Partitions: int(t.Partitions), Replicas: int(t.Replicas), Configs: map[string]string{}}
		for _, kv := range t.Configs {
			topic.Configs[kv.Key] = kv.Value
		}
		cfg.Topics = append(cfg.Topics, topic)
	}
}

// kafkaName returns the name that Strimzi gives a listener in Kafka's configs, as in TLS-9093.
func kafkaName(l *strimzi.Listener) string {
	return fmt.Sprintf("%s-%d", strings.ToUpper(l.Name), l.Port)
}

func configPrefix(l *strimzi.Listener) string {
	return "listener.name." + strings.ToLower(kafkaName(l)) + "."
}

// useListeners sets the listeners. The first broker has the ports of the files, or those from --listen on.
func (s *strimziServe) useListeners(cfg *serve.Config) error {
	s.served = slices.DeleteFunc(slices.Clone(s.c.Listeners), func(l strimzi.Listener) bool { return l.Unsupported != "" })
	if len(s.c.Listeners) == 0 {
		s.served = []strimzi.Listener{{Name: "plain", Port: 9092}}
	} else if l := &s.c.Listeners[0]; len(s.served) == 0 {
		return usagef("--cluster: no listener can be served; the listener %s cannot, because %s", l.Name, l.Unsupported)
	}
	host, first := "127.0.0.1", -1
	if cfg.Listen != "" {
		var port string
		var err error
		if host, port, err = net.SplitHostPort(cfg.Listen); err == nil {
			first, err = strconv.Atoi(port)
		}
		if err != nil || first < 0 {
			return usagef("--listen %q: write host:port, as in 127.0.0.1:9092", cfg.Listen)
		}
	}
	var listeners, protocols []string
	var ports []int
	for i := range s.served {
		l, port := &s.served[i], first
		if first < 0 {
			port = l.Port
		} else if first > 0 {
			port += i * cfg.Brokers * max(cfg.PortStep, 1)
		}
		name := kafkaName(l)
		ports, protocols = append(ports, port), append(protocols, name+":"+l.Protocol())
		listeners = append(listeners, name+"://"+net.JoinHostPort(host, strconv.Itoa(port)))
		for _, kv := range l.Configs {
			setDefault(cfg, configPrefix(l)+kv.Key, kv.Value)
		}
	}
	setDefault(cfg, "listeners", strings.Join(listeners, ","))
	setDefault(cfg, "listener.security.protocol.map", strings.Join(protocols, ","))
	if first < 0 && cfg.PortStep <= 1 {
		cfg.PortStep = portStep(ports, cfg.Brokers)
	}
	return nil
}

// portStep returns the smallest difference between the ports of two brokers with which no port is used twice.
func portStep(ports []int, brokers int) int {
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
func (s *strimziServe) useUsers(cfg *serve.Config) error {
	if a := s.c.Authorization; a != nil {
		setDefault(cfg, "authorizer.class.name", strimzi.StandardAuthorizer)
		setDefault(cfg, "allow.everyone.if.no.acl.found", strconv.FormatBool(a.AllowEveryone))
		cfg.SuperUsers = append(cfg.SuperUsers, a.SuperUsers...)
	}
	for _, a := range s.c.ACLs() {
		cfg.ACLs = append(cfg.ACLs, a.String())
	}
	cfg.Quotas = addQuotas(cfg.Quotas, s.c.Quotas())
	if err := s.secrets.open(cfg.Data, cfg.From, s.c.Secured() || s.encrypts()); err != nil {
		return err
	}
	if s.encrypts() && cfg.TLS == "" {
		cfg.TLS = filepath.Join(s.secrets.dir, "tls")
		if err := s.secrets.inheritCA(); err != nil {
			return err
		}
	}
	s.secrets.tls = cfg.TLS
	for i := range s.c.Users {
		u := &s.c.Users[i]
		given := slices.IndexFunc(cfg.Users, func(o serve.User) bool { return o.Name == u.Name })
		switch {
		case s.listenerFor(u) == nil:
		case u.Authentication != strimzi.SCRAM:
			cfg.TLSClients = append(cfg.TLSClients, u.Name)
		case given >= 0:
			u.Password = cfg.Users[given].Password
		default:
			if err := s.secrets.choosePassword(u); err != nil {
				return err
			}
			cfg.Users = append(cfg.Users, serve.User{Name: u.Name, Password: u.Password})
		}
	}
	s.applied = appliedOf(cfg)
	return nil
}

func (s *strimziServe) encrypts() bool {
	return slices.ContainsFunc(s.served, func(l strimzi.Listener) bool { return l.TLS })
}

// listenerFor returns the first listener at which a user can log in, or nil.
func (s *strimziServe) listenerFor(u *strimzi.User) *strimzi.Listener {
	if i := slices.IndexFunc(s.served, func(l strimzi.Listener) bool { return l.Accepts(u.Authentication) }); i >= 0 {
		return &s.served[i]
	}
	return nil
}

// started removes what the files no longer have, writes the files for clients, and describes the cluster.
func (s *strimziServe) started(ctx context.Context, cmd *cobra.Command, c *serve.Cluster) error {
	if s.c == nil {
		return nil
	}
	if err := s.applied.reconcile(ctx, c, &s.secrets); err != nil {
		return fmt.Errorf("--cluster: %w", err)
	}
	out := newScreen(cmd.ErrOrStderr())
	var pods []string
	for _, m := range s.brokers() {
		pods = append(pods, m.Pod)
	}
	out.say(4, fmt.Sprintf("cluster %s: the brokers %s have the ids from 1", s.c.Name, strings.Join(pods, ", ")))
	for i := range s.served {
		l := &s.served[i]
		fmt.Fprintf(out.w, "  listener %s (%s): %s\n", l.Name, l.Describe(), strings.Join(c.AddrsOf(kafkaName(l)), ","))
	}
	if err := s.writeSecrets(out, c); err != nil {
		return usagef("--secrets: %w", err)
	}
	sayAccess(out, s.c)
	if len(s.c.Ignored) > 0 {
		out.say(4, "  ignored, no effect here: "+strings.Join(s.c.Ignored, ", "))
	}
	return nil
}

// writeSecrets writes the files for clients and prints their paths, each in one line.
func (s *strimziServe) writeSecrets(out *screen, c *serve.Cluster) error {
	if s.secrets.dir == "" || !s.c.Secured() && !s.encrypts() {
		return nil
	}
	fmt.Fprintf(out.w, "  secrets: %s\n", s.secrets.dir)
	write := func(who, folder string, l *strimzi.Listener, u *strimzi.User) error {
		at := slices.IndexFunc(c.Listeners(), func(o serve.Listener) bool { return o.Name == kafkaName(l) })
		if at < 0 {
			return nil // --set has replaced the listeners
		}
		path, err := s.secrets.writeClient(folder, c.Listeners()[at].Protocol, c.AddrsOf(kafkaName(l)), u)
		if err == nil {
			fmt.Fprintf(out.w, "  %s: %s\n", who, path)
		}
		return err
	}
	if s.secrets.tls != "" {
		if _, err := s.secrets.copyCA("."); err != nil {
			return err
		}
	}
	for i := range s.served {
		if l := &s.served[i]; l.Anonymous() {
			if err := write("without a user at "+l.Name, filepath.Join("listeners", l.Name), l, nil); err != nil {
				return err
			}
		}
	}
	for i := range s.c.Users {
		if u := &s.c.Users[i]; s.listenerFor(u) != nil {
			if err := write("user "+u.Name, userFolder(u), s.listenerFor(u), u); err != nil {
				return err
			}
		}
	}
	return nil
}

// close removes a temporary folder of secrets.
func (s *strimziServe) close() { s.secrets.close() }
