package simtest_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"net"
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
	"trial/sim/simtest"
)

var secured = simtest.Config{
	Topics: orders, Seeds: 1, Set: map[string]string{"internal.segment.bytes": "1048576", "delegation.token.secret.key": "key"},
	Users: []simtest.User{{Name: "shop", Password: "secret"}, {Name: "CN=audit", Mechanism: "TLS"}},
	ACLs:  []string{"allow shop write topic orders", "allow CN=audit read topic orders"},
}

func TestAUsersClientLogsIn(t *testing.T) {
	simtest.Live(t, secured, func(c *simtest.LiveCluster) {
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
	cfg := simtest.Config{
		Topics: []simtest.Topic{{Name: "orders"}},
		Users:  []simtest.User{{Name: "shop", Password: "secret"}},
		ACLs:   []string{"allow shop write topic orders"},
		Quotas: []string{"user shop producer_byte_rate=100000"},
	}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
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
	simtest.Run(t, secured, func(c *simtest.Cluster) {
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
