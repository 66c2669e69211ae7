package linear

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/sim/trialrun"
)

// client is a host whose clock counts the events of a test.
type client struct {
	engine.Host
	id  int
	now *clock.Instant
}

func (c client) Node() engine.NodeID { return trialrun.ClientID(c.id) }
func (c client) Now() clock.Instant {
	*c.now += clock.Instant(clock.Millisecond)
	return *c.now
}

// call is an operation of any model in these tests. All results are text.
type call struct{ verb, a, b string }

// subject is a kind of history, with a plain implementation that shares no code with its model.
type subject struct {
	name   string
	new    func() (h trialrun.History, start func(engine.Host, call) (finish func(result string)))
	invent func(s *engine.Stream, value, seen string) call
	apply  func(state string, c call) (next, result string)
}

func applyKV(state string, c call) (string, string) {
	switch {
	case c.verb == "put":
		return c.a, ""
	case c.verb == "swap" && state == c.b:
		return c.a, state
	}
	return state, state
}

func number(text string) int {
	n, _ := strconv.Atoi(text) // any other text is 0
	return n
}

func applyLog(state string, c call) (string, string) {
	if c.verb == "append" {
		return state + " " + c.a, fmt.Sprint(strings.Count(state, " "))
	}
	entries := strings.Fields(state)
	entries = entries[min(number(c.a), len(entries)):]
	if limit := number(c.b); limit > 0 {
		entries = entries[:min(limit, len(entries))]
	}
	return state, strings.Join(entries, " ")
}

func applyCounter(state string, c call) (string, string) {
	sum := fmt.Sprint(number(state) + number(c.a))
	return sum, sum
}

func applyQueue(state string, c call) (string, string) {
	if c.verb == "push" {
		return state + c.a + " ", ""
	}
	head, rest, _ := strings.Cut(state, " ")
	return rest, head
}

func own(m Model[string, call, string]) func() (trialrun.History, func(engine.Host, call) func(string)) {
	return func() (trialrun.History, func(engine.Host, call) func(string)) {
		h := New(m)
		return h, func(host engine.Host, c call) func(string) { return h.Call(host, c).Return }
	}
}

func inventKV(s *engine.Stream, value, seen string) call {
	return []call{{"get", "", ""}, {"put", value, ""}, {"swap", value, seen}}[s.Pick(3)]
}

var (
	register = subject{"register", func() (trialrun.History, func(engine.Host, call) func(string)) {
		h := NewRegister()
		return h, func(host engine.Host, c call) func(string) {
			if c.verb == "put" {
				return h.Write(host, c.a).Return
			}
			return h.Read(host).Return
		}
	}, func(s *engine.Stream, value, _ string) call {
		return []call{{"get", "", ""}, {"put", value, ""}}[s.Pick(2)]
	}, applyKV}

	kv = subject{"kv", func() (trialrun.History, func(engine.Host, call) func(string)) {
		h := NewKV()
		return h, func(host engine.Host, c call) func(string) {
			switch c.verb {
			case "put":
				return h.Put(host, "k", c.a).Return
			case "swap":
				return h.Swap(host, "k", c.b, c.a).Return
			}
			return h.Get(host, "k").Return
		}
	}, inventKV, applyKV}

	appendLog = subject{"log", func() (trialrun.History, func(engine.Host, call) func(string)) {
		h := NewLog()
		return h, func(host engine.Host, c call) func(string) {
			if c.verb == "append" {
				op := h.Append(host, c.a)
				return func(result string) { op.Return(number(result)) }
			}
			op := h.Read(host, number(c.a), number(c.b))
			return func(result string) { op.Return(strings.Fields(result)) }
		}
	}, func(s *engine.Stream, value, seen string) call {
		return []call{{"append", value, ""}, {"read", fmt.Sprint(s.Pick(number(seen) + 2)), fmt.Sprint(s.Pick(3))}}[s.Pick(2)]
	}, applyLog}

	ownKV   = subject{"own kv", own(Model[string, call, string]{Step: applyKV}), inventKV, applyKV}
	counter = subject{"counter", own(Model[string, call, string]{Step: applyCounter}),
		func(s *engine.Stream, _, _ string) call { return call{"add", fmt.Sprint(s.Pick(2)), ""} }, applyCounter}
	queue = subject{"queue", own(Model[string, call, string]{
		Step: applyQueue, Observed: func(c call, outputs []string) bool { return c.verb == "pop" || slices.Contains(outputs, c.a) },
	}), func(s *engine.Stream, value, _ string) call {
		return []call{{"push", value, ""}, {"pop", "", ""}, {"pop", "", ""}}[s.Pick(3)]
	}, applyQueue}

	subjects = []subject{register, kv, appendLog, ownKV, counter, queue}
)

