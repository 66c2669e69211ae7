package shop

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/cluster"
	"trial/sim/simtest"
)

// newClient has no dialler, so it works only in the second build.
func newClient(c *simtest.LiveCluster, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.Addrs()...)}, options...)...)
	c.Must(err)
	return client
}

func newMember(c *simtest.LiveCluster) *kgo.Client {
	return newClient(c, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"))
}

func TestAClientWritesWithItsCertificate(t *testing.T) {
	cfg := small()
	cfg.Users, cfg.ACLs = []simtest.User{{Name: "CN=shop", Mechanism: "TLS"}}, []string{"allow CN=shop write topic orders"}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		shop := newClient(c, kgo.SeedBrokers(c.TLSAddrs()...), kgo.DialTLSConfig(c.TLSConfig("CN=shop")))
		defer shop.Close()
		t.Cleanup(func() { equal(t, "the context after the run", c.Context().Err(), context.Canceled) })
		for i := range c.Count(2) {
			order := &kgo.Record{Topic: "orders", Headers: []kgo.RecordHeader{{Key: "id", Value: fmt.Append(nil, i)}}}
			c.Must(shop.ProduceSync(c.Context(), order).FirstErr())
		}
		orders := c.Acked("orders").By(simtest.Header("id"))
		equal(c, "the orders", []any{len(orders), orders[0].ID(), orders[1].Header("id")}, []any{2, "0", "1"})
		var end int64
		c.Do(func(s *cluster.Stage) { end, _, _ = s.Ends("n1", "orders", 0) })
		equal(c, "the end of the log", end, 2)
	})
}

func greet(ctx context.Context, m *simtest.Machine) error {
	port, err := m.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { port.Close() })
	for {
		conn, err := port.Accept()
		if err != nil {
			time.Sleep(3 * time.Second) // a slow stop
			return nil
		}
		fmt.Fprint(conn, m.Name())
		conn.Close()
	}
}

func TestMachinesReachEachOther(t *testing.T) {
	simtest.Live(t, idle(), func(c *simtest.LiveCluster) {
		read := func(conn net.Conn, err error) string {
			c.Must(err)
			defer conn.Close()
			text, err := io.ReadAll(conn)
			c.Must(err)
			return string(text)
		}
		web := c.Service("web", 2, greet)
		equal(c, "the names", append(web.Machines(), web.Name()), []string{"web-1", "web-2", "web"})
		c.RunFor(time.Second)
		equal(c, "Dial", read(c.Dial("tcp", "web-1:80")), "web-1")
		equal(c, "DialContext", read(c.DialContext(c.Context(), "tcp", "web-2:80")), "web-2")
		caller := c.Service("caller", 1, func(ctx context.Context, m *simtest.Machine) error {
			equal(c, "Dial of a machine", read(m.Dial("tcp", "web-1:80")), "web-1")
			equal(c, "DialContext of a machine", read(m.DialContext(ctx, "tcp", "web-2:80")), "web-2")
			return nil
		})
		c.Await(simtest.That("an exit", func() bool { return len(caller.Exits()) > 0 }))
		equal(c, "the exit", caller.Exits()[0].Machine, "caller-1")
	})
}

func TestAStopTakesTime(t *testing.T) {
	simtest.Live(t, idle(), func(c *simtest.LiveCluster) {
		web := c.Service("web", 2, greet)
		c.RunFor(time.Second)
		c.Stop("web-2")
		c.RunFor(time.Second)
		equal(c, "stopping", web.Stopping(), []string{"web-2"})
	})
}

// shared is a package variable, so a process that dies with its lock gets a warning.
var shared sync.Mutex

func TestAKillEndsGoroutines(t *testing.T) {
	simtest.Live(t, idle(), func(c *simtest.LiveCluster) {
		hasContinued := false
		app := c.Service("app", 1, func(context.Context, *simtest.Machine) error {
			shared.Lock()
			defer shared.Unlock()
			time.Sleep(2 * time.Second)
			hasContinued = true
			return nil
		})
		c.RunFor(time.Second)
		c.Kill("app-1")
		c.RunFor(5 * time.Second)
		equal(c, "the service has continued", hasContinued, false)
		c.Check(strings.Contains(fmt.Sprint(app.Warnings()), "held a lock"), "the warnings are %q", app.Warnings())
	})
}

func TestOnlyAcceptedRequestsCount(t *testing.T) {
	simtest.Live(t, idle(), func(c *simtest.LiveCluster) {
		requests := c.Requests()
		requests.Add("a", 202)
		requests.Add("b", 503)
		requests.Begin("ann", "c")(503)
		equal(c, "accepted", values(requests.Accepted()), "a")
		equal(c, "a request", requests.Accepted()[0].IsRequest(), true)
	})
}

func TestAProgramStarts(t *testing.T) {
	simtest.Live(t, idle(), func(c *simtest.LiveCluster) {
		lines := c.Program("greeter", 2, "/bin/sh", "-c", "echo hello {{brokers}}; exec sleep 1000").Lines(`hello (\S+)`)
		c.Await(simtest.That("two greetings", func() bool { return lines.Count(c.Addrs()[0]) == 2 }))
	})
}

// The final checks start each node that is down. A process that began then would find no broker, and its assertions would fail.
func TestNoServiceStartsAfterTheRun(t *testing.T) {
	cfg := idle()
	cfg.Seeds = 20 // the order of goroutines decides whether that process runs
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		app := c.Service("app", 1, func(_ context.Context, m *simtest.Machine) error {
			_, err := m.Dial("tcp", c.Addrs()[0])
			c.Must(err)
			return errors.New("no database")
		})
		c.Await(simtest.That("a crash", func() bool { return len(app.Exits()) > 0 }))
	})
}
