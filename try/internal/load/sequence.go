package load

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/stores"
	"trial/try/internal/world"
)

// session is what a client knows after some steps.
type session struct {
	next    int               // step
	values  map[string]string // in JSON, by name
	cookies map[string]string
}

func (s session) clone() session { return session{s.next, maps.Clone(s.values), maps.Clone(s.cookies)} }

// setup is the session after the steps that run once. One sequence at a time tries them.
type setup struct {
	session
	waiting []*sequence // the first one is at work
}

// sequence is a unit of steps in progress.
type sequence struct {
	session
	t       *Traffic
	l       *spec.Load
	u       *Unit
	setup   *setup
	started time.Duration   // its first step
	began   time.Duration   // the current step
	written bool            // a step may have had an effect
	last    promise.Request // stands for the unit in promises
	noted   *spec.Load      // the latest step that noteVaried has got
}

// A step with Until is repeated in each pollEvery, by default for pollLimit.
const pollEvery, pollLimit = 500 * time.Millisecond, time.Minute

func (t *Traffic) sendSteps(l *spec.Load, u *Unit) {
	if t.setups[u.load] == nil {
		t.setups[u.load] = &setup{session: session{values: map[string]string{}, cookies: map[string]string{}}}
	}
	t.requests++
	s := &sequence{t: t, l: l, u: u, setup: t.setups[u.load], started: t.w.Now()}
	s.begin()
}

func (s *sequence) begin() {
	s.session = s.setup.clone()
	if s.step().Once {
		s.setup.waiting = append(s.setup.waiting, s)
	}
	if len(s.setup.waiting) <= 1 {
		s.schedule()
	}
}

// leaveSetup lets the sequences go on that have waited for this one.
func (s *sequence) leaveSetup() {
	others := s.setup.waiting[1:]
	s.setup.waiting = nil
	for _, other := range others {
		other.begin()
	}
}

func (s *sequence) step() *spec.Load { return s.l.Steps[s.next] }

func (s *sequence) schedule() {
	s.began = s.t.w.Now() + s.step().Wait
	s.t.w.At(s.began, s.send)
}

// fill replaces the placeholders of a text. escape keeps a value of a response from ending its string or its part of a path.
func (s *sequence) fill(text string, escape func(string) string) string {
	part := s.l
	if s.next < len(s.l.Steps) {
		part = s.step()
	}
	own := s.t.valuesOf(part, s.u)
	return spec.Fill(text, func(name string) (string, bool) {
		plain, typed := strings.CutSuffix(name, spec.AsJSON)
		switch value := s.values[plain]; {
		case value == "":
			return own(name)
		case typed:
			return value, true
		default:
			return escape(spec.PartOf(value).Text), true
		}
	})
}

func asItIs(text string) string { return text }

