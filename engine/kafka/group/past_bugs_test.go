package group

import (
	"testing"

	"trial/clock"
)

// pastBugs has a scenario for each bug of this package that tests/detection/mutants can plant.
var pastBugs = []struct {
	id string
	// good runs the scenario and reports whether the coordinator behaves correctly.
	good func(w *world) bool
}{
	{"GRP-01", func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		w.run(11 * clock.Second)
		return *p.commitOffset(0, 1) != 0
	}},
	{"SYN-20", func(w *world) bool {
		w.stableGroup("g", 1)[0].commitOffset(0, 1)
		w.c.OnTopicsDeleted([]DeletedTopic{{"a", [16]byte{1}}})
		w.maybeCommit()
		return w.fetchOffset("g", "a", 0, false) == "none"
	}},
	{"BLD-18", func(w *world) bool {
		w.commitInTxn("g", 7, 0, 5, nil)
		w.run(clock.Hour)
		return w.c.groups["g"] != nil
	}},
	{"GRP-02", func(w *world) bool {
		a := w.staticClient("g", "i").joinGroup()
		w.waitUntil(func() bool { return a.join != nil })
		w.syncAll(a)
		w.staticClient("g", "i").sendJoin()
		return a.heartbeat() == fencedInstance
	}},
	{"GRP-03", func(w *world) bool {
		w.staticClient("g", "i").joinGroup()
		b := w.staticClient("g", "i").joinGroup()
		w.waitUntil(func() bool { return b.join != nil })
		return len(w.c.groups["g"].(*classicGroup).members) == 1
	}},
	{"GRP-04", func(w *world) bool {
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
	{"GRP-06", func(w *world) bool {
		a, b := w.classicClient("g").joinGroup(), w.classicClient("g").joinGroup()
		w.waitUntil(func() bool { return b.join != nil })
		b.sendSync()
		for range 100 {
			w.run(clock.Second)
			a.heartbeat()
		}
		return b.sync != nil
	}},
	{"GRP-07", func(w *world) bool {
		w.classicClient("g").sendJoin()
		return len(w.c.groups["g"].(*classicGroup).members) == 0
	}},
	{"GRP-08", func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		w.classicClient("g").sendJoin()
		p.sendJoin()
		w.run(11 * clock.Second)
		return p.join != nil
	}},
	{"GRP-09", func(w *world) bool {
		a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
		a.heartbeat()
		w.run(2 * clock.Second)
		b.heartbeat()
		return len(b.owned) == 0
	}},
	{"GRP-11", func(w *world) bool {
		p := w.classicClient("g").joinGroup()
		w.waitUntil(func() bool { return p.join != nil })
		w.autoCommit = false
		return p.sendSync().sync == nil
	}},
	{"GRP-14", func(w *world) bool {
		all := w.stableGroup("g", 2)
		all[1].leaveGroup()
		all[0].sendJoin()
		w.syncAll(all[0])
		w.run(6 * clock.Second)
		all[0].heartbeat()
		w.run(6 * clock.Second)
		return all[0].heartbeat() == 0
	}},
	{"GRP-16", func(w *world) bool {
		a := w.classicClient("g")
		a.version = 0
		a.joinGroup()
		w.waitUntil(func() bool { return a.join != nil })
		w.run(clock.Second)
		a.sendSync()
		return a.sync.ErrorCode == 0
	}},
	{"SYN-G11", func(w *world) bool {
		old := w.staticClient("g", "i1").joinGroup()
		w.waitUntil(func() bool { return old.join != nil })
		w.syncAll(old)
		back := w.consumerClient("g", "k1", "a")
		back.instance = new("i1")
		return back.heartbeat() == 0
	}},
	{"SYN-R7", func(w *world) bool {
		w.consumerClient("g", "k1", "a").heartbeat()
		p := w.classicClient("g").joinGroup()
		w.run(2 * clock.Second)
		w.consumerClient("g", "k2", "a").heartbeat()
		return p.sendSync().sync.ErrorCode == rebalanceInProgress
	}},
	{"SYN-G9", func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		for range 4 {
			w.run(4 * clock.Second)
			p.heartbeat()
		}
		w.failover(0)
		w.run(4 * clock.Second)
		return p.heartbeat() == 0
	}},
	{"OFF-02", func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.deleteGroup("g")
		w.simpleCommit("g", "a", 0, 2)
		w.failover(0)
		return w.fetchOffset("g", "a", 0, false) == "2"
	}},
	{"OFF-03", func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		p.commitOffset(0, 1)
		for range 8 * 24 * 60 * 10 {
			w.run(6 * clock.Second)
			p.heartbeat()
		}
		return w.fetchOffset("g", "a", 0, false) == "1"
	}},
	{"OFF-05", func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.failover(0)
		w.run(clock.Hour)
		return w.fetchOffset("g", "a", 0, false) == "1"
	}},
	{"OFF-07", func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.deleteGroup("g")
		w.simpleCommit("h", "a", 0, 2)
		w.log, w.committed = w.log[1:], w.committed-1 // compaction keeps the tombstone for some time
		w.failover(0)
		return w.fetchOffset("h", "a", 0, false) == "2"
	}},
	{"OFF-08", func(w *world) bool {
		w.commitInTxn("g", 70, 0, 1, nil)
		w.simpleCommit("g", "a", 0, 2)
		w.mark(70, true)
		return w.fetchOffset("g", "a", 0, false) == "2"
	}},
	{"OFF-09", func(w *world) bool {
		w.autoCommit = false
		return *w.simpleCommit("g", "a", 0, 1) == -2
	}},
	{"OFF-10", func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.settings.OffsetMetadataMaxBytes = 0
		w.simpleCommit("g", "a", 0, 2)
		return w.fetchOffset("g", "a", 0, true) == "1"
	}},
	{"OFF-11", func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.deleteGroup("g")
		w.failover(0)
		return w.fetchOffset("g", "a", 0, false) == "none"
	}},
	{"OFF-12", func(w *world) bool {
		w.commitInTxn("g", 70, 0, 1, nil)
		w.mark(70, true)
		return w.fetchOffset("g", "a", 0, true) == "1"
	}},
	{"OFF-13", func(w *world) bool {
		w.simpleCommit("g", "a", 0, 1)
		w.failover(0)
		return w.c.offsets.get("g", topicPartition{"a", 0}).committed.leaderEpoch == 7
	}},
	{"TXN-12", func(w *world) bool {
		p := w.stableGroup("g", 1)[0]
		p.generation--
		return w.commitInTxn("g", 70, 0, 1, p) != 0
	}},
	{"TXN-13", func(w *world) bool {
		w.commitInTxn("g", 70, 0, 1, nil)
		return w.fetchOffset("g", "a", 0, true) != "none"
	}},
	{"TXN-19", func(w *world) bool { // the group starts a new generation while the transaction is being verified
		p := w.stableGroup("g", 1)[0]
		req := txnCommitRequest("g", 70, 0, 1, p)
		w.run(11 * clock.Second)
		return w.sendTxnCommit(req) != 0
	}},
}

func TestTheCoordinatorLacksPastBugs(t *testing.T) {
	for _, b := range pastBugs {
		if !b.good(newWorld(t)) {
			t.Errorf("it behaves as with the mutant %s", b.id)
		}
	}
}
