package simtest_test

import (
	"encoding/binary"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/sim/simtest"
)

var shopTopics = []simtest.Topic{{Name: "orders", Partitions: 4}, {Name: "bills"}}

var wrapped = simtest.GoEngine{New: simtest.Node.TrialBroker, KRaft: true}

// hasty is a broker with a bug: it treats acks=all as acks=1.
type hasty struct{ engine.Program }

func (b hasty) Accept(c engine.ConnID, l engine.ListenerID, peer string) engine.ConnHandler {
	if h := b.Program.Accept(c, l, peer); h != nil {
		return hastyConn{h}
	}
	return nil
}

type hastyConn struct{ engine.ConnHandler }

func (h hastyConn) Frame(c engine.ConnID, b *engine.Buf) {
	if isProduce := binary.BigEndian.Uint16(b.B) == 0; isProduce {
		acks := 12 + binary.BigEndian.Uint16(b.B[8:]) // after the client id, no tags and no transactional id
		binary.BigEndian.PutUint16(b.B[acks:], 1)
	}
	h.ConnHandler.Frame(c, b)
}

func newHasty(n simtest.Node) engine.Program { return hasty{n.TrialBroker()} }

// writeToALoneLeader checks nothing itself.
func writeToALoneLeader(c *simtest.Cluster) {
	shop := c.Producer("shop")
	shop.Send("bills", "", "first")
	c.Await(shop.Settled())
	for _, link := range []string{"n1 | n2", "n1 | n3", "n2 | n3"} {
		c.Fault("cut " + link + " for 3s")
	}
	shop.Send("bills", "", "second")
	c.RunFor(time.Second)
	shop.Send("bills", "", "third")
	c.RunFor(time.Second)
	c.Fault("kill leader of bills-0 for 40s")
	c.RunFor(40 * time.Second)
	c.Calm()
}

func TestTheRulesFindABugOfAGoEngine(t *testing.T) {
	for _, kraft := range []bool{true, false} {
		cfg := simtest.Config{Topics: shopTopics, Seeds: 1, Engine: simtest.GoEngine{New: simtest.Node.TrialBroker, KRaft: kraft}}
		simtest.Run(t, cfg, writeToALoneLeader)
		cfg.Engine, cfg.WantFailure = simtest.GoEngine{New: newHasty, KRaft: kraft}, "rule L"
		simtest.Run(t, cfg, writeToALoneLeader)
	}
}

func TestANodeKnowsItsCluster(t *testing.T) {
	var second simtest.Node
	e := simtest.GoEngine{New: func(n simtest.Node) engine.Program {
		if n.ID == 2 {
			second = n
		}
		return n.TrialBroker()
	}}
	simtest.Run(t, simtest.Config{Topics: shopTopics, Seeds: 1, Idle: true, Engine: e, Set: map[string]string{"num.partitions": "7"}}, func(*simtest.Cluster) {})
	if second.Addr != "n2:9092" || len(second.Peers) != 3 || second.Peers[2].ControllerAddr != "n3:9093" || second.Settings["num.partitions"] != "7" {
		t.Errorf("%+v", second)
	}
}

const envEngineCase = "ENGINE_CASE"

// engineCase runs the test again in a process, which must fail, and returns its output.
func engineCase(t *testing.T, dir, name string, env ...string) string {
	t.Helper()
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(exe, "-test.run=^"+t.Name()+"$")
	cmd.Dir, cmd.Env = dir, append(append(os.Environ(), envEngineCase+"="+name, "SIM_SEED=", "SIM_RUNS="), env...)
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Fatalf("%s passes with %q", name, env)
	}
	return string(out)
}

func TestAFailureOnAGoEngineReplays(t *testing.T) {
	if name := os.Getenv(envEngineCase); name != "" {
		cfg := simtest.Config{Topics: shopTopics, Seeds: 1, ShrinkRuns: 2}
		if name == "hasty" {
			cfg.Engine = simtest.GoEngine{Name: name, New: newHasty, KRaft: true}
		}
		simtest.Run(t, cfg, writeToALoneLeader)
		return
	}
	dir := t.TempDir()
	out := engineCase(t, dir, "hasty")
	told := regexp.MustCompile(`(rule L.*)(?s:.*)engine: hasty, (?s:.*)SIM_SEED=(\S+) SIM_SHRUNK='?([^']*?)'? go test`).FindStringSubmatch(out)
	if told == nil {
		t.Fatal(out)
	}
	verdict, seed, shrunk := told[1], told[2], told[3]
	file := "SIM_PLAN=testdata/simtest/" + t.Name() + "/" + seed + ".plan"
	for _, x := range []struct{ out, want string }{
		{engineCase(t, dir, "hasty", "SIM_SEED="+seed, "SIM_SHRUNK="+shrunk), verdict},
		{engineCase(t, dir, "hasty", file), "rule L"},
		{engineCase(t, dir, "hasty"), seed + ".plan ("},
		{engineCase(t, dir, "own", file), "the plan is for the engine hasty; set Config.Engine"},
	} {
		if !strings.Contains(x.out, x.want) {
			t.Errorf("%q is not in:\n%s", x.want, x.out)
		}
	}
}

// deaf is a broker that never listens.
type deaf struct{ engine.Program }

func (deaf) Boot(engine.Host) {}

func TestWhatAnEngineCannotDoIsRefused(t *testing.T) {
	cases := map[string]simtest.Config{
		"needs the function New":   {Engine: simtest.GoEngine{}},
		"must be one word":         {Engine: simtest.GoEngine{Name: "a\nb", New: newHasty}},
		"no program for n1":        {Engine: simtest.GoEngine{New: func(simtest.Node) engine.Program { return nil }}},
		"fails a first run":        {Engine: simtest.GoEngine{New: func(simtest.Node) engine.Program { return deaf{} }}},
		"users, ACLs and quotas":   {Engine: wrapped, Quotas: []string{"user alice producer_byte_rate=1048576"}},
		"engine has this config":   {Engine: wrapped, Set: map[string]string{configs.ShareFromEarliest: "true"}},
		"go cannot have the fault": {Engine: simtest.GoEngine{New: simtest.Node.TrialBroker}},
		"losses Unbounded allows":  {Engine: simtest.GoEngine{New: newHasty}, Faults: simtest.Unbounded},
		"needs simtest.Run":        {Engine: wrapped, Situations: simtest.LikelySituations},
	}
	cfg, isCase := cases[os.Getenv(envEngineCase)]
	cfg.Topics, cfg.Seeds, cfg.ShrinkRuns = shopTopics, 1, -1
	switch {
	case cfg.Situations != "":
		simtest.Live(t, cfg, func(*simtest.LiveCluster) {})
	case isCase:
		simtest.Run(t, cfg, func(c *simtest.Cluster) { c.Fault("kill controller for 1s") })
	default:
		for want := range cases {
			if out := engineCase(t, t.TempDir(), want); !strings.Contains(out, want) {
				t.Errorf("%q is not in:\n%s", want, out)
			}
		}
	}
}
