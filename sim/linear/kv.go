package linear

import "slices"

// KV is the history of a key-value store. A key that was never written has the value "", so record a delete as a Put of "".
type KV struct{ history[access, string] }

// NewKV returns an empty history.
func NewKV() *KV {
	h := &KV{}
	setUpRegisters(&h.history)
	return h
}

// Get records the start of a read. Its result is the value.
func (h *KV) Get(client Client, key string) *Op[string] {
	return beginAccess(&h.history, client, access{verb: "get", key: key, reads: true})
}

// Put records the start of a write. Its result is ignored.
func (h *KV) Put(client Client, key, value string) *Op[string] {
	return beginAccess(&h.history, client, access{verb: "put", key: key, value: value, writes: true})
}

// Swap records the start of a compare-and-swap, which writes value if the key has the value old. Its result is the value that it
// found, which is old if it succeeded.
func (h *KV) Swap(client Client, key, old, value string) *Op[string] {
	return beginAccess(&h.history, client, access{verb: "swap", key: key, old: old, value: value, reads: true, writes: true})
}

// Register is the history of a single value, which is "" at first.
type Register struct{ history[access, string] }

// NewRegister returns an empty history.
func NewRegister() *Register {
	h := &Register{}
	setUpRegisters(&h.history)
	return h
}

// Read records the start of a read. Its result is the value.
func (h *Register) Read(client Client) *Op[string] {
	return beginAccess(&h.history, client, access{verb: "read", reads: true})
}

// Write records the start of a write. Its result is ignored.
func (h *Register) Write(client Client, value string) *Op[string] {
	return beginAccess(&h.history, client, access{verb: "write", value: value, writes: true})
}

// access is an operation on a register. One that both reads and writes is a compare-and-swap.
type access struct {
	verb, key, old, value string
	reads, writes         bool
}

func beginAccess(h *history[access, string], client Client, a access) *Op[string] {
	return begin(h, client, a, func(result string) (string, []operation[access, string]) {
		if !a.reads {
			result = ""
		}
		return result, nil
	})
}

func setUpRegisters(h *history[access, string]) {
	h.key = func(a access) string { return a.key }
	h.isRead = func(a access) bool { return !a.writes }
	h.describe = describeAccess
	h.prepare = func(ops []operation[access, string]) problem {
		return newProblem("", stepAccess, withoutUnobserved(ops), describeAccess)
	}
}

func stepAccess(value string, a access) (next, result string) {
	switch {
	case !a.reads:
		return a.value, ""
	case a.writes && value == a.old:
		return a.value, value
	}
	return value, value
}

// withoutUnobserved drops the unknown operations that no result needs. A write is needed only if its value was found, either by a
// completed operation or by an unknown swap that is itself needed.
func withoutUnobserved(ops []operation[access, string]) []operation[access, string] {
	found, expected := map[string]bool{}, map[string][]string{} // the latter has the old values of unknown swaps, by their new ones
	for _, o := range ops {
		if !o.isKnown() && o.in.reads && o.in.writes {
			expected[o.in.value] = append(expected[o.in.value], o.in.old)
		}
	}
	var find func(value string)
	find = func(value string) {
		if !found[value] {
			found[value] = true
			for _, old := range expected[value] {
				find(old)
			}
		}
	}
	for _, o := range ops {
		if o.isKnown() && o.in.reads {
			find(o.out)
		}
	}
	return slices.DeleteFunc(ops, func(o operation[access, string]) bool { return !o.isKnown() && !(o.in.writes && found[o.in.value]) })
}

func describeAccess(o *operation[access, string]) string {
	switch a := o.in; {
	case !a.reads:
		return withResult(o, a.verb+" "+quoted(a.value), "")
	case a.writes:
		return withResult(o, a.verb+" from "+quoted(a.old)+" to "+quoted(a.value), "found "+quoted(o.out))
	}
	return withResult(o, o.in.verb, quoted(o.out))
}
