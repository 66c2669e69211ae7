package group

import (
	"testing"

	"trial/clock"
	"trial/internal/mutant"
)

// For each mutant of this package there is a scenario in which the coordinator behaves
// correctly only without the mutant.
var mutantTests = []struct {
	id string
	// good runs the scenario and reports whether the coordinator behaves correctly.
	good func(w *world) bool
}{
	{mutant.GRP01, func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		w.run(11 * clock.Second)
		return *p.commitOffset(0, 1) != 0
	}},
	{mutant.Syn20, func(w *world) bool {
		w.stableGroup("g", 1)[0].commitOffset(0, 1)
		w.c.OnTopicsDeleted([]DeletedTopic{{"a", [16]byte{1}}})
		w.maybeCommit()
		return w.fetchOffset("g", "a", 0, false) == "none"
	}},
	{mutant.BLD18, func(w *world) bool {
		w.commitInTxn("g", 7, 0, 5, nil)
		w.run(clock.Hour)
		return w.c.groups["g"] != nil
	}},
	{mutant.GRP02, func(w *world) bool {
		a := w.staticClient("g", "i").joinGroup()
		w.waitUntil(func() bool { return a.join != nil })
		w.syncAll(a)
		w.staticClient("g", "i").sendJoin()
		return a.heartbeat() == fencedInstance
	}},
	{mutant.GRP03, func(w *world) bool {
		w.staticClient("g", "i").joinGroup()
		b := w.staticClient("g", "i").joinGroup()
		w.waitUntil(func() bool { return b.join != nil })
		return len(w.c.groups["g"].(*classicGroup).members) == 1
	}},
	{mutant.GRP04, func(w *world) bool {
		a, b := w.staticClient("g", "i1").joinGroup(), w.staticClient("g", "i2").joinGroup()
		w.waitUntil(func() bool { return b.join != nil })
		again := w.staticClient("g", "i2").sendJoin()
		a.sendSync()
		if again.join == nil {
			return true
		}
		again.sendSync()
		return len(again.sync.MemberAssignment) > 0
	}},
	{mutant.GRP06, func(w *world) bool {
		a, b := w.classicClient("g").joinGroup(), w.classicClient("g").joinGroup()
		w.waitUntil(func() bool { return b.join != nil })
		b.sendSync()
		for range 100 {
			w.run(clock.Second)
			a.heartbeat()
		}
		return b.sync != nil
	}},
	{mutant.GRP07, func(w *world) bool {
		w.classicClient("g").sendJoin()
		return len(w.c.groups["g"].(*classicGroup).members) == 0
	}},
	{mutant.GRP08, func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		w.classicClient("g").sendJoin()
		p.sendJoin()
		w.run(11 * clock.Second)
		return p.join != nil
	}},
	{mutant.GRP09, func(w *world) bool {
		a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
		a.heartbeat()
		w.run(2 * clock.Second)
		b.heartbeat()
		return len(b.owned) == 0
	}},
	{mutant.GRP11, func(w *world) bool {
		p := w.classicClient("g").joinGroup()
		w.waitUntil(func() bool { return p.join != nil })
		w.autoCommit = false
		return p.sendSync().sync == nil
	}},
	{mutant.GRP14, func(w *world) bool {
		all := w.stableGroup("g", 2)
		all[1].leaveGroup()
		all[0].sendJoin()
		w.syncAll(all[0])
		w.run(6 * clock.Second)
		all[0].heartbeat()
		w.run(6 * clock.Second)
		return all[0].heartbeat() == 0
	}},
	{mutant.GRP16, func(w *world) bool {
		a := w.classicClient("g")
		a.version = 0
		a.joinGroup()
		w.waitUntil(func() bool { return a.join != nil })
		w.run(clock.Second)
		a.sendSync()
		return a.sync.ErrorCode == 0
	}},
	{mutant.SynG11, func(w *world) bool {
		old := w.staticClient("g", "i1").joinGroup()
		w.waitUntil(func() bool { return old.join != nil })
		w.syncAll(old)
		back := w.consumerClient("g", "k1", "a")
		back.instance = new("i1")
		return back.heartbeat() == 0
	}},
	{mutant.SynR7, func(w *world) bool {
		w.consumerClient("g", "k1", "a").heartbeat()
		p := w.classicClient("g").joinGroup()
		w.run(2 * clock.Second)
		w.consumerClient("g", "k2", "a").heartbeat()
		return p.sendSync().sync.ErrorCode == rebalanceInProgress
	}},
	{mutant.SynG9, func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		for range 4 {
			w.run(4 * clock.Second)
			p.heartbeat()
		}
		w.failover(0)
		w.run(4 * clock.Second)
		return p.heartbeat() == 0
	}},
	{mutant.OFF02, func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.deleteGroup("g")
		w.simpleCommit("g", "a", 0, 2)
		w.failover(0)
		return w.fetchOffset("g", "a", 0, false) == "2"
	}},
	{mutant.OFF03, func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		p.commitOffset(0, 1)
		for range 8 * 24 * 60 * 10 {
			w.run(6 * clock.Second)
			p.heartbeat()
		}
		return w.fetchOffset("g", "a", 0, false) == "1"
	}},
	{mutant.OFF05, func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.failover(0)
		w.run(clock.Hour)
		return w.fetchOffset("g", "a", 0, false) == "1"
	}},
	{mutant.OFF07, func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.deleteGroup("g")
		w.simpleCommit("h", "a", 0, 2)
		w.log, w.committed = w.log[1:], w.committed-1 // compaction keeps the tombstone for some time
		w.failover(0)
		return w.fetchOffset("h", "a", 0, false) == "2"
	}},
	{mutant.OFF08, func(w *world) bool {
		w.commitInTxn("g", 70, 0, 1, nil)
		w.simpleCommit("g", "a", 0, 2)
		w.mark(70, true)
		return w.fetchOffset("g", "a", 0, false) == "2"
	}},
	{mutant.OFF09, func(w *world) bool {
		w.autoCommit = false
		return *w.simpleCommit("g", "a", 0, 1) == -2
	}},
	{mutant.OFF10, func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.settings.OffsetMetadataMaxBytes = 0
		w.simpleCommit("g", "a", 0, 2)
		return w.fetchOffset("g", "a", 0, true) == "1"
	}},
	{mutant.OFF11, func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.deleteGroup("g")
		w.failover(0)
		return w.fetchOffset("g", "a", 0, false) == "none"
	}},
	{mutant.OFF12, func(w *world) bool {
		w.commitInTxn("g", 70, 0, 1, nil)
		w.mark(70, true)
		return w.fetchOffset("g", "a", 0, true) == "1"
	}},
	{mutant.OFF13, func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.failover(0)
		return w.c.offsets.get("g", topicPartition{"a", 0}).committed.leaderEpoch == 7
	}},
	{mutant.TXN12, func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		p.generation--
		return w.commitInTxn("g", 70, 0, 1, p) != 0
	}},
	{mutant.TXN13, func(w *world) bool {
		w.commitInTxn("g", 70, 0, 1, nil)
		return w.fetchOffset("g", "a", 0, true) != "none"
	}},
	{mutant.TXN19, func(w *world) bool { // the group starts a new generation while the transaction is being verified
		p := w.stableGroup("g", 1)[0]
		req := txnCommitRequest("g", 70, 0, 1, p)
		w.c.BugTXN19(req)
		w.run(11 * clock.Second)
		return w.sendTxnCommit(req) != 0
	}},
}

func TestMutantsChangeTheBehaviour(t *testing.T) {
	for _, b := range mutantTests {
		t.Run(b.id, func(t *testing.T) {
			if w := newWorld(t); !b.good(w) || w.sim.Probe("mutant.reached") != 0 {
				t.Fatal("the scenario fails without a mutant")
			}
			if !mutant.Enabled {
				return
			}
			w := newWorldWith(t, b.id)
			if b.good(w) {
				t.Error("the mutant has no effect")
			}
			if w.sim.Probe("mutant.reached") == 0 || w.sim.Probe("mutant.infected") == 0 {
				t.Errorf("probes: %v", w.sim.Probes())
			}
		})
	}
}
