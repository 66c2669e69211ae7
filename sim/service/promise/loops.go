package promise

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
)

// NoEndlessRedelivery is the guarantee that Loops checks in every run.
const NoEndlessRedelivery Kind = "NoEndlessRedelivery"

// The bounds of Loops, in redeliveries of one record. Correct services retry a record 10 or 20 times before they give it up, or
// seek back every 100 ms until a delayed record is due. So each bound is as low as its evidence of failed work allows.
const (
	mostEvictions = 2    // nobody plans to be evicted
	mostRestarts  = 15   // above mostCrashes for two instances, so that a plain crash loop keeps its own report
	mostFailures  = 200  // laps with a refused send or a repeated output; each may move a megabyte
	mostRetries   = 1000 // in aborted transactions, or within spinTime
	mostSlowLaps  = 25   // if they also last longer than LongestPace
	spinTime      = time.Minute
)

// LongestLoopWatch limits the wait for a loop that Loops.Unresolved suspects.
const LongestLoopWatch = 2 * LongestPace

// Loops is the rule against endless redelivery: after the faults, a service must not get the same record again and again while its
// group commits no new offset of that partition, and the instance has no new result. Share groups have their own delivery limit.
// The rule needs Witness.WatchLoops.
type Loops struct {
	Observation
	// Recovered is when the latest fault has stopped mattering. It lies ahead while one lasts.
	Recovered time.Duration
}

// mayBeLoop reports whether the latest of some redeliveries is worth a check, which must read all results.
func mayBeLoop(laps []lap) bool {
	const every = 25
	n, last := len(laps), laps[len(laps)-1]
	isDue := n <= mostSlowLaps+every || n%every == 1 || last.at > laps[n-2].at+time.Second
	return last.after.to > 0 && n > mostEvictions || n > mostRestarts && isDue && (n > mostFailures || last.at > laps[0].at+spinTime)
}

// Check returns the first loop that has exceeded its bound, or nil.
func (l Loops) Check() *Failure {
	for _, s := range l.Witness.rereads.series() {
		if len(s.all()) <= mostEvictions {
			continue
		}
		futile := l.afterFaults(s)
		if len(futile) > 0 {
			futile = lapsAfter(futile, l.progress(futile))
		}
		if s.laps[s.offset] = futile; len(futile) == 0 {
			delete(s.laps, s.offset)
		} else if l.exceedsBound(s) && l.Witness.isReady() {
			return l.explain(s)
		}
	}
	return nil
}

// isReady reports whether all partitions have their leaders and replicas. Until then a service has good reasons to retry.
func (w *Witness) isReady() bool { return w.Stage == nil || w.Stage.Ready() }

// afterFaults returns the redeliveries to services that no fault excuses.
func (l Loops) afterFaults(s series) []lap {
	return xslices.Filter(lapsAfter(s.all(), l.Recovered), func(x lap) bool { return slices.Contains(l.Surroundings.Machines, x.machine) })
}

func lapsAfter(laps []lap, since time.Duration) []lap {
	return xslices.Filter(laps, func(x lap) bool { return x.at > since })
}

func machinesOf(laps []lap) []string {
	return xslices.Distinct(xslices.Map(laps, func(x lap) string { return x.machine }))
}

func (l Loops) exceedsBound(s series) bool {
	laps, last := s.all(), s.latest()
	n := len(laps)
	if n <= mostEvictions {
		return false
	}
	refused, aborted := l.failedSends(s)
	// A consumer without a group, or one that has committed the record, may reload its topic on a timer.
	owesRecord := s.group != "" && s.committed <= s.offset
	return xslices.Count(laps, l.followsEviction) > mostEvictions ||
		n > mostFailures && (refused != nil || aborted != nil && l.poison(s).isLarge()) ||
		n > mostRetries && (aborted != nil || last.at <= laps[n-1-mostRetries].at+spinTime) ||
		owesRecord && n > mostFailures && l.outputsDuring(laps) >= n-1 ||
		owesRecord && n > mostRestarts && l.exitsOf(laps) > mostRestarts ||
		owesRecord && n > mostSlowLaps && last.at > laps[0].at+max(LongestPace, l.Allowed)+l.Witness.Pace.Slack()
}

