package service

import (
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// The classes of the fault refuse for a database.
const (
	EachStatement = "statement"
	OneStatement  = "one-statement" // only the first one
)

// StatementClasses has these classes.
var StatementClasses = []string{EachStatement, OneStatement}

// Request is a kind of requests that a fault can make fail.
type Request struct {
	Class  string // EachStatement, EachCall, or a class of Kafka's
	Peer   string // "" for brokers
	Text   string // selects them among the statements or calls
	Writes bool
	// Errors are those that a peer can give it, the usual one first.
	Errors []PeerError
}

// PeerError is a way in which a statement or a call fails.
type PeerError struct {
	Name     string
	After    bool // the request has had its effect
	Advisory bool
}

// httpErrors are those of an overloaded server, and of a proxy before it. Only a server's own code decides on 429 and 500.
var httpErrors = []PeerError{{Name: "503"}, {Name: "504", After: true}, {Name: "502"}, {Name: "429", Advisory: true}, {Name: "500", Advisory: true}}

// NewCall returns the kind of an HTTP request such as "GET /orders/7". It ends before the first id.
func NewCall(peer, line string) Request {
	path, _, _ := strings.Cut(line, "?")
	return Request{Class: EachCall, Peer: peer, Text: constantParts(path)[0], Writes: !strings.HasPrefix(line, "GET "), Errors: httpErrors}
}

func (r Request) is(other Request) bool {
	return r.Class == other.Class && r.Peer == other.Peer && r.Text == other.Text
}

// sentRequest is a kind of statements or calls of a service.
type sentRequest struct {
	Request
	service string
	ofWork  bool // and not only of its start
}

// mostSent limits the kinds that a run keeps. That is far more than get situations; see mostKinds.
const mostSent = 500

// Sends gets each statement and each HTTP request of a service.
func (o *Observer) Sends(service string, r Request) {
	known := xslices.Find(o.sent, func(x *sentRequest) bool { return x.service == service && x.is(r) })
	switch {
	case known != nil:
		known.ofWork = known.ofWork || o.phase == Working
	case len(o.sent) < mostSent && !o.HasSecret(r.Text):
		o.sent = append(o.sent, sentRequest{r, service, o.phase != Starting})
	}
}

// Complete adds to a peer what a service has sent it.
func (o *Observer) Complete(p *Peer, service string) {
	own := xslices.Filter(o.sent, func(x sentRequest) bool { return x.service == service && x.Peer == p.Name })
	p.Unread = len(own) == 0
	own = slices.DeleteFunc(own, func(x sentRequest) bool { return !x.ofWork || len(x.Errors) == 0 || x.Text == "" })
	p.Requests = xslices.Map(own, func(x sentRequest) Request { return x.Request })
}

func (m *Map) unreadPeers() (names []string) {
	for _, v := range m.Services {
		for _, p := range xslices.Filter(v.Peers, func(p Peer) bool { return p.Unread && !v.OnlyClient }) {
			names = xslices.AppendNew(names, p.Name)
		}
	}
	return names
}

// statementShape is a statement without its values.
type statementShape struct {
	kind, text string
	phrases    []string
}

// TextFor returns the words that select a statement: its kind, or a phrase of its own if an earlier one begins with the same words.
// So a relay can claim its rows, and then fail to mark them.
func (o *Observer) TextFor(kind string, phrases []string) string {
	like := xslices.Filter(o.shapes, func(s statementShape) bool { return s.kind == kind })
	if same := xslices.Find(like, func(s *statementShape) bool { return slices.Equal(s.phrases, phrases) }); same != nil {
		return same.text
	} else if len(o.shapes) >= mostSent {
		return kind
	}
	text, own := kind, xslices.Find(phrases, func(phrase *string) bool {
		return !slices.ContainsFunc(like, func(s statementShape) bool { return slices.Contains(s.phrases, *phrase) })
	})
	if len(like) > 0 && own != nil {
		text = *own
	}
	o.shapes = append(o.shapes, statementShape{kind, text, phrases})
	return text
}
