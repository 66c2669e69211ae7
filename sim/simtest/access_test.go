package simtest

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/sim/simtest/internal/testrun"
)

var secured = Config{
	Topics: orders, Seeds: 1, Set: map[string]string{"internal.segment.bytes": "1048576"},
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
