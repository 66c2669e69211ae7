package txn

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Several producers share few transactional ids. Coordinators crash, with or without the loss of
// uncommitted records. Logs and partitions are unavailable for a while. Requests arrive late or twice,
// and responses are lost. At the end all faults stop, and the checker below must not have found a
// violation.
func TestTransactionsAreAtomicUnderRandomFaults(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { runSchedule(t) })
}

// runSchedule runs one random schedule. t fails if a rule is violated.
func runSchedule(t *rapid.T) {
	w := newWorld(t)
	w.version = rapid.SampledFrom([]int16{2, 2, 1, 0}).Draw(t, "transaction.version")
	w.highEpochs = rapid.Bool().Draw(t, "high epochs")
	w.settings.AwaitsLeaders, w.settings.Repaired = true, true // otherwise transactions are not atomic, as in Kafka
	checker := &atomicityChecker{t: t, w: w, owners: map[producer]*txnClient{}, fenced: map[*txnClient]int{}, lastInit: map[string]int{}}
	clients := make([]*txnClient, 4)
	for i := range clients {
		clients[i] = checker.newClient(fmt.Sprint("id", i%2))
	}
	all := []partition{a0, a1, b0}
	for range rapid.IntRange(1, 120).Draw(t, "steps") {
		switch rapid.SampledFrom([]string{"act", "act", "act", "act", "act", "act", "act", "act", "act", "act", "act", "act", "time", "time", "long", "crash", "log", "part", "answers"}).Draw(t, "step") {
		case "act":
			i := rapid.IntRange(0, len(clients)-1).Draw(t, "who")
			if clients[i].failedFatally {
				clients[i] = checker.newClient(clients[i].name)
			}
			clients[i].sendNext()
			w.sim.Run(clock.Duration(rapid.IntRange(0, 9).Draw(t, "ms")) * clock.Millisecond)
		case "time":
			w.sim.Run(clock.Duration(rapid.IntRange(0, 200).Draw(t, "ms")) * clock.Millisecond)
		case "long":
			w.sim.Run(clock.Duration(rapid.IntRange(1, 80).Draw(t, "s")) * clock.Second)
		case "crash":
			w.failover(rapid.IntRange(0, 3).Draw(t, "kept"))
		case "log":
			switch rapid.IntRange(0, 2).Draw(t, "log") {
			case 0:
				w.log.blocked = true
			case 1:
				w.log.writeError = kerr.CoordinatorNotAvailable.Code
			default:
				w.log.writeError = 0
				w.log.unblock()
			}
		case "part":
			p := w.parts[rapid.SampledFrom(all).Draw(t, "partition")]
			p.unavailable, p.leader = rapid.Bool().Draw(t, "down"), rapid.Int32Range(-1, 2).Draw(t, "leader")
		case "answers":
			w.loseResponse = nil
			if rapid.Bool().Draw(t, "lost") {
				w.loseResponse = func(int32, *kmsg.WriteTxnMarkersRequest) bool { return true }
			}
		}
	}
	w.loseResponse, w.log.writeError = nil, 0
	w.log.unblock()
	for _, p := range all {
		w.parts[p].unavailable, w.parts[p].leader = false, 1
	}
	w.sim.Run(90 * clock.Second) // the transaction timeout, one check, and the markers
	checker.checkEnd()
}

// txnClient is a producer that behaves like Kafka's clients: it repeats requests without a response.
type txnClient struct {
	checker       *atomicityChecker
	name          string
	producer      producer
	since         int  // atomicityChecker.step when it got its producer id and epoch
	facts         int  // number of facts at that time
	failedFatally bool // fenced, or failed with a fatal error
	txn           *transaction
	ending        bool
	waiting       int // number of the request without a response yet; 0 none
}

type transaction struct {
	name             string
	commit, abort    bool // the requested end
	acked, mustAbort bool
}

// atomicityChecker checks the responses that producers receive.
type atomicityChecker struct {
	t        *rapid.T
	w        *world
	step     int // number of requests and responses so far
	clients  []*txnClient
	txns     []*transaction
	owners   map[producer]*txnClient // producer id and epoch -> the producer that got it
	fenced   map[*txnClient]int      // step when the producer was fenced
	lastInit map[string]int          // last step at which a new producer may have taken effect, by transactional id
}

func (c *atomicityChecker) newClient(name string) *txnClient {
	a := &txnClient{checker: c, name: name, producer: noProducer}
	c.clients = append(c.clients, a)
	return a
}

// recordProducer stores which producer got a producer id and epoch.
func (c *atomicityChecker) recordProducer(a *txnClient, p producer) {
	if owner := c.owners[p]; owner != nil && owner != a {
		c.t.Fatalf("two producers got %v", p)
	}
	c.owners[p] = a
}

