package secure

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/sim/testkit/servetest"
	"trial/sim/testkit/tlstest"
)

// Trip is what a client program gets. It produces a record with Name as value, and consumes it as a member of the group Name.
type Trip struct {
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
func (c *Cluster) trips(topic string, delegation bool) (list []Trip) {
	stranger := tlstest.NewCA(c.t, "ca")
	file := func(name string, cert *tlstest.Certificate) string {
		return c.File(name+".pem", cert.KeyPEM(c.t)+cert.PEM())
	}
	of := func(user string) string { return file(user, c.CA.Issue(c.t, user, nil, nil)) }
	alice := of("alice")
	add := func(name string, l listener, want *regexp.Regexp, x Trip) {
		x.Name, x.Topic, x.Address, x.Protocol = topic+"-"+strings.ToLower(name), topic, c.addrs[len(list)%2][l.name], l.protocol
		x.want, x.writes = want, want == succeeds || want == groupRefused
		if l.tls() && x.Authority == "" {
			x.Authority = c.File("authority.pem", c.CA.PEM())
		}
		if x.Mechanism == bearer {
			x.TokenFile = c.File(x.Name+".jwt", x.Password)
		}
		list = append(list, x)
	}
	as := func(mechanism, user string) Trip {
		if mechanism == bearer {
			return Trip{Mechanism: mechanism, User: user, Password: c.issuer.token(user, nil)}
		}
		return Trip{Mechanism: mechanism, User: user, Password: passwordOf(user)}
	}
	add("tls", optional, succeeds, Trip{})
	add("unknown-broker", optional, noHandshake, Trip{Authority: c.File("stranger.pem", stranger.PEM())})
	add("mutual", mutual, succeeds, Trip{Certificate: alice})
	add("no-certificate", mutual, noHandshake, Trip{})
	add("other-authority", mutual, noHandshake, Trip{Certificate: file("impostor", stranger.Issue(c.t, "alice", nil, nil))})
	add("mutual-without-acl", mutual, topicRefused, Trip{Certificate: of("bob")})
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
		add("token", encrypted, succeeds, Trip{Mechanism: scram256, User: id, Password: password, Delegated: true})
		id, password = c.delegationToken("alice", true)
		add("expired-token", encrypted, notAuthenticated, Trip{Mechanism: scram256, User: id, Password: password, Delegated: true})
	}
	return list
}

// CheckClient lets a library make all trips. run returns the result of each trip by its name. delegation says that the
// library can log in with delegation tokens.
func CheckClient(t *testing.T, delegation bool, run func(*testing.T, []Trip) map[string]string) {
	users := []string{"alice", "bob", "carol"}
	c := Start(t, users)
	c.addScram(users...)
	c.addACLs("allow alice read,write topic trips", "allow ANONYMOUS read,write topic trips", "allow carol read,write topic trips",
		"allow alice read group trips*", "allow ANONYMOUS read group trips*",
		"allow bob idempotent-write cluster") // so that the error is about the topic
	if err := cmp.Or(servetest.Must(c.admin.CreateTopics(t.Context(), 1, 2, nil, "trips")).Error(), c.admin.FindGroupCoordinators(t.Context(), "trips").Error()); err != nil {
		t.Fatal(err)
	}
	list := c.trips("trips", delegation)
	c.Settle()
	results := run(t, list)
	written := c.records("trips")
	for _, x := range list {
		if got := results[x.Name]; !x.want.MatchString(got) || slices.Contains(written, x.Name) != x.writes {
			t.Errorf("%s: %q, want %s; its record is written: %t", x.Name, got, x.want, slices.Contains(written, x.Name))
		} else {
			t.Logf("%s: %.150s", x.Name, got)
		}
	}
}
