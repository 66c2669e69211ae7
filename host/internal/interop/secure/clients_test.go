package secure

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/host/internal/tlsconf/tlstest"
	"trial/internal/testkit/tier"
)

// trip is what a client program gets. It produces a record with Name as value, and consumes it as a member of the group Name.
type trip struct {
	Name, Topic string
	Address     string
	Protocol    string
	Mechanism   string `json:",omitempty"`
	User        string `json:",omitempty"`
	Password    string `json:",omitempty"` // for OAUTHBEARER the token
	TokenFile   string `json:",omitempty"` // has the token of OAUTHBEARER
	Delegated   bool   // User and Password are those of a delegation token
	Authority   string `json:",omitempty"` // file of the trusted certificate
	Certificate string `json:",omitempty"` // file with the key and the certificate of the client

	want   *regexp.Regexp // the result: ok, or the error
	writes bool
}

// The results in the words of all clients. franz-go and KafkaJS do not read the reason for a rejected token, KafkaJS hides
// the error of FindCoordinator, and kafka-python drops a response if the connection ends right after it, also with Apache Kafka.
var (
	succeeds         = regexp.MustCompile(`^ok$`)
	notAuthenticated = regexp.MustCompile(`(?i)authentication.?failed|invalid_token|unexpected data in oauth response|current SASL state|socket disconnected`)
	noHandshake      = regexp.MustCompile(`(?i)certificate|handshake|alert|broken pipe|reset by peer`)
	topicRefused     = regexp.MustCompile(`(?i)topic.?authorization.?failed|not authorized to access (this )?topic`)
	groupRefused     = regexp.MustCompile(`(?i)group.?authorization.?failed|not authorized to access (this )?group|failed to find group coordinator`)
)

// trips returns the right and the wrong ways of a client to a topic. alice and ANONYMOUS may do everything, carol may not use
// groups, and bob may do nothing.
func (c *cluster) trips(topic string, delegation bool) (list []trip) {
	stranger := tlstest.NewCA(c.t, "ca")
	file := func(name string, cert *tlstest.Certificate) string {
		return c.file(name+".pem", cert.KeyPEM(c.t)+cert.PEM())
	}
	of := func(user string) string { return file(user, c.ca.Issue(c.t, user, nil, nil)) }
	alice := of("alice")
	add := func(name string, l listener, want *regexp.Regexp, x trip) {
		x.Name, x.Topic, x.Address, x.Protocol = topic+"-"+strings.ToLower(name), topic, c.addrs[len(list)%2][l.name], l.protocol
		x.want, x.writes = want, want == succeeds || want == groupRefused
		if l.tls() && x.Authority == "" {
			x.Authority = c.file("authority.pem", c.ca.PEM())
		}
		if x.Mechanism == bearer {
			x.TokenFile = c.file(x.Name+".jwt", x.Password)
		}
		list = append(list, x)
	}
	as := func(mechanism, user string) trip {
		if mechanism == bearer {
			return trip{Mechanism: mechanism, User: user, Password: c.issuer.token(user, nil)}
		}
		return trip{Mechanism: mechanism, User: user, Password: passwordOf(user)}
	}
	add("tls", optional, succeeds, trip{})
	add("unknown-broker", optional, noHandshake, trip{Authority: c.file("stranger.pem", stranger.PEM())})
	add("mutual", mutual, succeeds, trip{Certificate: alice})
	add("no-certificate", mutual, noHandshake, trip{})
	add("other-authority", mutual, noHandshake, trip{Certificate: file("impostor", stranger.Issue(c.t, "alice", nil, nil))})
	add("mutual-without-acl", mutual, topicRefused, trip{Certificate: of("bob")})
	for _, m := range mechanisms {
		wrong := as(m, "alice")
		if wrong.Password += "x"; m == bearer {
			wrong.Password = c.issuer.token("alice", func(_, claims map[string]any) { claims["aud"] = "other" })
		}
		add(m, login, succeeds, as(m, "alice"))
		add(m+"-tls", encrypted, succeeds, as(m, "alice"))
		add(m+"-wrong", encrypted, notAuthenticated, wrong)
		add(m+"-without-acl", login, topicRefused, as(m, "bob"))
	}
	add("unknown-user", login, notAuthenticated, as(scram256, "dave"))
	add("without-group-acl", login, groupRefused, as(plain, "carol"))
	both := as(scram512, "alice")
	both.Certificate = of("bob") // the user counts
	add("user-and-certificate", strict, succeeds, both)
	if delegation {
		id, password := c.delegationToken("alice", false)
		add("token", encrypted, succeeds, trip{Mechanism: scram256, User: id, Password: password, Delegated: true})
		id, password = c.delegationToken("alice", true)
		add("expired-token", encrypted, notAuthenticated, trip{Mechanism: scram256, User: id, Password: password, Delegated: true})
	}
	return list
}

// client is a library. run returns the result of each trip by its name.
type client struct {
	name       string
	delegation bool // it can log in with delegation tokens
	run        func(*testing.T, []trip) map[string]string
}

func TestClients(t *testing.T) {
	t.Parallel()
	users := []string{"alice", "bob", "carol"}
	for _, cl := range clients {
		t.Run(cl.name, func(t *testing.T) {
			if cl.name != "franz-go" {
				tier.Need(t, tier.Full, "it installs the client")
			}
			c := startCluster(t, users)
			c.addScram(users...)
			c.addACLs("allow alice read,write topic trips", "allow ANONYMOUS read,write topic trips", "allow carol read,write topic trips",
				"allow alice read group trips*", "allow ANONYMOUS read group trips*",
				"allow bob idempotent-write cluster") // so that the error is about the topic
			if err := cmp.Or(must(c.admin.CreateTopics(t.Context(), 1, 2, nil, "trips")).Error(), c.admin.FindGroupCoordinators(t.Context(), "trips").Error()); err != nil {
				t.Fatal(err)
			}
			list := c.trips("trips", cl.delegation)
			c.settle()
			results := cl.run(t, list)
			written := c.records("trips")
			for _, x := range list {
				if got := results[x.Name]; !x.want.MatchString(got) || slices.Contains(written, x.Name) != x.writes {
					t.Errorf("%s: %q, want %s; its record is written: %t", x.Name, got, x.want, slices.Contains(written, x.Name))
				} else {
					t.Logf("%s: %.150s", x.Name, got)
				}
			}
		})
	}
}