// outputsDuring counts the records and side effects of the machines during some futile laps, which are all repetitions.
func (l Loops) outputsDuring(laps []lap) int {
	machines := machinesOf(laps)
	counts := func(machine string, at time.Duration) bool {
		return at >= laps[0].at && slices.Contains(machines, machine)
	}
	return xslices.Count(l.Effects(), func(x Effect) bool { return !x.InTopic() && counts(x.Machine, x.At) }) +
		xslices.Count(l.Witness.Tap.AckedBatches(), func(b *wiretap.Batch) bool { return counts(b.Machine, b.Acked) })
}

// followsEviction reports whether a service was evicted before a lap. It is false if a fault or an exit has cost the member its partition.
func (l Loops) followsEviction(x lap) bool {
	e := x.after
	return slices.Contains(l.Surroundings.Machines, e.machine) && e.from > l.Recovered && l.lastExit([]string{e.machine}, e.from, x.at) == nil
}

func (l Loops) lastExit(machines []string, from, to time.Duration) *Crash {
	i := xslices.LastIndex(l.Exits, func(c Crash) bool { return from <= c.At && c.At <= to && slices.Contains(machines, c.Machine) })
	if i < 0 {
		return nil
	}
	return &l.Exits[i]
}

// exitsOf counts the laps that an exit of their machine has ended.
func (l Loops) exitsOf(laps []lap) (n int) {
	for i, x := range laps[:len(laps)-1] {
		if l.lastExit([]string{x.machine}, x.at, laps[i+1].at) != nil {
			n++
		}
	}
	return n
}

// failedSends returns a batch that a broker has refused during the last complete lap, and one whose transaction was aborted. Each may
// be nil.
func (l Loops) failedSends(s series) (refused, aborted *wiretap.Batch) {
	previous := s.all()[len(s.all())-2]
	for _, b := range slices.Backward(l.Witness.Tap.SentBatches()) {
		switch {
		case b.Sent < previous.at:
			return refused, aborted
		case b.Machine != previous.machine:
		case b.Refused():
			refused = b
		case b.Txn != nil && b.Txn.State == wiretap.TxnAborted:
			aborted = b
		}
	}
	return refused, aborted
}

// progress returns when one of the machines of some laps has last had a new result.
func (l Loops) progress(laps []lap) (last time.Duration) {
	written := l.Witness.newWrites()
	for _, machine := range machinesOf(laps) {
		last = max(last, l.NewResult(machine), written[machine])
	}
	return last
}

// writtenContent has what the machines have written so far, to tell new results from repeated ones.
type writtenContent struct {
	seen    map[uint64]bool
	batches int                      // that were read
	latest  map[string]time.Duration // by machine: its last new content
}

// epochTime matches a time in seconds or in smaller units.
var epochTime = regexp.MustCompile(`\b\d{10,19}\b`)

// newWrites returns when each machine has last written a record or a row that nobody had written before. Content that differs only in
// times and UUIDs is a repetition, unless these are in the key.
func (w *Witness) newWrites() map[string]time.Duration {
	c := &w.written
	if c.seen == nil {
		c.seen, c.latest = map[uint64]bool{}, map[string]time.Duration{}
	}
	add := func(machine string, at time.Duration, place, value string) {
		sum := uint64(history.ContentLabel([]byte(place), []byte(epochTime.ReplaceAllString(generated.ReplaceAllString(value, ""), ""))))
		if !c.seen[sum] {
			c.seen[sum], c.latest[machine] = true, max(c.latest[machine], at)
		}
	}
	for _, b := range w.Tap.AckedBatches()[c.batches:] {
		for _, r := range b.Records() {
			add(b.Machine, b.Acked, b.Topic+" "+string(r.Key), string(r.Value))
		}
	}
	c.batches = len(w.Tap.AckedBatches())
	for _, x := range w.Tap.Stores.Statements { // an earlier one may have been committed since the last call
		if x.Took() {
			add(x.Machine, x.Sent, x.Server, x.Text+" "+strings.Join(x.Args, " "))
		}
	}
	return c.latest
}

// NewEffect returns when a machine has last had an effect with a new id. An effect of an unknown machine counts for all. Records in
// topics are left to Loops, which knows their machines.
func NewEffect(effects []Effect, machine string) (last time.Duration) {
	seen := map[string]bool{}
	for _, x := range effects {
		if !seen[x.ID] && !x.InTopic() && (x.Machine == machine || x.Machine == "") {
			last = x.At
		}
		seen[x.ID] = true
	}
	return last
}

