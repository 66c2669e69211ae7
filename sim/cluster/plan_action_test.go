package cluster_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/sim/cluster/plan"
)

const actionsPlan = `plan 1
seed 0x2a
mode unbounded
for 30s
brokers 3
elr true
net latency=20ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
topic orders partitions=4 replicas=3 min.insync.replicas=2
`

func TestAnActionPrintsAsItParses(t *testing.T) {
	for _, line := range []string{
		"create payments partitions=2 replicas=3 min.insync.replicas=2",
		`send shop orders key=a value="hello world"`,
		"cut n1 | n2, n3",
		"cut n1 > n2 for 5s",
		"roll n1, n2, n3 for 1s",
		"hold heartbeat from n2 for 12s",
		"config topic orders retention.ms=",
	} {
		a, err := plan.ParseAction(line)
		if err != nil || a.Text() != line {
			t.Errorf("%s: got %q, %v", line, a.Text(), err)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		value := string(rapid.SliceOf(rapid.Byte()).Draw(t, "value"))
		a := plan.Action{Verb: "send", Args: []string{"shop", "orders"}, With: []plan.Setting{{Key: "key", Value: "a"}, {Key: "value", Value: value}}}
		got, err := plan.ParseAction(a.Text())
		if err != nil || got.Value("value", "missing") != value || got.Value("key", "") != "a" {
			t.Fatalf("%q became %q, %v", a.Text(), got.Text(), err)
		}
	})
}

func TestAPlanKeepsItsActions(t *testing.T) {
	text := actionsPlan + `do 2s create payments partitions=2 replicas=3
do 3s producer shop topic=orders rate=2.5 keys=anna,ben acks=all
do 3s producer bank transactional.id=bank
do 4s consumer billing-1 group.id=billing topics=orders,payments time=20ms
do 5s send shop payments key=a value="two words"
do 5s config topic orders min.insync.replicas=1
do 8s kill leader of orders-0 for 2s
do 9s kill billing-1
do 10s heal
faults
  9s cut n1 | rest for 2s
`
	p, err := plan.ParsePlan(text)
	if err != nil {
		t.Fatal(err)
	}
	again, err := plan.ParsePlan(p.String())
	if err != nil || again.String() != p.String() || len(again.Actions) != 9 {
		t.Fatalf("%v: parsed again, the plan is\n%s", err, again.String())
	}
	if p.MinISR("orders") != 2 {
		t.Error("the check of the actions changed the topic")
	}
	if c := p.CheckerConfig().Topics[0]; c.MinISR != 1 || !c.MinISRChanges {
		t.Errorf("the checkers do not expect the config change: %+v", c)
	}
}

func TestAWrongActionIsToldFromARightOne(t *testing.T) {
	start := "do 1s producer shop\ndo 1s consumer billing-1 group.id=billing topics=orders\n"
	for _, c := range []struct{ line, want string }{
		{"do send shop orders", "it begins with a time"},
		{"do 5s", "an action is missing"},
		{"do 5s dance", `unknown action "dance"`},
		{"do 40s heal", "for 40s"},
		{"do 0.5s heal", "sort the actions by time"},
		{"do 5s send desk orders", "no earlier action has started desk"},
		{"do 5s send shop orders color=red", "send takes partition, key, value, count"},
		{"do 5s send shop orders count=0", "1 to 10000"},
		{`do 5s send shop orders value="a`, "has no end"},
		{"do 5s send billing-1 orders", "send is for producers"},
		{"do 5s begin shop", "transactional.id"},
		{"do 5s set shop time=2s", "it has rate and keys"},
		{"do 5s producer n1", "the name is in use"},
		{"do 5s producer leader", "not a keyword"},
		{"do 5s producer desk acks=two", "one of all, -1, 1, 0"},
		{"do 5s producer desk rate=5", "rate needs a topic"},
		{"do 5s producer desk topic=orders rate=-1", "from 0.001 to 100000"},
		{"do 5s producer desk enable.idempotence=true acks=1", "enable.idempotence needs acks=all"},
		{"do 5s producer desk linger=5", "unknown setting linger"},
		{"do 5s consumer c topics=orders", "consumer needs group.id"},
		{"do 5s consumer c group.id=g topics=orders session.timeout.ms=1000", "heartbeat.interval.ms"},
		{"do 5s consumer c group.id=g topics=orders commit=before", "enable.auto.commit=false"},
		{"do 5s consumer c group.id=g topics=orders group.protocol=consumer session.timeout.ms=9000", "the brokers decide it"},
		{"do 5s producer desk topic=orders rate=5 wait=maybe", "neither true nor false"},
		{"do 5s create orders", "exists already"},
		{"do 5s create a replicas=4", "1 to 3 are possible"},
		{"do 5s create a retention=4", "no topic config retention"},
		{"do 5s extend orders partitions=4", "has 4 partitions"},
		{"do 5s delete nothing", "the topics are orders"},
		{"do 5s elect preferred orders-7", "elect preferred orders-0"},
		{"do 5s config topic orders", "config topic orders min.insync.replicas=2"},
		{"do 5s config topic orders cleanup.policy=compact", "cannot change during a run"},
		{"do 5s config brokers process.roles=broker", "cannot be changed while a broker runs"},
		{"do 5s kill n7", "n7"},
		{"do 5s kill", "kill leader of orders-0"},
		{"do 5s cut n1", "two sides"},
		{"do 5s cut n1 > n2", "one direction needs a duration"},
		{"do 5s kill n1 for", "duration"},
	} {
		_, err := plan.ParsePlan(actionsPlan + start + c.line + "\nfaults\n")
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.line, err, c.want)
		}
	}
}
