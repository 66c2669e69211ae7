package setup_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xdg-go/scram"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/setup"
)

var aclTexts = map[string]string{
	"allow alice read,write topic orders":                       "",
	"ALLOW User:alice DescribeConfigs,IDEMPOTENT_WRITE Cluster": "allow alice describe-configs,idempotent-write cluster",
	"deny * all group * from 10.0.0.1":                          "",
	"allow bob write transactionalId tx-* from *":               "allow bob write transactional-id tx-*",
	`allow "CN=a b,O=x" read group "my group"*`:                 "",
	`allow bob read group "a*"`:                                 "",
	"allow bob read topic from":                                 "",
	"allow bob alter cluster from ::1":                          "",
}

var quotaTexts = map[string]string{
	"user alice producer_byte_rate=1048576 request_percentage=12.5":    "",
	"client-id * user bob consumer_byte_rate=1e3,producer_byte_rate=7": "user bob client-id * consumer_byte_rate=1000 producer_byte_rate=7",
	"ip 10.0.0.1 connection_creation_rate=5":                           "",
}

func TestTexts(t *testing.T) {
	check := func(text, want, got string, err error) {
		if want == "" {
			want = text
		}
		if err != nil || got != want {
			t.Errorf("%s: got %s, %v; want %s", text, got, err, want)
		}
	}
	for text, want := range aclTexts {
		a, err := setup.ParseACL(text)
		check(text, want, a.String(), err)
	}
	for text, want := range quotaTexts {
		q, err := setup.ParseQuota(text)
		check(text, want, q.String(), err)
	}
}

func TestErrorsSayWhatIsRight(t *testing.T) {
	for text, want := range map[string]string{
		"alice read topic orders":               "write allow or deny",
		"allow alice reed topic orders":         "use one of all, read",
		"allow alice read topik orders":         "use one of topic",
		"allow alice read topic":                "name the topic",
		"allow alice read topic a b":            `only "from HOST"`,
		"allow alice read cluster mine":         "needs no name",
		"allow alice read topic a from my-pc":   "IP address",
		`allow "alice read topic a`:             "not closed",
		"user alice":                            "as in",
		"user alice producer_byte_rate=1.5":     "whole number",
		"user alice producer_byte_rate=NaN":     "greater than 0",
		"user alice connection_creation_rate=1": "use producer_byte_rate",
		"user a ip ::1 producer_byte_rate=1":    "cannot be combined",
	} {
		_, err := setup.ParseACL(text)
		if strings.HasPrefix(text, "user") {
			_, err = setup.ParseQuota(text)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q in it", text, err, want)
		}
	}
	for _, text := range []string{"hunter2", ":hunter2", "a\n:hunter2", "a:hunter2\x00", "a:"} {
		if _, err := setup.ParseUser(text); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v; want an error without the password", text, err)
		}
	}
}

func TestRecords(t *testing.T) {
	a, _ := setup.ParseACL("allow alice read,write topic orders")
	b, _ := setup.ParseACL("allow alice write topic orders")
	n := byte(0)
	recs := setup.Setup{Users: []setup.User{{Name: "alice", Password: "se:cret"}}, ACLs: []setup.ACL{a, b}}.Records(func(b []byte) { n++; b[0] = n })
	if len(recs) != 4 {
		t.Fatalf("%d records; want 2 credentials and 2 entries", len(recs))
	}
	for i, h := range []scram.HashGeneratorFcn{scram.SHA256, scram.SHA512} {
		got := recs[i].(*image.UserCredential)
		c, _ := h.NewClient("alice", "se:cret", "")
		want, _ := c.GetStoredCredentialsWithError(scram.KeyFactors{Salt: string(got.Salt), Iters: int(got.Iterations)})
		if !bytes.Equal(got.StoredKey, want.StoredKey) || !bytes.Equal(got.ServerKey, want.ServerKey) {
			t.Errorf("mechanism %d: the keys differ from those of the library", got.Mechanism)
		}
	}
}

func TestAHostHasTheFormOfClients(t *testing.T) {
	a, _ := setup.ParseACL("deny bob read topic pay from ::1")
	if got := a.Entries()[0].Host; got != "0:0:0:0:0:0:0:1" {
		t.Errorf("the host is %s, which matches no client", got)
	}
}

func FuzzTexts(f *testing.F) {
	for _, texts := range []map[string]string{aclTexts, quotaTexts} {
		for text := range texts {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		if a, err := setup.ParseACL(text); err == nil {
			if again, err := setup.ParseACL(a.String()); err != nil || !cmp.Equal(a, again) {
				t.Errorf("%#v is printed as %s, which gives %#v, %v", a, a, again, err)
			}
		}
		if q, err := setup.ParseQuota(text); err == nil {
			if again, err := setup.ParseQuota(q.String()); err != nil || !cmp.Equal(q, again) {
				t.Errorf("%#v is printed as %s, which gives %#v, %v", q, q, again, err)
			}
		}
		_, _ = setup.ParseUser(text) // must not panic
	})
}
