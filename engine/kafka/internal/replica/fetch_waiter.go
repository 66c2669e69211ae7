package replica

// Change is what a Watcher waits for. A change of the role, of the leader epoch, or of
// the log below its end wakes every Watcher.
type Change uint8

// The changes.
const (
	AnyChange    Change = iota
	HWChange            // the high watermark has changed: for consumers
	EndChange           // the log end has changed: for followers
	StableChange        // the last stable offset has changed: for read_committed consumers
	StartChange         // the log start offset has risen. Such a Watcher gets all other changes too, but no other one gets this
)

// covers reports whether a Watcher that waits for c gets a change.
func (c Change) covers(what Change) bool {
	if c == StartChange || what == StartChange {
		return c == StartChange
	}
	return what == AnyChange || c == AnyChange || c == what || what == StableChange && c == HWChange
}

// Watcher waits for a change of a partition (DelayedFetch in Kafka). The caller owns
// it. A Watcher watches one partition at a time.
type Watcher struct {
	// Wake is called once, in an event after the change. Call Watch again to wait for
	// the next change.
	Wake func(w *Watcher)
	// Notice, if not nil, is called at the time of the change. It must not call the partition.
	Notice func(w *Watcher)
	// On avoids useless wake-ups.
	On Change
	// Tag is for the caller.
	Tag any

	linked[*Watcher]
}

// watcherList is a list in order of registration.
type watcherList struct{ chain[*Watcher] }

func (l *watcherList) push(w *Watcher) { l.insertAfter(l.tail, &w.linked, w) }

// Watch registers w. If the partition is Gone, w is woken in a later event, each time.
// So a caller that waits for something else must not watch it again.
func (p *Partition) Watch(w *Watcher) {
	w.unlink()
	p.watchers.push(w)
	if p.Gone() {
		p.wakeAll()
	}
}

// Unwatch removes w, even if its wake-up is already scheduled.
func (p *Partition) Unwatch(w *Watcher) { w.unlink() }

// wakeAll wakes every watcher, because role, leader epoch or log have changed.
func (p *Partition) wakeAll() { p.wake(AnyChange) }

// wake moves the watchers that wait for a change to the list woken.
func (p *Partition) wake(what Change) {
	p.changes++
	for l := p.watchers.head; l != nil; {
		w, next := l.of, l.next
		if w.On.covers(what) {
			w.unlink()
			p.woken.push(w)
			if w.Notice != nil {
				w.Notice(w)
			}
		}
		l = next
	}
	p.armWake()
}

func (p *Partition) armWake() {
	if !p.woken.empty() && !p.wakeTimer.Armed() {
		p.h.SetTimer(&p.wakeTimer, p.h.Now())
	}
}

// deliverWakes wakes the watchers that are in the list when it begins. A watcher that
// is woken again meanwhile is called in the next event.
func (p *Partition) deliverWakes() {
	n := 0
	for l := p.woken.head; l != nil; l = l.next {
		n++
	}
	for ; n > 0 && !p.woken.empty(); n-- {
		w := p.woken.first()
		w.unlink()
		w.Wake(w)
	}
	p.armWake()
}