// recordInit stores that a new producer may be taking effect.
func (c *atomicityChecker) recordInit(name string) {
	c.step++
	c.lastInit[name] = c.step
}

// checkNotFenced checks a successful request: the producer was not fenced before it sent the request.
func (c *atomicityChecker) checkNotFenced(a *txnClient, number int, what string) {
	if since, fenced := c.fenced[a]; fenced && number > since {
		c.t.Fatalf("%s of a fenced producer succeeded", what)
	}
}

// send sends a request. The request or its response may be lost, or the request may arrive twice.
func (a *txnClient) send(send func(number int, answered func(func()))) {
	checker := a.checker
	checker.step++
	number := checker.step
	fate := rapid.SampledFrom([]string{"well", "well", "well", "well", "request lost", "answer lost", "twice"}).Draw(checker.t, "fate")
	if fate == "twice" && checker.w.version < 2 { // a delayed request may change the next transaction, which only version 2 prevents
		fate = "answer lost"
	}
	a.waiting = number
	checker.w.sim.After(clock.Second, func() { // request timeout
		if a.waiting == number {
			a.waiting = 0
		}
	})
	if fate != "request lost" {
		send(number, func(then func()) {
			if fate != "answer lost" && a.waiting == number {
				a.waiting = 0
				then()
			}
		})
	}
	if fate == "twice" {
		late := clock.Duration(rapid.IntRange(1, 3000).Draw(checker.t, "late")) * clock.Millisecond
		checker.w.sim.After(late, func() { send(number, func(func()) {}) })
	}
}

// sendNext performs the next operation of the producer. It does nothing while a request is in flight.
func (a *txnClient) sendNext() {
	switch {
	case a.waiting != 0:
	case a.producer == noProducer:
		a.init()
	case a.txn != nil && (a.ending || a.txn.mustAbort || rapid.Bool().Draw(a.checker.t, "end")):
		a.end()
	default:
		a.produce(rapid.SampledFrom([]partition{a0, a1, b0}).Draw(a.checker.t, "to"))
	}
}

func (a *txnClient) init() {
	checker := a.checker
	a.send(func(number int, answered func(func())) {
		checker.recordInit(a.name)
		checker.w.c.InitProducerID(initRequest(a.name, noProducer), func(r *kmsg.InitProducerIDResponse) {
			checker.recordInit(a.name)
			sender := producer{r.ProducerID, r.ProducerEpoch}
			if r.ErrorCode == 0 {
				checker.recordProducer(a, sender)
				checker.step++
				for _, b := range checker.clients {
					if _, fenced := checker.fenced[b]; b.name == a.name && b.producer != noProducer && !fenced {
						checker.fenced[b] = checker.step
					}
				}
			}
			answered(func() {
				if r.ErrorCode == 0 {
					a.producer, a.since, a.facts = sender, checker.step, len(checker.w.facts)
					delete(checker.fenced, a)
				}
			})
		})
	})
}

// onError handles an error like Kafka's clients. Some errors are retried.
func (a *txnClient) onError(code int16) {
	switch code {
	case kerr.ConcurrentTransactions.Code, kerr.CoordinatorNotAvailable.Code, kerr.CoordinatorLoadInProgress.Code, kerr.NotCoordinator.Code:
	case kerr.TransactionAbortable.Code:
		a.txn.mustAbort = true
	case kerr.ProducerFenced.Code, kerr.InvalidProducerEpoch.Code, kerr.InvalidProducerIDMapping.Code:
		a.failedFatally = true
		timedOut := slices.ContainsFunc(a.checker.w.facts[a.facts:], func(f engine.Fact) bool {
			out, is := f.(view.TxnTimedOut)
			return is && out.ID == a.name
		})
		if a.checker.lastInit[a.name] <= a.since && !timedOut {
			a.checker.t.Fatalf("%s with %v gets %s, although no other producer has used the id", a.name, a.producer, errorName(code))
		}
	default:
		a.failedFatally = true
	}
}

