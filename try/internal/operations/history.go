package operations

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
)

// The values of "type" and "f" in a line. They are Jepsen's.
const (
	invoke, succeeded, failed, unknown = "invoke", "ok", "fail", "info"
	read, write, cas                   = "read", "write", "cas"
)

// operation is a call of a client, and its result.
type operation struct {
	client
	f, key string
	// value is the result of a read, or what a write or cas stores. old is what a cas expects. "" stands for null.
	value, old       string
	result           string // "" until it returns
	called, returned time.Duration
	// call and ret are the positions of its lines in the history, which order those of one instant.
	call, ret int
}

// client is a thread that calls one operation at a time.
type client struct{ machine, process string }

// History has the operations of a run. Its zero value is empty.
type History struct {
	ops     []*operation // in the order of their calls
	lines   []*operation // has each one at its call, and again at its return
	pending map[client]*operation
	// unanswered is the pending operation that the latest line has replaced, or nil.
	unanswered *operation
	clients    []string // the machines that have printed an operation
}

// looksLikeOperation matches a line that must be an operation, even if it is not valid JSON. Other output is the program's own.
var looksLikeOperation = regexp.MustCompile(`(?i)['"]type['"]\s*:\s*['"]invoke['"]|^\s*\{.*("type"\s*:.*"f"\s*:|"f"\s*:.*"type"\s*:)`)

// looksLikeResult matches a result line that has a prefix or lacks a field. A server's log could match too, so it applies only to clients.
var looksLikeResult = regexp.MustCompile(`(?i)` + resultType + `.*` + otherField + `|` + otherField + `.*` + resultType +
	`|^\s*\{(.*"process"\s*:.*` + knownF + `|.*` + knownF + `.*"process"\s*:)`)

const (
	resultType = `['"]type['"]\s*:\s*['"](ok|fail)['"]`
	otherField = `['"](process|f|key|value)['"]\s*:`
	knownF     = `"f"\s*:\s*"(read|write|cas)"`
)

// IsClient reports whether a machine has printed an operation.
func (h *History) IsClient(machine string) bool { return slices.Contains(h.clients, machine) }

// firstAt returns the index of the first operation that was called at a time or later.
func (h *History) firstAt(at time.Duration) int {
	return sort.Search(len(h.ops), func(i int) bool { return h.ops[i].called >= at })
}

// Add parses a line of a program's output and appends it to the history. It returns nil for an ordinary log line.
func (h *History) Add(l linux.Line) (*operation, error) {
	h.unanswered = nil
	isOperation := strings.Contains(l.Text, "ype") && looksLikeOperation.MatchString(l.Text)
	if !isOperation && !(h.IsClient(l.Machine) && looksLikeResult.MatchString(l.Text)) {
		return nil, nil
	}
	kind, o, err := parse(l)
	if err != nil {
		return nil, err
	}
	if h.pending == nil {
		h.pending = map[client]*operation{}
	}
	if kind == invoke { // an earlier operation of this client stays unknown, as after a crash of the program
		o.called, o.call = l.At, len(h.lines)
		h.unanswered, h.clients = h.pending[o.client], xslices.AppendNew(h.clients, l.Machine)
		h.ops, h.lines, h.pending[o.client] = append(h.ops, o), append(h.lines, o), o
		return o, nil
	}
	called := h.pending[o.client]
	switch {
	case called == nil:
		return nil, errors.New(`no "invoke" line precedes it; concurrent threads need different values of "process"`)
	case called.f != o.f || o.key != "" && called.key != o.key:
		return nil, fmt.Errorf(`the last "invoke" of its process was %v; concurrent threads need different values of "process"`, called)
	case o.f == read && kind == succeeded:
		called.value = o.value
	}
	called.result, called.returned, called.ret = kind, l.At, len(h.lines)
	h.lines = append(h.lines, called)
	delete(h.pending, o.client)
	return called, nil
}