// recorded is the test's own copy of an operation.
type recorded struct {
	call
	result     string
	begun, end int64 // end is never for an unknown outcome
}

// workload describes a random history.
type workload struct {
	ops, clients int
	values       int   // 0 means that each is new
	timeouts     int64 // percent; half of these operations take effect, some much later
	wrong        int64 // percent of the results that are replaced by another one
	losesAt      int   // the operation at which the server returns to an earlier state, if not 0
}

func (w workload) run(sub subject, s *engine.Stream) (trialrun.History, []recorded) {
	h, start := sub.new()
	type pending struct {
		i       int
		finish  func(string)
		applied bool
	}
	var ops []recorded
	var late []call
	state, earlier, results, now := "", "", []string{""}, new(clock.Instant)
	open := make([]*pending, w.clients)
	for event := int64(1); len(ops) < w.ops || slices.ContainsFunc(open, func(p *pending) bool { return p != nil }); event++ {
		if len(late) > 0 && s.Chance(1, 20) {
			state, _ = sub.apply(state, late[0])
			late = late[1:]
		}
		id := s.Pick(w.clients)
		switch p := open[id]; {
		case p == nil && len(ops) < w.ops:
			value := fmt.Sprint("v", len(ops))
			if w.values > 0 {
				value = fmt.Sprint("v", s.Pick(w.values))
			}
			c := sub.invent(s, value, results[len(results)-1])
			open[id], ops = &pending{i: len(ops), finish: start(client{id: id, now: now}, c)}, append(ops, recorded{c, "", event, never})
			if len(ops) == w.losesAt-30 {
				earlier = state
			} else if len(ops) == w.losesAt {
				state = earlier
			}
		case p == nil:
		case !p.applied && s.Chance(w.timeouts, 100):
			if open[id] = nil; s.Chance(1, 2) {
				late = append(late, ops[p.i].call)
			}
		case !p.applied:
			state, ops[p.i].result = sub.apply(state, ops[p.i].call)
			results, p.applied = append(results, ops[p.i].result), true
		default:
			if o := &ops[p.i]; s.Chance(w.wrong, 100) && o.verb != "put" {
				if o.result = results[s.Pick(len(results))]; o.verb == "append" {
					o.result = fmt.Sprint(number(o.result))
				}
			}
			p.finish(ops[p.i].result)
			ops[p.i].end, open[id] = event, nil
		}
	}
	return h, ops
}

// possible tries every order of the operations.
func possible(sub subject, ops []recorded, state string, used int) bool {
	done := true
	for i, o := range ops {
		if used&(1<<i) != 0 {
			continue
		}
		done = done && o.end == never
		isFirst := true
		for k, other := range ops {
			isFirst = isFirst && (used&(1<<k) != 0 || other.end > o.begun)
		}
		if next, result := sub.apply(state, o.call); isFirst && (o.end == never || result == o.result) && possible(sub, ops, next, used|1<<i) {
			return true
		}
	}
	return done
}

func isConflict(err error) bool { return err != nil && !errors.Is(err, trialrun.ErrUndecided) }

// blamed returns the positions among the calls of the operations that a conflict lists.
func blamed(err error) (calls []int) {
	switch c := err.(type) {
	case *conflict[access, string]:
		return c.positions()
	case *conflict[logCall, logResult]:
		return c.positions()
	}
	return err.(*conflict[call, string]).positions()
}

func (c *conflict[I, O]) positions() (list []int) {
	c.once.Do(c.minimize)
	var calls []int64
	for _, o := range c.ops {
		calls = append(calls, o.call)
	}
	slices.Sort(calls)
	calls = slices.Compact(calls)
	for _, o := range c.core {
		list = append(list, slices.Index(calls, o.call))
	}
	return list
}

