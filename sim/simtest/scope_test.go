package simtest

import (
	"context"
	"log"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/virtualtime"
)

// inService returns the outcome of a run whose service calls main once.
func inService(t *testing.T, main func(c *Cluster, p *Process)) (*driver.Runner, testrun.Outcome) {
	t.Helper()
	r, _, o := try(t, Config{Topics: orders, Brokers: 1, Idle: true}, withError(func(c *Cluster) {
		c.Service("app", 1, func(p *Process) error { main(c, p); return nil })
		c.RunFor(30 * time.Second)
	}))
	return r, o
}

func needRedirects(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		t.Skip("calls are redirected only on linux/amd64")
	}
}

var testsBegan = time.Now()

func TestPackageTimeFollowsVirtualTime(t *testing.T) {
	needRedirects(t)
	isReady := func(c <-chan time.Time) bool {
		select {
		case <-c:
			return true
		default:
			return false
		}
	}
	isComplete := false
	_, o := inService(t, func(c *Cluster, p *Process) {
		begun, uptime, from := time.Now(), time.Since(testsBegan), c.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		ticker, later, stopped := time.NewTicker(2*time.Second), time.NewTimer(time.Second), time.NewTimer(time.Second)
		later.Reset(5 * time.Second)
		stopped.Stop()
		p.Sleep(3 * time.Second)
		c.Check(time.Since(begun) == c.Now()-from && time.Since(testsBegan)-uptime == c.Now()-from, "%v have passed", time.Since(begun))
		c.Check(time.Now().Unix()-begun.Unix() == 3 && begun.Year() == 2026, "the wall clock is at %v", time.Now())
		c.Check(isReady(ticker.C) && !isReady(ticker.C) && !isReady(later.C) && ctx.Err() == nil, "wrong timers after 3s")
		p.Sleep(2 * time.Second)
		c.Check(isReady(ticker.C) && isReady(later.C) && !isReady(stopped.C) && ctx.Err() == context.DeadlineExceeded, "wrong timers after 5s")
		<-time.After(time.Millisecond)
		isComplete = true
	})
	if o.Key() != "" || len(o.Gaps) > 0 || !isComplete {
		t.Errorf("failures %v, gaps %v", o.Fails, o.Gaps)
	}
	if allocs := testing.AllocsPerRun(10, func() { _ = time.Now() }); allocs > 0 {
		t.Errorf("time.Now allocates %v times", allocs)
	}
}

func TestADeadlineInterruptsASlowCall(t *testing.T) {
	needRedirects(t)
	var took time.Duration
	var err error
	inService(t, func(c *Cluster, _ *Process) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		begun := c.Now()
		err = c.Effects("calls").Taking(3*time.Second)(ctx, "id")
		took = c.Now() - begun
	})
	if took.Round(time.Millisecond) != time.Second || err != context.DeadlineExceeded {
		t.Errorf("%v after %v", err, took)
	}
}

func TestTheRealClockIsACoverageGap(t *testing.T) {
	needRedirects(t)
	aside := func(f func()) {
		var wg sync.WaitGroup
		wg.Go(f)
		wg.Wait()
	}
	for want, main := range map[string]func(){
		`^scope_test.go:\d+ calls time.AfterFunc `: func() { time.AfterFunc(time.Hour, func() {}).Stop() },
		`^scope_test.go:\d+ calls time.Since `:     func() { aside(func() { _ = time.Since(testsBegan) }) },
		`^scope_test.go:\d+ calls context.AfterFunc `: func() {
			ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
			defer cancel()
			context.AfterFunc(ctx, func() {})()
		},
		`^$`: func() { aside(func() { log.New(new(strings.Builder), "", log.Ltime).Print() }) },
	} {
		_, o := inService(t, func(*Cluster, *Process) { main() })
		got := ""
		for _, gap := range o.Gaps {
			got += gap.Text
		}
		if o.Key() != "" || !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("failures %v, gaps %q, want %s", o.Fails, got, want)
		}
	}
}

//go:noinline
func uptime() time.Duration { return time.Since(testsBegan) }

func TestDirectCallsOfTheClockAreFoundWithoutARun(t *testing.T) {
	if runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("unknown instructions")
	}
	r, _ := inService(t, func(*Cluster, *Process) {})
	if gap := virtualtime.FindGap(r.Code, func() { log.Print(uptime()) }); gap == nil || !strings.Contains(gap.Text, " calls time.Since ") {
		t.Errorf("the gap is %v", gap)
	}
	if gap := virtualtime.FindGap(r.Code, func(p *Process) { log.Print(); p.Sleep(1) }); gap != nil {
		t.Errorf("the gap is %v", gap)
	}
}

func TestLockedThreadsRun(t *testing.T) {
	slept := 0
	_, _, o := try(t, Config{Topics: orders, Brokers: 1, Idle: true}, withError(func(c *Cluster) {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		c.Service("app", 2, func(p *Process) error {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			p.Sleep(time.Second)
			slept++
			return nil
		})
		c.RunFor(5 * time.Second)
	}))
	if o.Key() != "" || slept != 2 {
		t.Errorf("%d instances slept: %v", slept, o.Fails)
	}
}

func TestAnExitFailsOnlyItsRun(t *testing.T) {
	needRedirects(t)
	_, o := inService(t, func(*Cluster, *Process) { log.New(new(strings.Builder), "", 0).Fatal("no database") })
	if o.Key() == "" || !regexp.MustCompile(`^scope_test.go:\d+: app-1 called log.*Fatal`).MatchString(o.Fails[0].Text) {
		t.Error(o.Fails)
	}
}

func TestAServiceHasOneGoroutine(t *testing.T) {
	_, o := inService(t, func(c *Cluster, _ *Process) {
		var wg sync.WaitGroup
		for range 4 {
			wg.Go(func() { c.Effects("rows").Add("1") })
		}
		wg.Wait()
	})
	if o.Key() != testrun.Unsimulated || !regexp.MustCompile(`^scope_test.go:\d+: app-1 `).MatchString(o.Fails[0].Text) {
		t.Error(o.Fails)
	}
}

func TestAFunctionThatBlocksFails(t *testing.T) {
	cfg := Config{Topics: orders, Brokers: 1, Idle: true, Patience: 10 * time.Millisecond}
	_, _, o := try(t, cfg, withError(func(*Cluster) { <-make(chan int) }))
	if !o.EndsTest() || !strings.HasPrefix(o.Key(), testrun.FrozenKey+" scope_test.go:") {
		t.Error(o.Fails)
	}
	if _, _, o := try(t, cfg, withError(func(*Cluster) { time.Sleep(50 * time.Millisecond) })); o.Key() != "" {
		t.Error(o.Fails)
	}
}