// produce writes a record and starts a transaction if there is none. With version 2 the partition's
// leader adds the partition. With older versions the producer adds it, and the leader verifies that.
func (a *txnClient) produce(p partition) {
	checker, w := a.checker, a.checker.w
	if a.txn == nil {
		a.txn = &transaction{name: fmt.Sprint(len(checker.txns))}
		checker.txns = append(checker.txns, a.txn)
	}
	txn, sender := a.txn, a.producer
	version := int16(3)
	if w.version == 2 {
		version = 5
	}
	a.send(func(number int, answered func(func())) {
		w.c.AddPartitions(version, addRequest(a.name, sender, false, p), func(r kmsg.AddPartitionsToTxnResponseTransaction) {
			code := r.Topics[0].Partitions[0].ErrorCode
			if code == 0 {
				checker.checkNotFenced(a, number, "AddPartitionsToTxn")
			}
			answered(func() {
				if code == 0 && version < 4 {
					w.c.AddPartitions(4, addRequest(a.name, sender, true, p), func(r kmsg.AddPartitionsToTxnResponseTransaction) {
						code = r.Topics[0].Partitions[0].ErrorCode
					})
				}
				if code == 0 && !w.parts[p].write(sender, txn.name) {
					code = kerr.InvalidProducerEpoch.Code
				}
				if code != 0 {
					a.onError(code)
				}
			})
		})
	})
}

func (a *txnClient) end() {
	checker, txn, sender := a.checker, a.txn, a.producer
	if !a.ending {
		a.ending = true
		txn.commit = !txn.mustAbort && rapid.Bool().Draw(checker.t, "commit")
		txn.abort = !txn.commit
	}
	version := int16(4)
	if checker.w.version == 2 {
		version = 5
	}
	a.send(func(number int, answered func(func())) {
		checker.w.c.EndTxn(endRequest(version, a.name, sender, txn.commit), func(r *kmsg.EndTxnResponse) {
			if r.ErrorCode == 0 {
				checker.checkNotFenced(a, number, "EndTxn")
				txn.acked = true
				if version > 4 {
					checker.recordProducer(a, producer{r.ProducerID, r.ProducerEpoch})
				}
			}
			answered(func() {
				if r.ErrorCode != 0 {
					a.onError(r.ErrorCode)
					return
				}
				a.txn, a.ending = nil, false
				if version > 4 {
					a.producer = producer{r.ProducerID, r.ProducerEpoch}
				}
			})
		})
	})
}

// checkEnd checks the final state after all faults have ended.
func (c *atomicityChecker) checkEnd() {
	fate := map[string]bool{} // transaction -> committed
	for _, p := range []partition{a0, a1, b0} {
		for id, s := range c.w.parts[p].producers {
			if len(s.open) > 0 {
				c.t.Fatalf("%v: the transaction with records %v of producer %d has no marker", p, s.open, id)
			}
		}
		for _, d := range c.w.parts[p].ended {
			if slices.ContainsFunc(d.records, func(r string) bool { return r != d.records[0] }) {
				c.t.Fatalf("%v: one marker ends several transactions: %v", p, d.records)
			}
			if commit, known := fate[d.records[0]]; known && commit != d.commit {
				c.t.Fatalf("%v: transaction %s is committed in one partition and aborted in another", p, d.records[0])
			}
			fate[d.records[0]] = d.commit
		}
	}
	for _, txn := range c.txns {
		if commit, known := fate[txn.name]; known && (txn.acked && commit != txn.commit || commit && !txn.commit) {
			c.t.Fatalf("transaction %s: %+v, committed: %v", txn.name, txn, commit)
		}
	}
	c.checkLog()
	for _, name := range []string{"id0", "id1"} {
		if r := c.w.init(c.t, name, noProducer); r.code != 0 {
			c.t.Fatalf("InitProducerId of %s fails: %s", name, r.errorName())
		}
	}
	before := map[string]metadata{}
	for name, t := range c.w.c.txns {
		before[name] = t.metadata
	}
	c.w.failover(0)
	after := map[string]metadata{}
	for name, t := range c.w.c.txns {
		after[name] = t.metadata
	}
	if d := cmp.Diff(before, after, compareUnexported); d != "" {
		c.t.Fatalf("the state in memory differs from the state after applying the log (-memory +log):\n%s", d)
	}
}

// checkLog checks the sequence of states in the log.
func (c *atomicityChecker) checkLog() {
	last := map[string]metadata{}
	for i := range c.w.log.entries {
		name, m, err := decode(c.w.log.entries[i].Record)
		if err != nil {
			c.t.Fatal(err)
		}
		was, known := last[name]
		last[name] = m
		switch {
		case !known:
		case !validTransition(was.state, m.state):
			c.t.Fatalf("%s: invalid state transition from %v to %v", name, was.state, m.state)
		case was.id == m.id && m.epoch < was.epoch:
			c.t.Fatalf("%s: epoch %d follows %d", name, m.epoch, was.epoch)
		}
	}
	for name, m := range last {
		if m.prepared() || m.state == ongoing {
			c.t.Fatalf("%s is still %v", name, m.state)
		}
	}
}
