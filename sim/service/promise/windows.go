package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/ledger"
)

// Exposure tells Check.Windows when it may kill each machine, and what the run has done beside its Kafka requests.
type Exposure struct {
	// At reports whether one can end a machine at a time, and since when.
	At func(machine string, at time.Duration) (since time.Duration, ok bool)
	// MayHold says that generated faults include those of the network.
	MayHold bool
	// NewLines has, by machine, when it was the first to run a line that no record had needed before the faults.
	NewLines map[string][]Printed
	// Ends are in the order of time. Survived gets the records that have outlived one of them.
	Ends     []ProcessEnd
	Survived func(Survivor)
	// Redelivered says that a record came again after one of the Ends, and was recognized: its only effect is from before that end.
	Redelivered func()
}

// windowFinder compares the holds of records with their writes.
type windowFinder struct {
	*Check
	Exposure
	ids             idSet
	carriers        map[ledger.Position]*carrier
	effects, copies map[string][]timedWrite // by id
	files           map[string][]Printed    // by machine
	reads           map[[2]string]bool      // a service and a topic
	unsure          map[string]bool         // ids in statements whose result a fault has hidden
	checked, open   map[*commitStep]bool
	found           service.Windows
}

// Windows returns those of a check that is not broken. They are in round 1, which begins with the run.
func (b *Check) Windows(w *Witness, e Exposure) service.Windows {
	if len(b.Records) == 0 || b.Kind == InOrderByKey {
		return service.Windows{}
	}
	f, sent := newWindowFinder(b, e), b.Sent()
	f.readCopies(w.Tap, sent)
	f.readEffects(sent, f.ids.index.hasRecord)
	holds := append(f.requests(), readHolds(w.Tap, f.carriers)...)
	found := f.examine(holds)
	f.findSurvivors(holds, sent)
	return found
}

func newWindowFinder(b *Check, e Exposure) *windowFinder {
	f := &windowFinder{Check: b, Exposure: e, ids: newIDSet(b.index()), carriers: make(map[ledger.Position]*carrier, len(b.Records)),
		effects: map[string][]timedWrite{}, copies: map[string][]timedWrite{}, files: map[string][]Printed{}, checked: map[*commitStep]bool{}, open: map[*commitStep]bool{},
		unsure: map[string]bool{}}
	carriers, ids := make([]carrier, len(b.Records)), xslices.Map(b.Records, Record.ID)
	for i, r := range b.Records {
		carriers[i] = carrier{r, ids[i : i+1 : i+1]}
		f.carriers[ledger.PositionOf(r)] = &carriers[i]
	}
	return f
}

// requests returns the holds of the answered requests. If the load does not know their machine, it is the first one that has written.
func (f *windowFinder) requests() (holds []*hold) {
	for _, r := range f.Records {
		if !r.IsRequest() || ledger.IsSQL(r) {
			continue
		}
		machine := r.Send().Broker
		for _, w := range slices.Concat(f.copies[r.ID()], f.effects[r.ID()]) {
			machine = cmp.Or(machine, w.machine)
		}
		holds = append(holds, &hold{carrier: &carrier{r, []string{r.ID()}}, machine: machine, got: r.Send().At, freed: &commitStep{release: release{machine, r.At, r.At}}})
	}
	return holds
}

func (f *windowFinder) examine(holds []*hold) service.Windows {
	f.reads = xslices.Keys(holds, func(h *hold) [2]string { return [2]string{ServiceOf(h.machine), h.Topic} })
	for _, h := range holds {
		for _, id := range h.ids {
			if h.freed != nil {
				f.afterRelease(h, id)
			}
			if (f.Kind == Once || f.Kind == AtMostOnce) && !h.IsRequest() {
				f.beforeRelease(h, id)
			}
		}
	}
	f.found.Count = service.WindowCount{Commits: len(f.checked), Seen: len(f.open)}
	if slices.ContainsFunc(f.Effects, func(x Effect) bool {
		return f.ids.has(x.ID) && !isLetter(x) && !f.unsure[x.ID] && len(f.effects[x.ID]) == 0
	}) {
		f.found.Count.Untimed = []string{f.Name}
	}
	return f.found
}

