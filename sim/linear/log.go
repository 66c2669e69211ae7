package linear

import (
	"fmt"
	"slices"

	"trial/internal/text/phrase"
)

// Log is the history of an append-only log. Its offsets start at 0 and have no gaps.
type Log struct {
	history[logCall, logResult]
	seen map[logCall]bool // the entries that are in the history
}

// NewLog returns an empty history.
func NewLog() *Log {
	h := &Log{seen: map[logCall]bool{}}
	h.isRead = func(c logCall) bool { return c.kind != appending }
	h.describe, h.prepare = describeLogCall, prepareLog
	return h
}

// Append records the start of an append. Its result is the offset of the new entry.
func (h *Log) Append(client Client, value string) *Op[int] {
	return begin(&h.history, client, logCall{kind: appending, value: value}, func(offset int) (logResult, []logOperation) {
		return logResult{n: offset}, nil
	})
}

// Read records the start of a read from an offset. Its result is the next limit entries, or fewer if the log ends before. A limit of
// 0 reads to the end.
func (h *Log) Read(client Client, offset, limit int) *Op[[]string] {
	return begin(&h.history, client, logCall{kind: reading, offset: offset, limit: limit}, func(values []string) (logResult, []logOperation) {
		var entries []logOperation
		for i, value := range values {
			if c := (logCall{kind: entry, offset: offset + i, value: value}); !h.seen[c] {
				h.seen[c], entries = true, append(entries, logOperation{in: c})
			}
		}
		return logResult{n: len(values)}, entries
	})
}

type logKind uint8

const (
	appending logKind = iota
	reading
	// entry is one value in the result of a read. As an operation of its own, it can be in a conflict without the other values.
	entry
	// filling replaces an unknown append whose value nobody has read. These are interchangeable.
	filling
)

type logCall struct {
	kind          logKind
	value         string
	offset, limit int
	unknown       bool // set by prepareLog
}

// logResult is the offset of an append, or the number of entries that a read returns.
type logResult struct {
	n          int
	impossible bool
}

type logOperation = operation[logCall, logResult]

// logContent is what a history reveals about the final log. Entries never change, so an append fits only where all reads find its
// value. That leaves the length of the log as the only state to search.
type logContent struct {
	read     map[int][]string // the different values that were read at an offset
	isRead   map[string]bool
	appends  map[string]int // how often a value was appended
	assigned map[int]bool   // the offsets of completed appends
}

func prepareLog(ops []logOperation) problem {
	c := &logContent{map[int][]string{}, map[string]bool{}, map[string]int{}, map[int]bool{}}
	for _, o := range ops {
		switch {
		case o.in.kind == entry && o.isKnown():
			c.read[o.in.offset], c.isRead[o.in.value] = append(c.read[o.in.offset], o.in.value), true
		case o.in.kind == appending:
			c.appends[o.in.value]++
			if o.isKnown() {
				c.assigned[o.out.n] = true
			}
		}
	}
	ops = slices.DeleteFunc(ops, func(o logOperation) bool { return o.in.kind == entry || o.in.kind == reading && !o.isKnown() })
	for i := range ops {
		if o := &ops[i]; !o.isKnown() {
			o.in.unknown = true
			if !c.isRead[o.in.value] {
				o.in.kind, o.in.value = filling, ""
			}
		}
	}
	return newProblem(0, c.step, ops, describeLogCall)
}

func (c *logContent) step(length int, call logCall) (int, logResult) {
	if call.kind == reading {
		n := max(0, length-call.offset)
		if call.limit > 0 {
			n = min(n, call.limit)
		}
		return length, logResult{n: n, impossible: call.offset < 0 && n > 0}
	}
	read := c.read[length]
	fits := len(read) == 1 && call.kind == appending && read[0] == call.value
	if len(read) == 0 { // the only append of a value that was read belongs elsewhere
		fits = call.kind == filling || !call.unknown || c.appends[call.value] > 1
	}
	if !fits || call.unknown && c.assigned[length] {
		return length, logResult{impossible: true}
	}
	return length + 1, logResult{n: length}
}

func describeLogCall(o *logOperation) string {
	switch c := o.in; c.kind {
	case appending:
		return withResult(o, "append "+quoted(c.value), fmt.Sprint("offset ", o.out.n))
	case filling:
		return withResult(o, "append of a value that nobody read", "")
	case entry:
		return withResult(o, fmt.Sprint("read offset ", c.offset), quoted(c.value))
	}
	call := fmt.Sprint("read from offset ", o.in.offset)
	if o.in.limit > 0 {
		call += fmt.Sprint(", at most ", o.in.limit)
	}
	return withResult(o, call, phrase.Count(o.out.n, "value"))
}
