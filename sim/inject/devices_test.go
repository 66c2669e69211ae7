package inject_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim"
	"trial/sim/climate"
	"trial/sim/inject"
)

// idle is a program that does nothing.
type idle struct{ h engine.Host }

func (p *idle) Boot(h engine.Host)                                                 { p.h = h }
func (p *idle) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }
func (p *idle) Stop()                                                              { p.h.Exit(nil) }

// The end of a fault leaves the other faults of the same disk in place.
func TestFaultsOfADiskEndOneByOne(t *testing.T) {
	const all, first = faults.Volumes(0), faults.Volumes(1)
	slow := func(vs faults.Volumes, syncs, on bool) func(*inject.Devices) {
		return func(d *inject.Devices) { d.SlowDisk("n1", vs, 5*clock.Millisecond, syncs, on) }
	}
	next := func(what faults.Action) func(*inject.Devices) {
		return func(d *inject.Devices) { d.FailNext("n1", all, what) }
	}
	for name, c := range map[string]struct {
		steps []func(*inject.Devices)
		want  string // the delay of all operations and of syncs in ms, for both disks
	}{
		"slowsync begins during slowdisk": {[]func(*inject.Devices){slow(all, false, true), slow(all, true, true)}, "5+5 5+5"},
		"slowsync ends during slowdisk":   {[]func(*inject.Devices){slow(all, false, true), slow(all, true, true), slow(all, true, false)}, "5+0 5+0"},
		"slowdisk ends during slowsync":   {[]func(*inject.Devices){slow(all, false, true), slow(all, true, true), slow(all, false, false)}, "0+5 0+5"},
		"shortread ends during slowdisk":  {[]func(*inject.Devices){slow(all, false, true), next(faults.ShortRead), next("")}, "5+0 5+0"},
		"one of two slowdisks ends":       {[]func(*inject.Devices){slow(all, false, true), slow(first, false, true), slow(all, false, false)}, "5+0 0+0"},
		"both slowdisks end":              {[]func(*inject.Devices){slow(all, false, true), slow(first, false, true), slow(all, false, false), slow(first, false, false)}, "0+0 0+0"},
	} {
		var trace bytes.Buffer
		net, disk := climate.Net{BytesPerMs: 1000, TCPTimeout: clock.Second}, climate.Disk{BytesPerMs: 1000}
		w := sim.New(sim.Options{
			Seed: 1, Net: net.Links(), Disk: disk.Costs(), Limits: net.Limits(), Trace: &trace,
			Nodes: []sim.NodeSpec{{ID: 1, Volumes: 2, Factory: func() engine.Program { return &idle{} }}},
		})
		d := inject.New(w, func(string) engine.NodeID { return 1 }, func(inject.Change) {})
		for _, step := range c.steps {
			step(d)
		}
		if got := delaysIn(trace.String()); got != c.want {
			t.Errorf("%s: the disks have delays %s, want %s\n%s", name, got, c.want, &trace)
		}
		if on := c.want != "0+0 0+0"; d.Disturbed() != on {
			t.Errorf("%s: disturbed is %v", name, !on)
		}
	}
}

// delaysIn returns the delays of the disks at the end of a trace.
func delaysIn(trace string) string {
	var now [2][2]int64
	for line := range strings.Lines(trace) {
		var disk, all, syncs int64
		if _, args, ok := strings.Cut(line, "fault delay-disk "); ok {
			_, _ = fmt.Sscan(args, &disk, &all, &syncs)
			now[disk] = [2]int64{all / 1e6, syncs / 1e6}
		}
		if _, args, ok := strings.Cut(line, "fault repair-disk "); ok {
			_, _ = fmt.Sscan(args, &disk)
			now[disk] = [2]int64{}
		}
	}
	return fmt.Sprintf("%d+%d %d+%d", now[0][0], now[0][1], now[1][0], now[1][1])
}