// afterRelease looks for a record that is released and has no effect yet.
func (f *windowFinder) afterRelease(h *hold, id string) {
	c, effects := h.freed, f.effects[id]
	since, isExposed := f.At(h.machine, c.at)
	if !isExposed {
		return
	} else if len(effects) > 0 {
		f.checked[c] = true
	} else if next := f.fileWrites(h.machine, h.got); f.Untimed && len(next) > 0 && slices.Contains(f.Stores, h.machine) {
		effects = []timedWrite{{machine: h.machine, left: next[0].At, done: next[0].At}} // a row in a file is no older
	}
	if len(effects) == 0 || f.Kind == AtMostOnce {
		return
	}
	x := effects[0]
	if f.Untimed { // any of the statements may have made the row
		x = effects[len(effects)-1]
	}
	if x.precedes(c) || f.isOfOtherReader(h, x) {
		return
	}
	w := service.Window{WindowKind: service.WindowKind{Edge: c.edge}, Released: clock.Duration(c.at)}
	kept := f.keptBy(h, id, c)
	for _, other := range f.copies[id] { // the kill must also prevent the next copy
		if other.machine == h.machine && !other.precedes(c) && other.left < x.left {
			x = other
		}
	}
	w.Guarded, w.Way, w.Length = len(kept) > 0, fmt.Sprint(f.Name, " ", h.Topic, kept), clock.Duration(max(x.left-c.at, 0))
	if !w.Guarded { // neither a write that has left nor another machine is stopped by the kill
		w.Way += fmt.Sprint(x.target, x.left > c.at, x.machine == h.machine)
	}
	at, kill := f.killAfter(h, x, since)
	w.At, w.Kill = clock.Duration(at), kill
	if isOnItsWay := max(c.previous, since) < x.left && x.left <= c.at; isOnItsWay && f.MayHold && !w.Guarded && x.machine == h.machine && x.moment.Kind == faults.SendRequest {
		w.Way += " held"
		withHold(&w, h, x)
	}
	f.add(w, h)
}

// withHold keeps an output from the broker until the kill. The end of such a hold drops what it has held.
func withHold(w *service.Window, h *hold, x timedWrite) {
	until := faults.RequestFault{When: faults.After, Kind: faults.CommitRequest, Within: clock.Duration((time.Duration(w.At) - x.left + lead).Truncate(lead / 2))}
	if answered := h.freed.at; h.IsRequest() { // a response is no moment, so the limit of the wait ends the hold
		w.At, w.Kill = clock.Duration(answered+2), suddenKill(h, answered+2, faults.RequestFault{})
		until.Within = clock.Duration(answered + 2 - x.left)
	}
	w.Hold = service.Round{{At: clock.Instant(x.left - 1), Action: service.SuddenHold, Class: "produce", Left: w.Kill.Left, Until: until}}
}

// isOfOtherReader reports whether another service has read the same record, and has caused the effect.
func (f *windowFinder) isOfOtherReader(h *hold, x timedWrite) bool {
	return x.machine != h.machine && ServiceOf(x.machine) != ServiceOf(h.machine) && f.reads[[2]string{ServiceOf(x.machine), h.Topic}] && !h.IsRequest()
}

// keptBy returns where a record was stored or passed on before a step.
func (f *windowFinder) keptBy(h *hold, id string, c *commitStep) (targets []string) {
	for _, w := range f.copies[id] {
		if w.precedes(c) && w.machine == h.machine && (w.left >= h.got || h.IsRequest()) {
			return []string{w.target}
		}
	}
	if next := f.fileWrites(h.machine, h.got); len(next) > 0 && next[0].At <= c.at {
		return []string{"volume"}
	}
	return nil
}

