package linux

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/linux/clientlink"
)

// Refused is a statement or a call that a fault has made fail.
type Refused struct {
	Fault          faults.Fault
	Client, Server string
	Request, Error string // the kind of the statement, or the method and the path; the name of the error, or the status
}

// refusal is a refuse fault at a machine.
type refusal struct {
	faults.Fault
	server      string
	kind        faults.RequestKind
	text        *regexp.Regexp
	once, after bool
	clients     []string // that it has hit
}

// RefuseCalls implements the interface of world.Target.RefuseCalls.
func (g process) RefuseCalls(f faults.Fault) (end func()) {
	if g.machine == nil {
		return nil
	}
	class, once := strings.CutPrefix(f.Class, "one-")
	class, after := strings.CutSuffix(class, "-answer")
	w, r := g.w, &refusal{Fault: f, server: g.name, kind: faults.RequestKind(class), text: wholeWords(f.Text), once: once, after: after}
	w.refusals, w.tap.Stores.Refuse = append(w.refusals, r), w.refuseStatement
	return func() {
		w.refusals = slices.DeleteFunc(w.refusals, func(x *refusal) bool { return x == r })
		if len(w.refusals) == 0 {
			w.tap.Stores.Refuse = nil
		}
	}
}

var firstIsWord, lastIsWord = regexp.MustCompile(`^\w`), regexp.MustCompile(`\w$`)

// wholeWords matches a text in any case and with any white space. So SET does not select HSET, nor COMMIT a column committed_at.
func wholeWords(text string) *regexp.Regexp {
	pattern := strings.Join(strings.Fields(regexp.QuoteMeta(strings.ToValidUTF8(text, ""))), `\s+`)
	if firstIsWord.MatchString(pattern) {
		pattern = `\b` + pattern
	}
	if lastIsWord.MatchString(pattern) {
		pattern += `\b`
	}
	return regexp.MustCompile("(?i)" + pattern)
}

// refusalsOf returns the faults that select a request. They spare the load, probes and checks, and programs that never start again.
func (w *World) refusalsOf(kind faults.RequestKind, client, server, text string) (list []*refusal) {
	isOnTrial := func(n *Node) bool {
		return n.name == client && n.machine != nil && !n.machine.Service.Dependency && n.machine.Service.Restart != Never
	}
	for _, r := range w.refusals {
		isSpent := r.once && len(r.clients) > 0
		if r.kind == kind && r.server == server && !isSpent && r.text.MatchString(text) && slices.ContainsFunc(w.nodes, isOnTrial) {
			list = append(list, r)
		}
	}
	return list
}

func (w *World) refused(r *refusal, client, request, errorName string) {
	if slices.Contains(r.clients, client) {
		return
	}
	r.clients = append(r.clients, client)
	if w.OnRefused != nil {
		w.OnRefused(Refused{r.Fault, client, r.server, request, errorName})
	}
}

// refuseStatement is wiretap.Stores.Refuse.
func (w *World) refuseStatement(s *wiretap.Statement) *wiretap.StoreError {
	for _, r := range w.refusalsOf(faults.StatementSent, s.Machine, s.Server, s.Text) {
		for _, e := range s.Errors() {
			if r.Error == e.Name || r.Error == faults.AnyError {
				w.refused(r, s.Machine, s.Kind(), e.Name)
				return &e
			}
		}
	}
	return nil
}

// proxy is the state of an accepted connection, for faults that respond as a proxy before an HTTP server does.
type proxy struct {
	client  string
	inCall  bool   // data has arrived since the server has last written
	status  string // replaces the next response
	refused bool   // the client has got an error and the end of the connection
}

// refusesCall reports whether data of the client must not reach the server.
func (l *link) refusesCall(b []byte) bool {
	p := &l.proxy
	begins := !p.inCall && !p.refused
	p.inCall = true
	if !begins || len(l.n.w.refusals) == 0 {
		return p.refused
	}
	request := methodAndPath(b)
	if all := l.n.w.refusalsOf(faults.CallRequest, p.client, l.n.name, withCondition(request, b)); request != "" && len(all) > 0 {
		r := all[0]
		path, _, _ := strings.Cut(request, "?")
		l.n.w.refused(r, p.client, path, r.Error)
		p.status = r.Error
		if !r.after {
			l.respondWithError()
		}
	}
	return p.refused
}

var conditionHeader = regexp.MustCompile(`(?im)^If-(None-)?Match:`)

// withCondition returns the text by which faults select a call. S3 has errors that only a conditional write can get.
func withCondition(request string, data []byte) string {
	headers, _, _ := bytes.Cut(data, []byte("\r\n\r\n"))
	if conditionHeader.Match(headers) {
		return "conditional " + request
	}
	return request
}

// refusesResponse reports whether data of the server must not reach the client.
func (l *link) refusesResponse(b []byte) bool {
	p := &l.proxy
	p.inCall = false
	if isInterim := bytes.HasPrefix(b, []byte("HTTP/1.1 100")); p.status != "" && !p.refused && !isInterim {
		l.respondWithError()
	}
	return p.refused
}

// respondWithError also ends the connection, so the rest of the request and of the true response can be dropped.
func (l *link) respondWithError() {
	code, _ := strconv.Atoi(l.proxy.status)
	reason := ""
	if codec := l.n.machine.Service.HTTP; codec != nil {
		reason = codec.StatusText(code)
	}
	l.proxy.refused = true
	l.send(clientlink.Message{Data: fmt.Appendf(nil, "HTTP/1.1 %d %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n", code, reason)})
	l.send(clientlink.Message{Kind: clientlink.End})
}
