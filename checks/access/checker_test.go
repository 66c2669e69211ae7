package access

import (
	"encoding/base64"
	"math"
	"slices"
	"testing"

	"github.com/xdg-go/scram"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// cluster has a checker whose node 1 is the controller. Node 2 applies the metadata only when it is told to.
type cluster struct {
	*Checker
	end int64
}

func newCluster(change func(*Config)) *cluster {
	cfg := Config{Authorizer: true, SuperUsers: []string{"User:root"}, Passwords: map[string]string{"ann": "secret"}, Window: clock.Second, Windows: 3}
	if change != nil {
		change(&cfg)
	}
	c := &cluster{Checker: New(cfg), end: 1}
	c.OnFact(1, 1, view.QuorumRole{Role: "leader"})
	c.OnFact(2, 1, view.QuorumRole{Role: "follower"})
	return c
}

func (c *cluster) commit(record func(offset int64) engine.Fact) {
	c.OnFact(1, 1, record(c.end))
	c.end++
	c.OnFact(1, 1, view.MetadataApplied{Offset: c.end})
}

func (c *cluster) add(e view.ACLAdded) [16]byte {
	e.ID, e.Host = [16]byte{byte(c.end)}, "*"
	c.commit(func(o int64) engine.Fact { e.Offset = o; return e })
	return e.ID
}

func (c *cluster) remove(id [16]byte) {
	c.commit(func(o int64) engine.Fact { return view.ACLRemoved{Offset: o, ID: id} })
}

func (c *cluster) request(node engine.NodeID, forwarded bool) *Request {
	r := &Request{API: "Fetch", Principal: "User:ann", ClientID: "app", Client: "c1"}
	c.Arrived(r, node, forwarded)
	return r
}

// want checks the rules that were violated since the last call.
func (c *cluster) want(t *testing.T, rules ...string) {
	t.Helper()
	var got []string
	for _, code := range []string{"A1", "A2", "A3", "A4", "A5"} {
		if r := c.f.Rule(code); r.Failed > 0 {
			got, r.Failed = append(got, code), 0
		}
	}
	if !slices.Equal(got, rules) {
		t.Errorf("violated %v; want %v", got, rules)
	}
}

var (
	readOrders = view.ACLAdded{Principal: "User:ann", Resource: Topic, Name: "orders", PatternType: 3, Operation: Read, Permission: allow}
	needsRead  = Need{{Operation: Read, Resource: Topic, Name: "orders"}}
)

func TestDecisions(t *testing.T) {
	with := func(change func(*view.ACLAdded)) view.ACLAdded { e := readOrders; change(&e); return e }
	denied := with(func(e *view.ACLAdded) { e.Permission, e.Name, e.PatternType = 2, "ord", prefixed })
	for name, tc := range map[string]struct {
		acls              []view.ACLAdded
		op                int8
		everyone, allowed bool
	}{
		"no entry":                 {nil, Read, false, false},
		"no entry, default allows": {nil, Read, true, true},
		"entry of another user":    {[]view.ACLAdded{with(func(e *view.ACLAdded) { e.Principal = "User:bob" })}, Read, true, false},
		"for everybody and all":    {[]view.ACLAdded{with(func(e *view.ACLAdded) { e.Principal, e.Name = "User:*", "*" })}, Read, false, true},
		"literal is no prefix":     {[]view.ACLAdded{with(func(e *view.ACLAdded) { e.Name = "ord" })}, Read, false, false},
		"read implies describe":    {[]view.ACLAdded{readOrders}, Describe, false, true},
		"read implies no write":    {[]view.ACLAdded{readOrders}, Write, false, false},
		"deny has priority":        {[]view.ACLAdded{readOrders, denied}, Read, false, false},
		"deny implies nothing":     {[]view.ACLAdded{readOrders, denied}, Describe, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(func(cfg *Config) { cfg.AllowEveryone = tc.everyone })
			for _, e := range tc.acls {
				c.add(e)
			}
			need := Need{{Operation: tc.op, Resource: Topic, Name: "orders"}}
			c.Allowed(c.request(1, false), 0, need)
			c.Denied(c.request(1, false), 0, need)
			c.want(t, map[bool]string{true: "A2", false: "A1"}[tc.allowed])
		})
	}
}

