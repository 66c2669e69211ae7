package operations

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/verdict"
)

// A store may recover only in part: it never accepts a cas again, one key stays unavailable, or one instance refuses all writes.

const (
	// enoughTries is the number of failures that chance doesn't explain.
	enoughTries = 10
	// longestPause is how long the clients may leave a class untried and still count as trying.
	longestPause = 20 * time.Second
)

// class has the operations of one kind: all of them, those on one key, or those of one process.
type class struct {
	f, key string
	client
}

func (o *operation) classes() []class {
	return []class{{f: o.f}, {f: o.f, key: o.key}, {f: o.f, client: o.client}}
}

// tries returns the operations that have ended and could have succeeded. A cas rightly fails if it expects an outdated value.
func (h *History) tries() (tries []*operation) {
	latest, inDoubt, isFair := map[string]string{}, map[string]bool{}, map[*operation]bool{}
	for i, o := range h.lines {
		switch {
		case i == o.call:
			isFair[o] = o.f != cas || o.old == latest[o.key] && !inDoubt[o.key]
			continue
		case o.isOK():
			latest[o.key], inDoubt[o.key] = o.value, false
		case o.result == unknown && o.f != read:
			inDoubt[o.key] = true
		}
		if o.result != failed || isFair[o] {
			tries = append(tries, o)
		}
	}
	return tries
}

// Lapse is a class that has succeeded before the faults, and only failed after them.
type Lapse struct {
	class
	tries int
	last  time.Duration
}

// Names returns the subject of the coverage gap, which is the same in each run, and the operations that have failed in this one.
func (l Lapse) Names() (subject, what string) {
	kind := l.f + " operations"
	if l.machine != "" {
		return kind + " of all client processes", fmt.Sprint(kind, " of ", l.client)
	} else if l.key != "" {
		return kind + " on all keys", fmt.Sprintf("%s on %.80s", kind, l.key)
	}
	return kind, kind
}

// Lapses compares the operations that have ended before one time with those called since another.
func (h *History) Lapses(before, since time.Duration) (all []Lapse) {
	tries, worked, refused := h.tries(), map[class]bool{}, []class{}
	for _, o := range tries {
		for _, k := range o.classes() {
			if o.returned < before && o.isOK() {
				worked[k] = true
			} else if o.returned < before && k.machine != "" && worked[class{f: o.f}] {
				refused = xslices.AppendNew(refused, k)
			}
		}
	}
	// If a client process never succeeded, the store may serve only at its leader. After a failover, another process then rightly fails.
	needsLeader := func(f string) bool {
		return slices.ContainsFunc(refused, func(k class) bool { return !worked[k] && (k.f == f || k.f == write && f == cas) })
	}
	tries = xslices.Filter(tries, func(o *operation) bool { return o.called >= since })
	lapsed := maps.Clone(worked)
	for _, o := range xslices.Filter(tries, (*operation).isOK) {
		for _, k := range o.classes() {
			lapsed[k] = false
		}
	}
	for _, o := range tries {
		classes := o.classes()
		// The widest class that has lapsed explains the failure.
		if i := slices.IndexFunc(classes, func(k class) bool { return lapsed[k] && (k.machine == "" || !needsLeader(k.f)) }); i >= 0 {
			l := xslices.FindOrAdd(&all, Lapse{class: classes[i]}, func(l *Lapse) bool { return l.class == classes[i] })
			l.tries, l.last = l.tries+1, o.returned
		}
	}
	return all
}

// awaitClasses waits until whatever has succeeded before the faults succeeds again, or isn't tried any more.
func (c *Checker) awaitClasses() (gaps []verdict.Shortfall) {
	first, since, end := c.w.Faults()[0], c.w.Calmed(), c.w.Now()+c.recoveryLimit()
	stillTried := func() []Lapse {
		return xslices.Filter(c.Lapses(first.Time(), since), func(l Lapse) bool { return c.w.Now()-l.last < max(longestPause, (c.w.Now()-since)/2) })
	}
	// Only the first lapses prolong the wait. With many keys and occasional failures there would always be a new one.
	for awaited := stillTried(); c.w.Now() < end; c.w.Sleep(time.Second) {
		open := xslices.Keys(stillTried(), func(l Lapse) class { return l.class })
		if awaited = xslices.Filter(awaited, func(l Lapse) bool { return open[l.class] }); len(awaited) == 0 || c.w.Over() {
			return nil
		}
	}
	for _, l := range xslices.Filter(stillTried(), func(l Lapse) bool { return l.tries >= enoughTries }) {
		subject, what := l.Names()
		gaps = append(gaps, verdict.Shortfall{Code: "client-stopped-succeeding", Subject: "progress of " + subject, Text: fmt.Sprintf(
			"%s stopped succeeding: all %d tries failed in the %v after the faults (first: '%s')", what, l.tries, (c.w.Now() - since).Round(time.Second), first.String())})
	}
	return gaps
}