func inURL(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

func inJSON(text string) string {
	text = spec.Quoted(text)
	return text[1 : len(text)-1]
}

func (s *sequence) fillPart(p spec.Part) spec.Part {
	if bare := strings.TrimSpace(spec.Placeholder.ReplaceAllString(p.Text, "1")); strings.IndexAny(bare, "{[") == 0 {
		return spec.TextPart(s.fill(p.Text, inJSON))
	}
	return spec.TextPart(s.fill(p.Text, asItIs))
}

func (s *sequence) send() {
	step := s.step()
	x := spec.Template{Key: s.fillPart(step.Templates[0].Key), Value: s.fillPart(step.Templates[0].Value)}
	for _, h := range step.Templates[0].Headers {
		x.Headers = append(x.Headers, spec.Header{Name: h.Name, Value: s.fillPart(h.Value)})
	}
	x = s.t.changed(step, s.u, x)
	switch {
	case step.Topic != "":
		s.awaitRecord(s.t.produce(step, s.t.encode(step, s.u, x), s.u))
	case step.SQL != "":
		s.sendSQL(step)
	default:
		s.sendRequest(step, x)
	}
}

func (s *sequence) awaitRecord(sent SentRecord) {
	switch t := s.t; {
	case sent.OK():
		x := t.w.Decoded(sent.Record())
		t.acknowledge(s.u, sent.Topic, x)
		s.succeed(promise.Request{Body: x.Value}, world.Response{})
	case sent.Done():
		s.fail(UnitUnknown, sent.Err)
	default:
		t.w.At(t.w.Now()+world.Tick/5, func() { s.awaitRecord(sent) })
	}
}

func (s *sequence) sendRequest(step *spec.Load, x spec.Template) {
	t, to := s.t, s.t.w.Services[step.Service].Pick(s.u.index+s.u.replica)
	if step.Value == "" && step.Reads() {
		x.Value = spec.Part{}
	}
	q := promise.Request{To: to.Name(), Body: x.Value.Text, Headers: map[string]string{}}
	for _, h := range x.Headers {
		q.Headers[h.Name] = h.Value.Text
	}
	if len(s.cookies) > 0 {
		x.Headers = append(x.Headers, spec.Header{Name: "Cookie", Value: spec.TextPart(strings.Join(slices.Sorted(maps.Values(s.cookies)), "; "))})
	}
	s.noteVaried(q)
	t.w.Request(to, step.Request, s.fill(step.Request, inURL), x, func(resp world.Response, err error) {
		for _, c := range resp.Cookies {
			s.cookies[c.Name] = c.Name + "=" + c.Value
		}
		q.Status = resp.Status
		switch err = cmp.Or(err, s.objection(resp)); {
		case err == nil:
			s.succeed(q, resp)
		case step.Until != nil && t.w.Now() < s.began+cmp.Or(step.Timeout, pollLimit):
			t.w.At(t.w.Now()+pollEvery, s.send)
		default:
			s.fail(resultOfRequest(0, err), err)
		}
	})
}

// noteVaried keeps the request of the current step for a story, if it is varied.
func (s *sequence) noteVaried(q promise.Request) {
	if s.noted != s.step() { // a step with Until repeats its request
		s.noted = s.step()
		q.Number, q.From, q.Sent = s.u.Number, spec.ClientNode, s.t.w.Now()
		s.t.noteVaried(s.step(), s.u, q.Record)
	}
}

// objection returns why a response is no success of the step, or nil.
func (s *sequence) objection(resp world.Response) error {
	if resp.Status/100 != 2 && !slices.Contains(s.step().Statuses, resp.Status) {
		return fmt.Errorf("status %d", resp.Status)
	}
	for _, p := range s.step().Until {
		if got, want := p.From(resp.Header, resp.Body), s.fill(p.Text, asItIs); got == "" || got != want && spec.PartOf(got).Text != want {
			return fmt.Errorf("%s did not become %s", cmp.Or(p.Field, p.Header, "the body"), p.Text)
		}
	}
	return nil
}

func (s *sequence) succeed(q promise.Request, resp world.Response) {
	step := s.step()
	for _, p := range step.Take {
		value := p.From(resp.Header, resp.Body)
		if value == "" || value == "null" {
			s.fail(UnitUnknown, fmt.Errorf("the response has no %s for {{%s}}", cmp.Or(p.Field, p.Header, "body"), p.Text))
			return
		}
		s.values[p.Text] = value
	}
	if s.next == s.l.LastWrite() {
		q.Sent, q.Answered = s.began, s.t.w.Now()
		s.last = q
	}
	s.written = true
	s.next++
	if s.next == len(s.l.Steps) {
		s.end(UnitAcked, "")
		return
	}
	s.schedule()
	if step.Once {
		s.setup.session = s.clone()
	}
	if step.Once && !s.step().Once {
		s.leaveSetup()
	}
}

// fail ends the sequence with the result of its current step. A read that fails after the last write takes nothing back.
func (s *sequence) fail(result UnitResult, err error) {
	why := fmt.Sprintf("%s: %v", s.step().Place, err)
	if s.next > s.l.LastWrite() {
		result = UnitAcked
	} else if s.written {
		result = UnitUnknown
	}
	if result == UnitAcked && s.t.w.Round() == 0 {
		step := s.step()
		subject := "step " + cmp.Or(step.Request, step.SQL) + " of " + step.Service
		s.t.failedReads = xslices.AppendNew(s.t.failedReads, verdict.Shortfall{Code: "read-fails", Subject: subject, Text: why + ", even without faults"})
	}
	s.end(result, why)
	if s.step().Once {
		s.leaveSetup()
	}
}

func (s *sequence) end(result UnitResult, why string) {
	t, q := s.t, s.last
	q.Number, q.From, q.Key = s.u.Number, spec.ClientNode, s.fill(cmp.Or(s.l.Key, "{{id}}"), asItIs)
	q.Ordering = t.ordering(s.u, s.fill(cmp.Or(s.l.Key, "{{key}}"), asItIs), s.started)
	t.requests, t.Tried[spec.Requests] = t.requests-1, append(t.Tried[spec.Requests], q.Record())
	if result == UnitAcked {
		t.acknowledge(s.u, spec.Requests, q.Record())
	}
	s.t.endUnit(s.u, result, why)
}

// AwaitsIDs reports whether a unit in progress may still tell the id of an effect that has already happened.
func (t *Traffic) AwaitsIDs() bool { return t.requests > 0 && len(t.setups)+len(t.commanders) > 0 }

// sendSQL runs the statements of a step as one transaction, with the database's own client on its machine.
func (s *sequence) sendSQL(step *spec.Load) {
	t, m := s.t, s.t.w.Services[step.Service].Pick(0)
	store, found := t.w.StoreOn(m)
	if !m.Ready() || !found || !store.HasSQL() {
		s.fail(UnitRefused, fmt.Errorf("%s runs neither PostgreSQL nor MySQL", m.Name()))
		return
	}
	escapes := []string{"'", "''"}
	if store.Kind == stores.MySQL {
		escapes = append(escapes, `\`, `\\`)
	}
	sql := s.fill(step.SQL, strings.NewReplacer(escapes...).Replace)
	q := promise.Request{To: m.Name(), Body: sql}
	s.noteVaried(q)
	if store.Kind == stores.MySQL { // psql makes a transaction by itself
		sql = "begin; " + strings.TrimRight(sql, "; \n") + "\n; commit"
	}
	ended := false
	end := func(lines []string, err error) {
		switch {
		case ended:
		case err != nil:
			s.fail(UnitUnknown, err)
		default:
			s.succeed(q, world.Response{Body: cmp.Or(lines...)})
		}
		ended = true
	}
	m.TryExec(store.Statement(step.Database, sql), end)
	t.w.At(t.w.Now()+world.LongestQuery, func() { end(nil, fmt.Errorf("the statement did not finish within %v", world.LongestQuery)) })
}