// Unresolved reports whether a loop may have begun, so that a run whose results are complete must go on until a commit or a bound
// decides. That is so after an eviction, or after two redeliveries, for as long as the next one may take. A thorough caller also waits
// for a first eviction, while a member has records that it hasn't committed.
func (l Loops) Unresolved(thorough bool) bool {
	pollDeadline := func(x lap) time.Duration {
		use := l.Witness.Tap.UseOf(x.machine)
		return x.at + use.Rebalance + use.Session + Heartbeats
	}
	for _, r := range l.Witness.rereads.all {
		if r.group == "" || r.committed >= r.next {
			continue
		}
		isHeld := thorough && slices.Contains(l.Surroundings.Machines, r.pass.machine) && l.Now < pollDeadline(lap{at: r.fetched, machine: r.pass.machine})
		// The redelivery may have to wait until an evicted member has finished its batch.
		if isHeld || l.followsEviction(lap{at: l.Now, after: r.evicted}) && l.Now < r.evicted.to+LongestPace {
			return true
		}
		for offset := range r.laps { // unordered: the result is the same
			laps := l.afterFaults(series{r, offset})
			n := len(laps)
			if n > 0 && l.followsEviction(laps[n-1]) && l.Now < pollDeadline(laps[n-1]) ||
				n > 1 && l.Now < laps[n-1].at+2*(laps[n-1].at-laps[n-2].at)+time.Second {
				return true
			}
		}
	}
	return false
}

// explain returns the failure for a loop, with the events of its last complete lap.
func (l Loops) explain(loop series) *Failure {
	laps, last := loop.all(), loop.latest()
	previous, poison, kind := laps[len(laps)-2], l.poison(loop), NoEndlessRedelivery
	x := causes.Loop{Since: laps[0].at, Exit: l.lastExit([]string{previous.machine}, previous.at, last.at)}
	for i, lap := range []lap{previous, last} {
		x.Deliveries[i] = ledger.Event{At: lap.at, Kind: ledger.Consumed, Machine: lap.machine, Group: loop.group, Again: true}.On(poison.Record)
	}
	if x.Refused, x.Aborted = l.failedSends(loop); poison.isLarge() {
		x.Size = poison.size
	}
	if xslices.Count(laps, l.followsEviction) > mostEvictions {
		kind, x.Eviction = NoEndlessRebalancing, l.removal(laps[xslices.LastIndex(laps, l.followsEviction)].after, loop.group)
	}
	why := causes.OfLoop(l.Witness.ledger(l.Surroundings.Sources), x)
	f := failureOf(why.Blamed, Looping, l.Name(kind), fmt.Sprintf("%s was redelivered %s in %v without a fault, a commit or a new result",
		spelledOut(poison.Record), phrase.Count(len(laps), "time"), (last.at-laps[0].at).Round(time.Millisecond)), why)
	f.Record, f.Subject = poison.Record, poison.Topic
	f.id.Trail = identity.Trail{Record: poison.Record, Machine: why.Blamed, From: previous.at, To: last.at, Kept: true}
	return f
}

// removal returns the event of an eviction.
func (l Loops) removal(e eviction, group string) *ledger.Event {
	b := recording.BrokerEvent{Kind: recording.Removed, At: e.to, Group: group, Why: "left"}
	if e.to < e.from+l.Witness.Tap.UseOf(e.machine).Rebalance {
		b.Why = "expired"
	}
	reported := xslices.Find(l.Witness.Removals(group), func(b *recording.BrokerEvent) bool { return b.Member == e.member && e.from <= b.At && b.At <= e.to })
	b = *cmp.Or(reported, &b) // other engines don't report it
	b.Node = e.machine
	return new(ledger.OfBroker(b))
}

// poison returns the suspect of the last complete lap. An aborted transaction rewinds all its partitions, so a large record in another
// one comes first.
func (l Loops) poison(loop series) *suspect {
	previous := loop.all()[len(loop.all())-2]
	for _, s := range l.Witness.rereads.series() {
		for _, x := range lapsAfter(s.all(), previous.at-time.Second) {
			if x.machine == previous.machine && x.suspect.isLarge() {
				return x.suspect
			}
		}
	}
	return previous.suspect
}