// lead is how long before its commit a kill begins to wait. So it still meets that commit in a run with a slightly other timing.
const lead = time.Second

// killAfter returns a kill between the release of a record and a write, and its time.
func (f *windowFinder) killAfter(h *hold, x timedWrite, since time.Duration) (time.Duration, faults.Fault) {
	c := h.freed
	if x.machine != h.machine && x.machine != "" { // the write is no step of this machine
		x.left = ledger.Forever
	}
	switch mayHaveLeft := x.left < c.confirmed && (x.left > c.at || h.IsRequest() || x.moment.Kind == ""); {
	case mayHaveLeft && x.moment.Kind == faults.SendRequest:
		return x.left, suddenKill(h, x.left-1, faults.RequestFault{When: faults.Before, Kind: faults.SendRequest})
	case h.IsRequest():
		at := min(x.left-1, c.at+1)
		return at, suddenKill(h, at, faults.RequestFault{})
	case mayHaveLeft: // the commit is on its way, and the service does not wait for it
		return c.at + 1, suddenKill(h, c.at+1, faults.RequestFault{})
	}
	from := max(c.confirmed-lead, (c.previous+c.confirmed)/2, h.got, since).Truncate(time.Millisecond) + time.Millisecond
	if from >= c.confirmed || len(f.fileWrites(h.machine, 0)) > 0 { // a fault that waits changes the timing of syncs
		from = c.confirmed - 1
	}
	return c.confirmed, suddenKill(h, from, faults.RequestFault{When: faults.After, Kind: faults.CommitRequest})
}

// beforeRelease looks for an effect whose record can still come again. The kill comes at once, before the service can note the effect.
func (f *windowFinder) beforeRelease(h *hold, id string) {
	x := xslices.Find(f.effects[id], func(x *timedWrite) bool { return x.done >= h.got && (x.machine == h.machine || x.machine == "") })
	if x == nil || h.isFreedWith(*x) {
		return
	}
	kept := f.keptBy(h, id, &commitStep{release: release{at: x.done}})
	w := service.Window{At: clock.Duration(x.done), Kill: suddenKill(h, x.done-1, x.moment)}
	w.Repeats, w.Guarded, w.Way = true, x.keyed || len(kept) > 0, fmt.Sprint(f.Name, " ", h.Topic, " ", x.target, kept)
	if x.moment.Kind == "" {
		w.At, w.Kill.At = w.At+1, clock.Instant(x.done+1)
	}
	if h.freed != nil {
		w.Edge, w.Length = h.freed.edge, clock.Duration(h.freed.at-x.done)
	}
	f.add(w, h)
}

// isFreedWith reports whether the record does not come again after a write. If the machine has not learned the end of a transaction, that
// may have had the offset. A later delivery of the record has a hold of its own.
func (h *hold) isFreedWith(x timedWrite) bool {
	if h.freed == nil {
		return x.txn != nil && x.txn.Ended == 0 || h.again > 0 && h.again <= x.done
	}
	return h.freed.at <= x.done || x.txn != nil && x.txn.Ended == 0
}

func suddenKill(h *hold, from time.Duration, moment faults.RequestFault) faults.Fault {
	return faults.Fault{At: clock.Instant(from), Action: service.SuddenKill, Left: []faults.Target{{Node: h.machine}}, Request: moment, For: clock.Second}
}

func (f *windowFinder) add(w service.Window, h *hold) {
	if since, ok := f.At(h.machine, time.Duration(w.At)); ok && time.Duration(w.Kill.At) >= since {
		w.Service, w.Round, f.open[h.freed] = ServiceOf(h.machine), 1, true
		f.found.Add(w)
		lines := f.NewLines[h.machine]
		i := xslices.CountBelow(lines, h.got, func(l Printed) time.Duration { return l.At })
		if i < len(lines) && clock.Duration(lines[i].At) <= w.At {
			w.Line, w.Edge = lines[i].Text, 0
			f.found.Add(w)
		}
	}
}
