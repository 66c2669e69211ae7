package simtest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/client"
	"trial/sim/simtest/internal/testrun"
)

var secured = Config{
	Topics: orders, Seeds: 1, Set: map[string]string{"internal.segment.bytes": "1048576", "delegation.token.secret.key": "key"},
	Users: []User{{Name: "shop", Password: "secret"}, {Name: "CN=audit", Mechanism: "TLS"}},
	ACLs:  []string{"allow shop write topic orders", "allow CN=audit read topic orders"},
}

func TestSimulatedClientsLogIn(t *testing.T) {
	Run(t, secured, func(c *Cluster) {
		c.RunAs("CN=audit", "audit", "spy")
		c.RunAs("shop", "thief")
		shop, audit := c.Producer("shop"), c.Consumer("audit", "orders")
		send := func(p *Producer, want error) {
			s := p.Send("orders", "", "order")
			c.Await(p.Settled())
			c.Check(errors.Is(s.Err(), want), "a send ends with %v; want %v", s.Err(), want)
		}
		send(shop, nil)
		c.Await(audit.Delivered(1))
		send(c.Producer("spy"), kerr.ClusterAuthorizationFailed) // it gets no producer id
		send(c.Producer("thief", func(cfg *client.ProducerConfig) { cfg.Login.Password = "guess" }), kerr.SaslAuthenticationFailed)

		c.Must(c.AddACL("deny shop write topic ord*"))
		c.RunFor(2 * time.Second)
		send(shop, kerr.TopicAuthorizationFailed)
		c.Must(c.RemoveACL("deny shop write topic ord*"))
		c.Must(c.SetQuota("user shop producer_byte_rate=1000"))
		c.RunFor(2 * time.Second)
		began := c.Now()
		for range 2 {
			s := shop.SendTo("orders", 0, "", strings.Repeat("x", 20_000))
			c.Await(shop.Settled())
			c.Must(s.Err())
		}
		c.Check(c.Now()-began > 9*time.Second, "40,000 bytes took %v at 1,000 bytes a second", c.Now()-began)
		c.Await(audit.Delivered(3))
		c.Check(strings.Contains(c.restrictions(), "; thief got SASL_AUTHENTICATION_FAILED"), "a timeout would say %q", c.restrictions())
		c.Check(c.stage.CheckUser("shop-2") != nil, "a client without a user must be an error")
		c.Check(c.AddACL("allow shop reed topic orders") != nil, "an invalid ACL must be an error")
	})
}

func TestAUsersClientLogsIn(t *testing.T) {
	Live(t, secured, func(c *LiveCluster) {
		withTLS := func(cfg *tls.Config) kgo.Opt {
			return kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
				conn, err := c.DialContext(ctx, network, addr)
				if err != nil {
					return nil, err
				}
				cfg := cfg.Clone()
				cfg.ServerName, _, _ = net.SplitHostPort(addr)
				return tls.Client(conn, cfg), nil
			})
		}
		produce := func(want string, opts ...kgo.Opt) {
			cl := newClient(c, append(opts, kgo.DisableIdempotentWrite(), kgo.RecordRetries(2))...)
			defer cl.Close()
			ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
			defer cancel()
			err := cl.Ping(ctx)
			if err == nil {
				err = cl.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: make([]byte, 50_000)}).FirstErr()
			}
			c.Check(err == nil && want == "" || err != nil && want != "" && strings.Contains(err.Error(), want), "got %v; want %q", err, want)
		}
		shop := kgo.SASL(scram.Auth{User: "shop", Pass: "secret"}.AsSha512Mechanism())
		produce("", shop)
		produce("", shop, withTLS(c.TLSConfig("")))
		produce("", kgo.SASL(plain.Auth{User: "shop", Pass: "secret"}.AsMechanism()))
		produce("SASL_AUTHENTICATION_FAILED", kgo.SASL(scram.Auth{User: "shop", Pass: "guess"}.AsSha256Mechanism()))
		produce("", kgo.SASL(oauth.Auth{Token: client.UnsecuredToken("shop", time.Now().Add(time.Hour).UnixMilli())}.AsMechanism()))
		owner := newClient(c, shop)
		defer owner.Close()
		token, err := kmsg.NewPtrCreateDelegationTokenRequest().RequestWith(c.Context(), owner)
		c.Must(errors.Join(err, kerr.ErrorForCode(token.ErrorCode)))
		c.RunFor(time.Second)
		produce("", kgo.SASL(scram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true}.AsSha256Mechanism()))
		produce("SASL_AUTHENTICATION_FAILED", kgo.SASL(scram.Auth{User: token.TokenID, Pass: "guess", IsToken: true}.AsSha256Mechanism()))
		produce("certificate", shop, withTLS(&tls.Config{RootCAs: x509.NewCertPool()}))
		produce("TOPIC_AUTHORIZATION_FAILED", kgo.SeedBrokers(c.TLSAddrs()...), withTLS(c.TLSConfig("CN=audit")))
		produce("TOPIC_AUTHORIZATION_FAILED", kgo.SeedBrokers(c.TLSAddrs()...), withTLS(c.TLSConfig("")))

		audit := newClient(c, kgo.SeedBrokers(c.TLSAddrs()...), withTLS(c.TLSConfig("CN=audit")), kgo.ConsumeTopics("orders"))
		defer audit.Close()
		for n := 0; n < 5 && c.Context().Err() == nil; {
			fetches := audit.PollFetches(c.Context())
			c.Must(fetches.Err())
			n += fetches.NumRecords()
		}
	})
}

func TestARevokedPermission(t *testing.T) {
	cfg := Config{
		Topics: []Topic{{Name: "orders"}},
		Users:  []User{{Name: "shop", Password: "secret"}},
		ACLs:   []string{"allow shop write topic orders"},
		Quotas: []string{"user shop producer_byte_rate=100000"},
	}
	Run(t, cfg, func(c *Cluster) {
		shop := c.Producer("shop")
		shop.Send("orders", "", "order 1")
		c.Await(shop.Acked(1))
		c.Must(c.AddACL("deny shop write topic orders"))
		c.RunFor(time.Second)
		sent := shop.Send("orders", "", "order 2")
		c.Await(shop.Settled())
		c.Check(sent.Refused(), "the send ends with %v", sent.Err())
	})
}

func TestNewClientsUseTheLatestPassword(t *testing.T) {
	Run(t, secured, func(c *Cluster) {
		c.Must(errors.Join(c.SetUser("late", "first"), c.AddACL("allow late write topic orders"), c.SetUser("shop", "second")))
		c.RunFor(2 * time.Second)
		for _, name := range []string{"late", "shop"} {
			p := c.Producer(name)
			s := p.Send("orders", "", "order")
			c.Await(p.Settled())
			c.Must(s.Err())
		}
	})
}

func TestAFailureNamesDeniedClients(t *testing.T) {
	_, _, o := try(t, secured, func(c *Cluster) error {
		p := c.Producer("shop", func(cfg *client.ProducerConfig) { cfg.Login.Password = "guess" })
		s := p.Send("orders", "", "order")
		c.Await(p.Settled())
		return s.Err()
	})
	var fromChild testrun.Outcome
	fromChild.Finish(o.Summary())
	if got := fromChild.Access(); !slices.Equal(got, []string{"shop got SASL_AUTHENTICATION_FAILED"}) {
		t.Errorf("the report has %q", got)
	}
}
