package faults

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
)

// RequestKind is a kind of injection point in a service, such as a commit.
type RequestKind string

// The steps: kinds of requests around which what a client has done and what the brokers know differ most.
const (
	SendRequest   RequestKind = "send"   // Produce
	CommitRequest RequestKind = "commit" // OffsetCommit, EndTxn, or the acknowledgements of a share consumer
	FetchRequest  RequestKind = "fetch"  // Fetch; its response must have records
	JoinRequest   RequestKind = "join"   // JoinGroup, or the first heartbeat of a member in the newer protocols
	CallRequest   RequestKind = "call"   // what a service writes to another node than a broker, up to the response
	SyncRequest   RequestKind = "sync"   // a program syncs a file or a directory on one of its volumes
)

// The other things that a program does. Services of simtest.Live have only GaveUp.
const (
	NamedRequest  RequestKind = "request"   // a request of Kafka or HTTP whose name begins with Text
	StatementSent RequestKind = "statement" // a statement for a database that contains Text has left the machine
	LinePrinted   RequestKind = "output"    // the program has printed a line that contains Text
	LineReached   RequestKind = "line"      // a thread is at a line of the user's code, as in billing.py:41
	TimedOut      RequestKind = "timeout"   // the program has closed a connection on which it waited for Text: a request, or a node
	Exited        RequestKind = "exit"      // the program exited on its own
	GaveUp        RequestKind = "give-up"   // the program no longer waits with its work: it commits past it, leaves its group, or exits
	Renamed       RequestKind = "rename"    // the program has renamed a file or a directory on one of its volumes
	Acknowledged  RequestKind = "ack"       // a client has learned that its write succeeded, from whichever instance
)

// momentSyntax describes the moments of a kind.
type momentSyntax struct {
	kind    RequestKind
	only    Moment // "" if it has both
	example string // of its text; "" if it has none
}

var momentSyntaxes = []momentSyntax{
	{kind: SendRequest}, {kind: CommitRequest}, {kind: FetchRequest}, {kind: JoinRequest}, {kind: CallRequest}, {kind: SyncRequest},
	{NamedRequest, "", "LeaveGroup"}, {StatementSent, After, "ROLLBACK"}, {LinePrinted, After, `"send failed"`}, {LineReached, Before, "billing.py:41"},
	{TimedOut, After, "Produce"}, {Exited, After, ""}, {GaveUp, After, ""}, {Renamed, After, ""}, {Acknowledged, After, ""},
}

func (k RequestKind) syntax() (momentSyntax, bool) {
	i := slices.IndexFunc(momentSyntaxes, func(s momentSyntax) bool { return s.kind == k })
	return momentSyntaxes[max(i, 0)], i >= 0
}

// IsStep reports whether a kind is one of the steps.
func (k RequestKind) IsStep() bool {
	s, known := k.syntax()
	return known && s.only == "" && s.example == ""
}

// RequestFault is an injection point in an external client, at which a fault starts or ends, as in "kill app-1 after
// commit for 1s". Before means before the request leaves the machine. After means that the response has reached the
// machine, but not yet the client.
type RequestFault struct {
	When Moment // "" for a fault without an injection point
	Kind RequestKind
	Peer string // for a call, the node that receives it; "" for any
	Skip int    // how many matches to let pass first; "before call 3" skips two
	// Within is how long the fault waits for the injection point; 0 for RequestWait.
	Within clock.Duration
	// Missed is set in the log if the fault started or ended because that wait timed out.
	Missed bool
	Text   string // narrows the match, for kinds that are not processing steps
	Of     string // the machine; "" for the first target of the fault
}

// RequestWait is how long a fault waits for its injection point by default, since a client may never reach it.
const RequestWait = 6 * clock.Second

var bareText = regexp.MustCompile(`^[\w.:@$-]+$`)

func (r RequestFault) String() string {
	text := string(r.When) + " " + string(r.Kind)
	if bareText.MatchString(r.Text) && r.Text != timerWord {
		text += " " + r.Text
	} else if r.Text != "" {
		text += " " + strconv.Quote(r.Text)
	}
	if r.Skip > 0 {
		text += " " + strconv.Itoa(r.Skip+1)
	}
	if r.Peer != "" {
		text += " to " + r.Peer
	}
	if r.Of != "" {
		text += " of " + r.Of
	}
	if r.Within > 0 {
		text += " within " + r.Within.String()
	}
	return text
}

// asEnd returns the moment as it stands after "until", where a kind with only one moment needs no "before" or "after".
func (r RequestFault) asEnd() string {
	if s, _ := r.Kind.syntax(); s.only != "" {
		return strings.TrimPrefix(r.String(), string(r.When)+" ")
	}
	return r.String()
}

// Limit returns how long a fault waits for this injection point.
func (r RequestFault) Limit() clock.Duration { return cmp.Or(r.Within, RequestWait) }

// waits reports whether the fault has a moment that it has not missed.
func (r RequestFault) waits() bool { return r.When != "" && !r.Missed }

