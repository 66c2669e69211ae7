package trialrun_test

import (
	"cmp"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/testkit/faulttest"
	"trial/sim/trialrun"
)

// diskUser is a server that also keeps using its disk in every way that can fail.
type diskUser struct{ engine.Program }

func (d diskUser) Boot(h engine.Host) {
	d.Program.Boot(h)
	ops := []engine.DiskOp{{Kind: engine.OpCreate}, {Kind: engine.OpTruncate}, {Kind: engine.OpClose}, {Kind: engine.OpRename, NewPath: "b"},
		{Kind: engine.OpRemove, Path: "b"}, {Kind: engine.OpSyncDir, Path: "."}}
	var timer engine.Timer
	i, file := 0, engine.FileID(0)
	timer.Fire = func() {
		op := ops[i%len(ops)]
		op.Path, op.File = cmp.Or(op.Path, "a"), file
		op.Done = func(op *engine.DiskOp) {
			i, file = i+1, op.File
			h.SetTimer(&timer, h.Now().Add(50*clock.Millisecond))
		}
		h.Disk(&op)
	}
	timer.Fire()
}

func TestASystemAppliesEachFaultThatItClaims(t *testing.T) {
	s := pingPong(nil, func(_ *trialrun.Plan, c *trialrun.Cast, _ *watcher) {
		server := c.Servers[0].New
		c.Servers[0].New = func() engine.Program { return diskUser{server()} }
	})
	s.For, s.Classes = 3*clock.Second, []string{"heartbeat"}
	s.Class = func(_, _ engine.NodeID, _ []byte) string { return "heartbeat" }
	s.Damage = func(frame []byte, _ *engine.Stream) bool { frame[len(frame)-1]++; return true }
	trace := func(t *testing.T, text string) string {
		var b strings.Builder
		s.Run(calm(t, s, text), trialrun.RunOptions{Trace: &b})
		return b.String()
	}
	without := trace(t, "")
	faulttest.EachClaim(t, catalog.OwnSystem, "n1", func(t *testing.T, f faults.Fault) string {
		if f.Right != nil {
			f.Right = []faults.Target{{Node: faults.Everyone}}
		}
		return faulttest.Unchanged(without, trace(t, faults.Schedule{f}.String()))
	})
}
