package cluster_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/sim/cluster/plan"
)

const accessPlan = `plan 1
for 10s
brokers 3
net latency=0.001s tcp.timeout=10s bytes.per.ms=100000
disk latency=0.001s bytes.per.ms=100000
topic t partitions=1 replicas=3
user ann password=a%20b%25
user CN=bob,%20O=x mechanism=TLS
acl ALLOW User:ann Read,Write TOPIC t
acl	deny "CN=bob, O=x" all group "a  b"*
quota user ann producer_byte_rate=1000
client c1 producer user=CN=bob,%20O=x rate=5
do 1s user name=cleo password="x y"
do 2s producer shop topic=t rate=1 user=cleo
do 3s acl remove="allow ann read topic t"
`

func TestAccessInPlans(t *testing.T) {
	p, err := plan.ParsePlan(accessPlan)
	if err != nil {
		t.Fatal(err)
	}
	if p.Users[0].Password != "a b%" || p.Clients[0].User != "CN=bob, O=x" || p.Clients[0].Rate != 5 || p.ACLs[0] != "allow ann read,write topic t" {
		t.Errorf("the plan is read as\n%s", p)
	}
	if again, err := plan.ParsePlan(p.String()); err != nil || !cmp.Equal(p, again) {
		t.Errorf("its text gives %v: %s", err, cmp.Diff(p, again))
	}
	for line, want := range map[string]string{
		"user trial password=x":                "choose another one",
		"user ann password=x":                  "defined twice",
		"user dan":                             "either a password or the mechanism TLS",
		"user dan password=x mechanism=GSSAPI": "none of PLAIN",
		"acl allow ann reed topic t":           "line 16: ACL",
		"quota user ann":                       "line 16: quota",
		"client c2 producer user=anne":         `the users are ["ann"`,
		"do 4s producer spy user=anne":         `no user "anne"`,
		"do 4s acl":                            "write, for example",
		"do 4s user name=dan":                  "has no password",
	} {
		if _, err := plan.ParsePlan(accessPlan + line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q in it", line, err, want)
		}
	}
}