func TestCheckAgreesWithTryingEveryOrder(t *testing.T) {
	for _, sub := range subjects {
		s, good, bad := engine.NewStream(1, sub.name), 0, 0
		for range 1500 {
			h, ops := workload{ops: int(s.Between(2, 7)), clients: 3, values: 3 * s.Pick(2), timeouts: 30, wrong: 40}.run(sub, s)
			err := h.Check()
			switch want := possible(sub, ops, "", 0); {
			case !slices.ContainsFunc(ops, func(o recorded) bool { return o.end != never }):
				if !errors.Is(err, trialrun.ErrUndecided) {
					t.Fatalf("%s: no operation has completed, and Check returns %v", sub.name, err)
				}
			case want && err == nil:
				good++
			case !want && isConflict(err):
				bad++
				core := blamed(err)
				for i := range ops {
					if !slices.Contains(core, i) {
						ops[i].end = never
					}
				}
				if possible(sub, ops, "", 0) {
					t.Fatalf("%s: the listed operations do not conflict: %v\n%v", sub.name, err, ops)
				}
			default:
				t.Fatalf("%s: linearizable is %v, but Check returns %v\n%v", sub.name, want, err, ops)
			}
		}
		if good < 100 || bad < 100 {
			t.Errorf("%s: %d correct and %d wrong histories prove little", sub.name, good, bad)
		}
	}
}

// A script has one operation for each line, in sequence: the call, and "=" with its result or "?". A "!" marks those in the conflict.
func TestModelsCatchTypicalBugs(t *testing.T) {
	for name, c := range map[string]struct {
		subject
		script string
	}{
		"stale read":                   {register, "!put a =; get = a; !put b =; get = b; !get = a"},
		"lost write":                   {register, "put a =; !put b =; get = b; !get ="},
		"value from nowhere":           {register, "put a =; !get = b; put b ="},
		"unknown write applied twice":  {register, "put a ?; !get = a; !put b =; !get = a"},
		"unknown write applied late":   {register, "put a ?; put b =; get = b; get = a"},
		"unknown write never applied":  {register, "put a =; put b ?; get = a"},
		"stale get":                    {kv, "!put a =; !put b =; !get = a"},
		"lost put":                     {kv, "!put a =; !get ="},
		"two swaps of one value":       {kv, "put a =; !swap b a = a; !swap c a = a"},
		"failed swap that has written": {kv, "put a =; swap b c = a; !get = b"},
		"chain of unknown swaps":       {kv, "put a ?; swap b a ?; swap c b ?; get = c"},
		"duplicate append":             {appendLog, "append a ?; append b ?; !read 0 0 = a a"},
		"offset assigned twice":        {appendLog, "!append a = 0; !append b = 0"},
		"lost append":                  {appendLog, "append a = 0; !append b = 1; !read 0 0 = a"},
		"reordered entries":            {appendLog, "append a = 0; !append b = 1; !read 0 0 = b a"},
		"changed entry":                {appendLog, "append a ?; append b ?; !read 0 1 = a; !read 0 1 = b"},
		"gap without an append":        {appendLog, "append a = 0; !append b = 2"},
		"gap of an unknown append":     {appendLog, "append a ?; append b ?; append c = 1; read 1 0 = c; read 0 0 = b c a"},
		"increment applied twice":      {counter, "add 1 ?; !add 1 = 3"},
		"element popped twice":         {queue, "push a ?; !pop = a; !pop = a"},
	} {
		h, start := c.new()
		host := client{now: new(clock.Instant)}
		var want []int
		for i, line := range strings.Split(c.script, "; ") {
			line, isBlamed := strings.CutPrefix(line, "!")
			if isBlamed {
				want = append(want, i)
			}
			text, result, returns := strings.Cut(strings.TrimSuffix(line, "?"), "=")
			words := append(strings.Fields(text), "", "")
			if finish := start(host, call{words[0], words[1], words[2]}); returns {
				finish(strings.TrimSpace(result))
			}
		}
		err := h.Check()
		if want == nil && err != nil || want != nil && (!isConflict(err) || !slices.Equal(slices.Compact(blamed(err)), want)) {
			t.Errorf("%s: want a conflict of %v, got %v", name, want, err)
		}
	}
}