// Matches reports whether r selects an injection point that was reached, given with its full text.
func (r RequestFault) Matches(occurred RequestFault) bool {
	if r.When != occurred.When || r.Kind != occurred.Kind || r.Peer != "" && r.Peer != occurred.Peer {
		return false
	}
	switch r.Kind {
	case NamedRequest, TimedOut:
		return strings.HasPrefix(occurred.Text, r.Text)
	case LineReached:
		return strings.HasSuffix("/"+occurred.Text, "/"+strings.TrimLeft(strings.TrimPrefix(r.Text, "./"), "/"))
	}
	return strings.Contains(occurred.Text, r.Text)
}

// request parses the moment with which a fault begins, and reports whether one is next.
func (p *parser) request(f *Fault) (found bool, err error) {
	if len(p.words) < 2 || len(p.words) > 2 && p.words[2] == timerWord || f.Request.When != "" {
		return false, nil
	}
	when, kind := Moment(p.words[0]), RequestKind(p.words[1])
	if _, known := kind.syntax(); when != Before && when != After || !known {
		return false, nil
	}
	if (kind == SyncRequest || kind == Renamed) && (!mayBeMachine(f.Left) || len(p.words) > 2 && p.words[2] == "of") {
		return false, nil // the same words are a FileFault of a broker
	}
	if kind == Renamed && isSimulatedClient(f.Left[0].Node) {
		return false, nil // likewise for a client with a simulated disk
	}
	f.Request, err = p.clientMoment(Moment(p.next()))
	return true, err
}

var codeLine = regexp.MustCompile(`.:[1-9]\d*$`)

// clientMoment parses a moment after its word "before" or "after". Without that word, when is "".
func (p *parser) clientMoment(when Moment) (r RequestFault, err error) {
	r.Kind = RequestKind(p.next())
	s, known := r.Kind.syntax()
	r.When = cmp.Or(when, s.only)
	example := strings.TrimSpace(fmt.Sprint(cmp.Or(s.only, Before), " ", s.kind, " ", s.example))
	if !known {
		return r, fmt.Errorf("%q is no moment; write one as in: until after commit, until exit, or: until line billing.py:41", r.Kind)
	} else if r.When == "" || s.only != "" && r.When != s.only {
		return r, fmt.Errorf("write this moment as in: %s", example)
	}
	if s.example != "" {
		r.Text = p.next()
		isMissing := endsTarget(r.Text) || r.Text == "of" || r.Text == "within"
		if strings.HasPrefix(r.Text, `"`) {
			r.Text, err = strconv.Unquote(r.Text)
		}
		if err != nil || r.Text == "" || isMissing || r.Kind == LineReached && !codeLine.MatchString(r.Text) {
			return r, fmt.Errorf("write this moment as in: %s; a text with spaces or a slash needs double quotes", example)
		}
	}
	if n, err := strconv.Atoi(p.peek()); err == nil && n > 0 {
		r.Skip, p.words = n-1, p.words[1:]
	}
	if r.Kind == CallRequest && p.peek() == "to" && len(p.words) > 1 {
		r.Peer, p.words = p.words[1], p.words[2:]
	}
	if p.peek() == "of" && len(p.words) > 1 {
		r.Of, p.words = p.words[1], p.words[2:]
	}
	if r.Kind == Acknowledged && r.Of != "" {
		return r, errors.New(`"after ack" matches an acknowledgement from any instance, so it takes no "of"`)
	}
	if p.peek() == "within" && len(p.words) > 1 {
		if d, err := clock.Parse(p.words[1]); err == nil && d > 0 {
			r.Within, p.words = d, p.words[2:]
		}
	}
	return r, nil
}

// isOneNode reports whether targets are one node by its name, or one service by its number.
func isOneNode(ts []Target) bool {
	return len(ts) == 1 && !slices.Contains([]string{Leader, Follower, Controller, Rest, Everyone, Zone}, ts[0].Node)
}

// mayBeMachine reports whether targets are one node whose name is not that of a broker, such as n1.
func mayBeMachine(ts []Target) bool {
	if !isOneNode(ts) {
		return false
	}
	base, number := splitNumber(ts[0].Node)
	return base != "n" || number == ""
}

func isSimulatedClient(name string) bool {
	base, number := splitNumber(name)
	return base == "c" && number != ""
}

// MachineOf returns the targets that must be the machine of one of the fault's moments.
func (f Fault) MachineOf(moment RequestFault) []Target {
	if moment.Of != "" {
		return []Target{{Node: moment.Of}}
	} else if moment.Kind == Acknowledged { // every machine reaches it, so the first one stands for all targets
		return f.Left[:min(len(f.Left), 1)]
	}
	return f.Left
}

// Machines returns the lists of targets that must each be one machine of a service.
func (f Fault) Machines() (lists [][]Target) {
	if f.Action == Stall || f.Action == Hold && f.Until.When != "" {
		lists = append(lists, f.Left)
	}
	for _, moment := range []RequestFault{f.Request, f.Until} {
		if moment.When != "" {
			lists = append(lists, f.MachineOf(moment))
		}
	}
	return lists
}

// checkMachine returns an error if a fault that needs one machine of a service has other targets.
func (f Fault) checkMachine(brokers []string) error {
	if slices.ContainsFunc(f.Machines(), func(ts []Target) bool { return !isOneNode(ts) || slices.Contains(brokers, ts[0].Node) }) {
		return fmt.Errorf("fault %q: its first target must be one machine of a service, as in: kill service 1 after commit for 1s", f.String())
	}
	return nil
}
