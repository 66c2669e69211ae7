package shop

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/sim/simtest"
)

func TestFaultsMoveTheLeader(t *testing.T) {
	both(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1, ShrinkRuns: 1}, func(c *simtest.Cluster) {
		placeOrders(c, 2)
		equal(c, "the high watermark", c.HighWatermark("orders", 0), 2)
		c.Check(slices.Contains(c.ISR("orders", 0), c.Controller()), "the controller is %q", c.Controller())
		for _, fault := range []struct {
			name       string
			begin, end func(node string) bool
			staysUp    bool
		}{
			{"Kill", func(n string) bool { return c.Kill(n) }, func(n string) bool { return c.Start(n) }, false},
			{"PowerFail", func(n string) bool { return c.PowerFail(n) }, c.Start, false},
			{"Pause", func(n string) bool { return c.Pause(n) }, func(n string) bool { return c.Resume(n) }, true},
			{"Cut", func(n string) bool { return c.Cut(n, "rest") }, func(n string) bool { return c.Heal(n, "rest") }, true},
			{"Stop", func(n string) bool { return c.Stop(n) }, c.Start, false},
		} {
			leader := c.Leader("orders", 0)
			equal(c, fault.name, fault.begin(leader), true)
			c.Await(simtest.LeaderIsNot(leader, "orders", 0), simtest.That("the effect of "+fault.name, func() bool {
				return c.Holds(simtest.Up(leader)) == fault.staysUp && !c.Holds(simtest.ISRFull())
			}))
			equal(c, "the end of "+fault.name, fault.end(leader), true)
			c.Await(simtest.ISRFull("orders"), simtest.LeaderElected("orders", 0))
			equal(c, "the size of the ISR", len(c.ISR("orders", 0)), 3)
		}
	})
}

func TestCalmEndsAFault(t *testing.T) {
	both(t, idle(), func(c *simtest.Cluster) {
		began := c.Now()
		c.Fault("kill n1 for 1m")
		c.RunFor(time.Second)
		equal(c, "the time", c.Now()-began, time.Second)
		equal(c, "a leader", c.Holds(simtest.LeaderElected("orders", 0)), false)
		c.Calm()
		c.Check(c.Holds(simtest.LeaderElected("orders", 0)) && c.Now()-began < time.Minute, "Calm has not ended the fault")
	})
}

func TestTopicsChange(t *testing.T) {
	both(t, small(), func(c *simtest.Cluster) {
		applied(c, c.CreateTopic(simtest.Topic{Name: "mails", Partitions: 2}))
		equal(c, "a new topic", c.Partitions("mails"), 2)
		applied(c, c.CreatePartitions("mails", 3))
		equal(c, "a grown topic", c.Partitions("mails"), 3)
		shop, long := c.Producer("shop"), strings.Repeat("x", 300)
		c.Must(send(c, shop, "orders", long).Err())
		applied(c, c.SetTopicConfig("orders", "max.message.bytes", "200"))
		sent := send(c, shop, "orders", long)
		c.Check(sent.Refused() && errors.Is(sent.Err(), kerr.MessageTooLarge), "a long record ends with %v", sent.Err())
		applied(c, c.DeleteTopic("mails"))
		equal(c, "a deleted topic", c.Partitions("mails"), 0)
	})
}

func TestAccessChanges(t *testing.T) {
	cfg := small()
	cfg.Users, cfg.ACLs = []simtest.User{{Name: "ann", Password: "secret"}}, []string{"allow bob write topic orders"}
	cfg.Set = map[string]string{"internal.segment.bytes": "1048576"}
	equal(t, "a user", cfg.Users[0].String(), "ann password=secret")
	both(t, cfg, func(c *simtest.Cluster) {
		expect := func(p *simtest.Producer, want error) {
			err := send(c, p, "orders", "order").Err()
			c.Check(errors.Is(err, want), "a send ends with %v, want %v", err, want)
		}
		applied(c, c.SetUser("bob", "secret"))
		c.RunAs("bob", "shop", "late")
		shop := c.Producer("shop")
		expect(shop, nil)
		applied(c, c.AddACL("deny bob write topic orders"))
		expect(shop, kerr.TopicAuthorizationFailed)
		applied(c, c.RemoveACL("deny bob write topic orders"))
		expect(shop, nil)

		isSlow := func() bool {
			began := c.Now()
			for range 2 {
				c.Must(send(c, shop, "orders", strings.Repeat("x", 20_000)).Err())
			}
			return c.Now()-began > 5*time.Second
		}
		applied(c, c.SetQuota("user bob producer_byte_rate=1000"))
		equal(c, "slow with a quota", isSlow(), true)
		applied(c, c.RemoveQuota("user bob producer_byte_rate=1000"))
		expect(shop, nil) // it waits for the end of the last throttle
		equal(c, "slow without a quota", isSlow(), false)

		applied(c, c.RemoveUser("bob"))
		expect(c.Producer("late"), kerr.SaslAuthenticationFailed)
	})
}

func TestAssertionsFail(t *testing.T) {
	for _, x := range []struct {
		name, want string
		continues  bool
		fail       func(*simtest.Cluster)
	}{
		{"Error", "no 1", true, func(c *simtest.Cluster) { c.Error("no ", 1) }},
		{"Errorf", "no 2", true, func(c *simtest.Cluster) { c.Errorf("no %d", 2) }},
		{"Check", "no 3", true, func(c *simtest.Cluster) { c.Check(false, "no %d", 3) }},
		{"Fatal", "no 4", false, func(c *simtest.Cluster) { c.Fatal("no ", 4) }},
		{"Fatalf", "no 5", false, func(c *simtest.Cluster) { c.Fatalf("no %d", 5) }},
		{"Must", "no 6", false, func(c *simtest.Cluster) { c.Must(errors.New("no 6")) }},
		{"FailNow", "cluster_test.go:", false, func(c *simtest.Cluster) { c.Helper(); c.FailNow() }},
		{"AwaitWithin", "after 2s of virtual time, waiting for: rain", false, func(c *simtest.Cluster) {
			c.AwaitWithin(2*time.Second, simtest.That("rain", func() bool { return false }))
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			continued := false
			f := func(c *simtest.Cluster) {
				equal(c, "Failed at first", c.Failed(), false)
				x.fail(c)
				continued = c.Failed()
			}
			simtest.Run(t, failing(x.want), f)
			equal(t, "the function continues", continued, x.continues)
			simtest.Live(t, failing(x.want), func(c *simtest.LiveCluster) { f(c.Cluster) })
		})
	}
}

// The test that runs go test looks for the lines of Logf.
func TestARunKnowsItsSeed(t *testing.T) {
	t.Setenv("SIM_SEED", "0x2a")
	both(t, idle(), func(c *simtest.Cluster) {
		equal(c, "the seed of the plan", c.Stage().Plan().Seed, c.Seed())
		c.Logf("seed %d draws %d", c.Seed(), c.Rand().Uint64())
	})
}

func TestEachSeedDrawsOtherNumbers(t *testing.T) {
	cfg, want := idle(), simtest.Seeds(t, 3)
	cfg.Seeds = len(want)
	draws := make(chan [2]uint64, 100) // seeds may run in parallel
	simtest.Run(t, cfg, func(c *simtest.Cluster) { draws <- [2]uint64{c.Seed(), c.Rand().Uint64()} })
	close(draws)
	numbers := map[uint64]bool{}
	for d := range draws {
		equal(t, "a seed of Seeds", slices.Contains(want, d[0]), true)
		numbers[d[1]] = true
	}
	equal(t, "different numbers", len(numbers), 3)
}