func TestLongHistoriesWithManyTimeoutsAreDecided(t *testing.T) {
	for _, sub := range subjects {
		w := workload{ops: 600, clients: 4, timeouts: 10}
		if sub.name == queue.name || sub.name == ownKV.name {
			w.ops, w.timeouts = 200, 5
		}
		h, _ := w.run(sub, engine.NewStream(1, sub.name))
		if err := h.Check(); err != nil {
			t.Errorf("%s: %v", sub.name, err)
		}
		w.losesAt = w.ops * 2 / 3
		var err error
		for seed := uint64(2); seed < 10 && err == nil; seed++ { // a write may hide the loss
			h, _ = w.run(sub, engine.NewStream(seed, sub.name))
			err = h.Check()
		}
		if !isConflict(err) {
			t.Errorf("%s: after a loss Check returns %v", sub.name, err)
		} else if len(blamed(err)) > 5 {
			t.Errorf("%s: too many operations are blamed: %v", sub.name, err)
		}
	}
}

func TestStepsAreLinearInTheLengthOfAHistory(t *testing.T) {
	for _, w := range []workload{{ops: 20_000, clients: 1}, {ops: 8000, clients: 3, timeouts: 2}} {
		h, _ := w.run(register, engine.NewStream(1, "long"))
		r, host := h.(*Register), client{now: new(clock.Instant)}
		r.SetLimit(int64(w.ops * w.clients * 20))
		if err := h.Check(); err != nil {
			t.Errorf("%+v: %v", w, err)
		}
		r.Write(host, "old").Return("")
		r.Write(host, "new").Return("")
		r.Read(host).Return("old")
		if err := h.Check(); !isConflict(err) {
			t.Errorf("%+v: after a stale read Check returns %v", w, err)
		}
		var page strings.Builder
		if err := r.Visualize(&page); err != nil || !strings.Contains(page.String(), "old") || page.Len() > 1<<20 {
			t.Errorf("%+v: the page has %d bytes, or lacks the stale read: %v", w, page.Len(), err)
		}
	}
}

func TestAStaleReadIsFoundAndExplainedWithoutBacktrackingThroughAll(t *testing.T) {
	r, host := NewRegister(), client{now: new(clock.Instant)}
	r.Write(host, "old").Return("")
	for i := range 300 {
		var open []*Op[string]
		for k := range 6 {
			open = append(open, r.Write(host, fmt.Sprint(i, "/", k)))
		}
		for _, op := range open {
			op.Return("")
		}
	}
	r.Read(host).Return("old")
	r.SetLimit(100_000)
	if err := r.Check(); !isConflict(err) || len(blamed(err)) != 3 || !strings.Contains(err.Error(), `write "old"`) {
		t.Errorf("Check returns %v", err)
	}
}

func TestAnExhaustedSearchIsNeitherAPassNorAConflict(t *testing.T) {
	host := client{now: new(clock.Instant)}
	for _, last := range []string{"49", "stale"} {
		h := NewKV()
		h.Put(host, "small", "a").Return("")
		for i := range 50 {
			h.Put(host, "k", fmt.Sprint(i)).Return("")
		}
		h.Get(host, "k").Return(last)
		for limit := int64(1); limit <= 50; limit++ {
			h.SetLimit(limit)
			if err := h.Check(); !errors.Is(err, trialrun.ErrUndecided) {
				t.Fatalf("%d steps for 51 operations: %v", limit, err)
			}
		}
		if h.Get(host, "other").Return("b"); !isConflict(h.Check()) {
			t.Error("an exhausted key hides the conflict of a later one")
		}
	}
}

func TestKeysAreIndependentAndDiscardedWritesHaveNoEffect(t *testing.T) {
	h, host := NewKV(), client{now: new(clock.Instant)}
	h.Put(host, "x", "a").Return("ok")
	h.Get(host, "y").Return("")
	var page strings.Builder
	if err := h.Check(); err != nil || h.Visualize(&page) == nil {
		t.Errorf("a correct history fails or has a page: %v", err)
	}
	h.Put(host, "y", "rejected").Discard()
	h.Get(host, "y").Return("rejected")
	if err := h.Check(); !isConflict(err) {
		t.Errorf("a discarded write was read: %v", err)
	}
	if err := h.Visualize(&page); err != nil || !strings.Contains(page.String(), "rejected") {
		t.Errorf("the page lacks the read: %v", err)
	}
}
