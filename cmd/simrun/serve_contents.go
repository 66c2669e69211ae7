package main

import (
	"strings"

	"github.com/spf13/pflag"

	"trial/host/serve"
	"trial/internal/file/input"
)

// serveContents has the flags of serve for what a cluster has at its start, and for its security.
type serveContents struct {
	topics, users []string
	secretFile    string
}

func (s *serveContents) register(f *pflag.FlagSet, cfg *serve.Config) {
	f.StringArrayVar(&s.topics, "topic", nil, "create a `topic` with partitions, replicas and configs, as in orders, orders:12:3 or orders:12:3:retention.ms=60000; repeatable")
	f.StringArrayVar(&s.users, "user", nil, "create a user from `name:password`; clients then log in with PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512; repeatable")
	f.StringArrayVar(&cfg.ACLs, "acl", nil, "turn the authorizer on and add a `permission`, as in 'allow alice read,write topic orders'; repeatable")
	f.StringArrayVar(&cfg.SuperUsers, "super-user", nil, "turn the authorizer on and give this `user` all permissions; repeatable")
	f.StringArrayVar(&cfg.Quotas, "quota", nil, "set a `quota`, as in 'user alice producer_byte_rate=1048576'; repeatable")
	f.StringVar(&cfg.TLS, "tls", "", "encrypt with the certificate authority in `directory`, which is created if it is missing; writes client.properties there")
	f.StringArrayVar(&cfg.TLSClients, "tls-client", nil, "with --tls: also write a certificate and properties for the client `name`; repeatable")
	f.StringVar(&s.secretFile, "secret-file", "", "`file` with the shared secret with which nodes in separate processes authenticate each other (default: $"+secretVariable+")")
}

// apply parses the flags into cfg.
func (s *serveContents) apply(f *pflag.FlagSet, cfg *serve.Config) (err error) {
	for _, name := range []string{"tls", "secret-file", "ctl-token-file", "from"} { // an unset variable of a script must not turn them off
		if f.Changed(name) && strings.TrimSpace(f.Lookup(name).Value.String()) == "" {
			return usagef("--%s is empty: name a path", name)
		}
	}
	for _, text := range s.topics {
		t, err := serve.ParseTopic(text)
		if err != nil {
			return usagef("--topic: %w", err)
		}
		cfg.Topics = append(cfg.Topics, t)
	}
	for _, text := range s.users {
		u, err := serve.ParseUser(text)
		if err != nil {
			return usagef("--user: %w", err)
		}
		cfg.Users = append(cfg.Users, u)
	}
	cfg.Secret, err = input.Secret("--secret-file", s.secretFile, secretVariable)
	return err
}
