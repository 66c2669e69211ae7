package interop

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// hunt is one run of the comparison: sequences on several lanes, and the differences
// found.
type hunt struct {
	t     *testing.T
	apis  []offer
	inner []offer // APIs of the controller listener
	seed  uint64
	only  []int16
	lanes []*lane

	sent, repeated atomic.Int64
	late           atomic.Int64 // sequences with a difference that were too slow in every try

	mu    sync.Mutex
	found map[string]*finding // by kind of difference
	tally map[string]*tally   // by API
}

// finding is a kind of difference, with the shortest sequence that showed it.
type finding struct {
	difference
	count int
	lines string
}

// tally counts the requests of one API.
type tally struct {
	sent      int
	refused   int // responses with an authorization error
	explained map[*reason]int
}

func (h *hunt) plan(l *lane, index uint64) plan {
	return plan{h.seed, index, h.apis, h.inner, h.only, l.secure}
}

// run runs a sequence, or a reduced one, with unique names.
func (h *hunt) run(l *lane, index uint64, attempt int, c cut, count func(*step, []difference)) *difference {
	ns := fmt.Sprintf("ns%06s%03s", strconv.FormatUint(index, 36), strconv.FormatInt(int64(attempt), 36))
	return l.run(h.plan(l, index).sequence(ns, c.plain), ns, c.keep, count)
}

// search compares sequences until enough requests were sent or the time limit is
// reached.
func (h *hunt) search(requests int, limit time.Duration) {
	until := time.Now().Add(limit)
	var next atomic.Uint64
	var group sync.WaitGroup
	for _, l := range h.lanes {
		group.Go(func() {
			for h.sent.Load() < int64(requests) && time.Now().Before(until) {
				h.sequence(l, next.Add(1))
			}
		})
	}
	group.Wait()
}

// tries is the number of repetitions if a sequence is too slow for its group timeouts.
const tries = 5

// sequence runs a sequence. If it finds a new kind of difference, it repeats the
// sequence with more time between requests, because brokers apply new metadata some
// time after the controller's response.
func (h *hunt) sequence(l *lane, index uint64) {
	d := h.run(l, index, 0, cut{}, h.count)
	if d == nil || h.known(d, 1) {
		return
	}
	h.repeated.Add(1)
	l.patient = true
	defer func() { l.patient = false }()
	for try := 1; ; try++ {
		if d = h.run(l, index, try, cut{}, nil); d == nil || h.known(d, 1) {
			return
		}
		if !l.late() {
			break
		}
		if try == tries {
			h.late.Add(1)
			return
		}
	}
	h.mu.Lock()
	f := &finding{difference: *d, count: 1}
	h.found[d.kind()] = f
	h.mu.Unlock()
	smallest, lines := h.shrink(l, index, d)
	h.mu.Lock()
	defer h.mu.Unlock()
	f.difference, f.lines = *smallest, lines
	h.t.Logf("after %d requests: %s", h.sent.Load(), f) // in a long run, print each finding at once
}

// known reports whether this kind of difference was found before, and counts it.
func (h *hunt) known(d *difference, n int) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	f := h.found[d.kind()]
	if f != nil {
		f.count += n
	}
	return f != nil
}

func (h *hunt) count(st *step, found []difference) {
	if n := h.sent.Add(1); n%1000 == 0 {
		h.t.Logf("%d requests", n)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	name := st.api()
	if st.control {
		name += toController
	}
	c := h.tally[name]
	if c == nil {
		c = &tally{explained: map[*reason]int{}}
		h.tally[name] = c
	}
	c.sent++
	if st.refused {
		c.refused++
	}
	for _, d := range found {
		if why := explained(d); why != nil {
			c.explained[why]++
		}
	}
}

var (
	aName  = regexp.MustCompile(`[a-zü]+-ns[0-9a-z]{9}`)
	digits = regexp.MustCompile(`[0-9a-f]*[0-9][0-9a-f]*`)
)

// kind returns a key that is equal for differences that probably have the same cause.
func (d difference) kind() string {
	short := func(s string) string {
		s = aName.ReplaceAllString(s, "NAME")
		if d.path != "" && len(s) < 4 {
			return s // an error code
		}
		return fmt.Sprintf("%.60s", digits.ReplaceAllString(s, "N"))
	}
	return d.api + d.path + ": " + short(d.kafka) + " / " + short(d.trial)
}

// report prints the differences without a known reason, the most frequent first.
func (h *hunt) report() {
	kinds := slices.SortedFunc(maps.Keys(h.found), func(a, b string) int {
		return cmp.Or(cmp.Compare(h.found[b].count, h.found[a].count), cmp.Compare(a, b))
	})
	for _, kind := range kinds {
		f := h.found[kind]
		h.t.Errorf("%d times: %s", f.count, f)
	}
}

func (f *finding) String() string {
	shown := func(s string) string { return fmt.Sprintf("%.600s", namespace.ReplaceAllString(s, "")) }
	return fmt.Sprintf("%s %d%s\n  Kafka: %s\n  Trial: %s\n%s", f.api, f.version, f.path, shown(f.kafka), shown(f.trial), f.lines)
}