func TestSpanOfARequest(t *testing.T) {
	c := newCluster(nil)
	id := c.add(readOrders)
	c.Allowed(c.request(2, false), 0, needsRead)
	c.want(t, "A1") // node 2 has not applied the entry
	c.OnFact(2, 1, view.MetadataApplied{Offset: c.end})
	waiting := c.request(1, false)
	c.remove(id)
	c.Allowed(waiting, 0, needsRead)
	c.Denied(waiting, 0, needsRead)
	c.Allowed(c.request(2, false), 0, needsRead)
	c.want(t)
	c.Allowed(c.request(2, true), 0, needsRead)
	c.want(t, "A1") // the controller has applied the removal
	c.OnFact(2, 2, view.MetadataApplied{Offset: c.end - 1})
	c.Allowed(c.request(2, false), 0, needsRead)
	c.want(t, "A1") // node 2 has started after the removal
}

func TestConfirmedChanges(t *testing.T) {
	c := newCluster(nil)
	e, r := readOrders, c.request(2, true)
	e.Host = "*"
	c.ConfirmedACL(r, 0, e, false)
	c.want(t, "A3")
	c.add(e)
	c.ConfirmedACL(r, 0, e, false)
	c.want(t)
	c.ConfirmedACL(c.request(2, true), 0, e, true)
	c.want(t, "A3")
}

func TestLogins(t *testing.T) {
	c := newCluster(func(cfg *Config) { cfg.MaxSession = clock.Second })
	ann, _ := scram.SHA256.NewClient("ann", "secret", "")
	stored, _ := ann.GetStoredCredentialsWithError(scram.KeyFactors{Salt: "salt", Iters: 16})
	c.commit(func(o int64) engine.Fact {
		return view.CredentialSet{Offset: o, User: "ann", Mechanism: 1, Salt: "salt", StoredKey: string(stored.StoredKey)}
	})
	logIn := func(password string, accepted bool) *Session {
		s := &Session{}
		s.Begin("SCRAM-SHA-256")
		client, _ := scram.SHA256.NewClient("ann", password, "")
		exchange := client.WithMinIterations(1).NewConversation()
		first, _ := exchange.Step("")
		challenge := "r=" + attribute(first, "r=") + "x,s=" + base64.StdEncoding.EncodeToString([]byte("salt")) + ",i=16"
		c.Step(s, c.request(1, false), 0, first, challenge, true)
		final, err := exchange.Step(challenge)
		if err != nil {
			t.Fatal(err)
		}
		c.Step(s, c.request(1, false), 0, final, "", accepted)
		return s
	}
	s := logIn("secret", true)
	c.Served(s, c.request(1, false), clock.Instant(clock.Second), 0)
	rejected := logIn("guess", false)
	c.want(t)
	for _, wrong := range []func(){
		func() { c.Served(s, c.request(1, false), clock.Instant(clock.Second)+1, 0) },
		func() { c.Served(rejected, c.request(1, false), 0, 0) },
		func() { logIn("guess", true) },
		func() { logIn("secret", false) },
		func() { c.Step(&Session{mechanism: "PLAIN"}, c.request(1, false), 0, "\x00ann\x00guess", "", true) },
		func() {
			c.Step(&Session{mechanism: "PLAIN"}, c.request(1, false), 0, "admin\x00ann\x00secret", "", true)
		},
		func() {
			c.commit(func(o int64) engine.Fact {
				return view.CredentialSet{Offset: o, User: "ann", Mechanism: 1, Removed: true}
			})
			logIn("secret", true)
		},
	} {
		wrong()
		c.want(t, "A4")
	}
}

func TestQuotas(t *testing.T) {
	c := newCluster(nil)
	send := func(at clock.Duration, bytes int64, throttled bool) {
		c.Transferred(c.request(1, false), clock.Instant(at), clock.Instant(at), ProducerRate, bytes, throttled)
	}
	send(0, 1, true)
	c.want(t, "A5")
	c.commit(func(o int64) engine.Fact {
		return view.QuotaSet{Offset: o, User: view.QuotaName{Default: true}, Quota: ProducerRate, Value: math.Float64bits(100)}
	})
	send(0, 300, true)
	send(2*clock.Second, 300, false)
	c.want(t)
	send(3*clock.Second, 300, false)
	c.want(t, "A5")
}
