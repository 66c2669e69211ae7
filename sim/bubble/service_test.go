package bubble

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/engine"
	"trial/sim/cluster/scenario"
	"trial/sim/internal/process"
)

// runCalm runs f with a cluster that has no faults.
func runCalm(t *testing.T, f func(t *testing.T, c *Cluster)) Result {
	t.Helper()
	p, err := Draw(1, scenario.Options{Scenario: "calm"})
	if err != nil {
		t.Fatal(err)
	}
	return Run(t, Config{Plan: p, Patience: 10 * time.Second}, f)
}

func withCluster(t *testing.T, f func(t *testing.T, c *Cluster)) {
	t.Helper()
	runCalm(t, f)
}

func mustStrike(t *testing.T, c *Cluster, fault string) {
	t.Helper()
	if err := c.Strike(fault); err != nil {
		t.Fatal(err)
	}
}

// log is what the processes of a service do, with virtual times since its start.
type lifeLog struct {
	c     *Cluster
	begun time.Duration
	lines []string
}

func (l *lifeLog) add(format string, args ...any) {
	at := (l.c.Now() - l.begun).Round(100 * time.Millisecond)
	l.lines = append(l.lines, fmt.Sprintf("%v ", at)+fmt.Sprintf(format, args...))
}

func (l *lifeLog) want(t *testing.T, lines ...string) {
	t.Helper()
	if !slices.Equal(l.lines, lines) {
		t.Errorf("%s\nwant\n%s", strings.Join(l.lines, "\n"), strings.Join(lines, "\n"))
	}
}

func TestAServiceDiesAndStartsWithItsMachine(t *testing.T) {
	withCluster(t, func(t *testing.T, c *Cluster) {
		log := &lifeLog{c: c, begun: c.Now()}
		s := c.Service("pay", 2, func(ctx context.Context, m *Machine) error {
			if m.Name() == "pay-1" {
				<-ctx.Done()
				return nil
			}
			log.add("started")
			if got := c.Caller(); process.CanKill && got != m.Name() {
				t.Errorf("the caller is %q", got)
			}
			conn, err := m.Dial("tcp", "n1:9092")
			if err != nil {
				return err
			}
			for ctx.Err() == nil && answered(conn) {
				time.Sleep(50 * time.Millisecond)
			}
			if !process.CanKill && log.c.Now()-log.begun < 10*time.Second {
				if _, err := m.Dial("tcp", "n1:9092"); err == nil {
					t.Error("a killed process has a network")
				}
			} else {
				log.add("ended: %v", context.Cause(ctx))
			}
			return conn.Close()
		})
		time.Sleep(2 * time.Second)
		mustStrike(t, c, "kill pay-2 for 3s")
		time.Sleep(8 * time.Second)
		mustStrike(t, c, "stop pay-2 for 1s")
		time.Sleep(5 * time.Second)
		log.want(t, "0s started", "5s started", "10s ended: the service was asked to stop", "11s started")
		if w := s.Warnings(); len(w) == 1 == process.CanKill {
			t.Errorf("warnings: %q", w)
		}
		if e := s.Exits(); len(e) > 0 {
			t.Errorf("exits: %v", e)
		}
	})
}

func TestAFailedProcessStartsAgainLaterEachTime(t *testing.T) {
	withCluster(t, func(t *testing.T, c *Cluster) {
		log := &lifeLog{c: c, begun: c.Now()}
		s := c.Service("batch", 1, func(_ context.Context, m *Machine) error {
			log.add("started")
			if len(log.lines) < 4 {
				return errors.New("no luck")
			}
			return nil
		})
		time.Sleep(time.Minute)
		log.want(t, "0s started", "1s started", "3s started", "7s started")
		if e := s.Exits(); len(e) != 4 || e[0].Err == nil || e[3].Err != nil || e[3].Machine != "batch-1" {
			t.Errorf("exits: %v", e)
		}
	})
}

func TestAProcessCallsOsExit(t *testing.T) {
	if !process.CanKill {
		t.Skip("os.Exit ends the test")
	}
	withCluster(t, func(t *testing.T, c *Cluster) {
		log := &lifeLog{c: c, begun: c.Now()}
		s := c.Service("main", 1, func(context.Context, *Machine) error {
			defer t.Error("a deferred function ran")
			log.add("started")
			go func() { time.Sleep(10 * time.Second); log.add("still there") }()
			time.Sleep(5 * time.Second)
			if len(log.lines) == 1 {
				os.Exit(3)
			}
			os.Exit(0)
			return nil
		})
		time.Sleep(time.Minute)
		log.want(t, "0s started", "6s started")
		if e := s.Exits(); len(e) != 2 || e[0].Err == nil || e[0].Err.Error() != "exit status 3" || e[1].Err != nil {
			t.Errorf("exits: %v", e)
		}
	})
}

func TestAServiceListensForSignals(t *testing.T) {
	withCluster(t, func(t *testing.T, c *Cluster) {
		c.Service("main", 1, func(ctx context.Context, _ *Machine) error {
			ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
			defer stop()
			<-ctx.Done()
			return nil
		})
		time.Sleep(time.Minute)
	})
}

// A node that is busy when it is killed boots a little later than it starts. A dial in between belongs to
// the new process.
func TestADialBeforeTheBootSucceeds(t *testing.T) {
	withCluster(t, func(t *testing.T, c *Cluster) {
		for range 2 { // the second request finds the node busy
			conn, err := c.Dial("tcp", "n1:9092")
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
		}
		for _, conn := range c.nodes[0].conns {
			if _, err := conn.Write([]byte{0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, 0xff, 0xff}); err != nil {
				t.Fatal(err)
			}
			c.Hash() // lets the driver send it
		}
		if _, err := c.Kill("app"); err != nil {
			t.Fatal(err)
		}
		if err := c.Start("app"); err != nil {
			t.Fatal(err)
		}
		conn, err := c.Dial("tcp", "n1:9092")
		if err != nil {
			t.Fatal(err)
		}
		if !answered(conn) {
			t.Error("the new connection does not work")
		}
		_ = conn.Close()
	})
}

// At the end of a run, connections break before the last events arrive.
func TestAConnectionThatOpensAfterTheEndStaysBroken(t *testing.T) {
	c := newConn(&Machine{n: &node{name: "app"}}, "n1:9092", 1)
	c.hear(arrival{c: c, end: true, err: engine.ErrReset})
	c.hear(arrival{c: c, open: true})
	if c.dialErr == nil {
		t.Error("the dial succeeded")
	}
}