// parse returns the type of a line, and its other fields as an operation.
func parse(l linux.Line) (kind string, o *operation, err error) {
	var fields struct {
		Type, F             string
		Process, Key, Value json.RawMessage
	}
	if err := json.Unmarshal([]byte(l.Text), &fields); err != nil {
		return "", nil, fmt.Errorf("it is not one JSON object (%v); threads must print whole lines, with no prefix", err)
	}
	kind, o = fields.Type, &operation{client: client{l.Machine, textOf(fields.Process)}, f: fields.F, key: textOf(fields.Key)}
	needsValue := kind == invoke && o.f != read || kind == succeeded && o.f == read
	switch {
	case !slices.Contains([]string{invoke, succeeded, failed, unknown}, kind):
		return "", nil, errors.New(`"type" must be "invoke", "ok", "fail" (it had no effect) or "info" (its outcome is unknown)`)
	case !slices.Contains([]string{read, write, cas}, o.f):
		return "", nil, errors.New(`"f" must be "read", "write" or "cas"`)
	case !needsValue:
	case fields.Value == nil:
		return "", nil, errors.New(`it needs a "value", which is null for a key that doesn't exist`)
	case o.f == cas:
		var pair []json.RawMessage
		if json.Unmarshal(fields.Value, &pair) != nil || len(pair) != 2 {
			return "", nil, errors.New(`the "value" of a cas must be [old, new]`)
		}
		o.old, o.value = valueOf(pair[0]), valueOf(pair[1])
	default:
		o.value = valueOf(fields.Value)
	}
	return kind, o, nil
}

// textOf returns the same text for 7, 7.0 and "7", because most stores return strings, and for objects whose keys have another order.
func textOf(raw json.RawMessage) string {
	var value any
	decoder := json.NewDecoder(strings.NewReader(string(raw)))
	decoder.UseNumber()
	_ = decoder.Decode(&value) // it is valid JSON, or missing
	if text, isString := value.(string); isString || value == nil {
		return text
	}
	text, _ := json.Marshal(withPlainNumbers(value))
	return string(text)
}

// valueOf is textOf for a value. A store may return the number 1.5 as "1.50". A string such as "12e3" is more likely a hexadecimal id.
func valueOf(raw json.RawMessage) string {
	text := textOf(raw)
	if strings.ContainsAny(text, ".+-") {
		return plainNumber(text)
	}
	return text
}

func withPlainNumbers(value any) any {
	switch v := value.(type) {
	case json.Number:
		return json.Number(plainNumber(string(v)))
	case []any:
		for i := range v {
			v[i] = withPlainNumbers(v[i])
		}
	case map[string]any:
		for name := range v { // unordered: each entry changes by itself
			v[name] = withPlainNumbers(v[name])
		}
	}
	return value
}

// number matches a JSON number whose digits are cheap to write out.
var number = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d{1,3})?$`)

// plainNumber writes a number exactly, without an exponent or trailing zeros. Other text stays as it is.
func plainNumber(text string) string {
	if !number.MatchString(text) {
		return text
	}
	n, _ := new(big.Rat).SetString(text)
	decimals, _ := n.FloatPrec()
	return n.FloatString(decimals)
}

// shown returns a value for a report.
func shown(value string) string {
	if value == "" {
		return "null"
	}
	return fmt.Sprintf("%.80q", value)
}

// String describes the call, as in: cas x from "3" to "4".
func (o *operation) String() string {
	text := strings.TrimSpace(fmt.Sprintf("%s %.80s", o.f, o.key))
	switch o.f {
	case write:
		return text + " = " + shown(o.value)
	case cas:
		return text + " from " + shown(o.old) + " to " + shown(o.value)
	}
	return text
}

// outcome describes the result.
func (o *operation) outcome() string {
	if o.f == read && o.result == succeeded {
		return "returned " + shown(o.value)
	}
	return cmp.Or(map[string]string{succeeded: "succeeded", failed: "failed"}[o.result], "has an unknown outcome")
}

func (c client) String() string {
	if c.process == "" {
		return c.machine
	}
	return c.machine + " (process " + c.process + ")"
}
