package spec

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/compare"
	"trial/sim/service/formula"
	"trial/sim/service/promise"
)

// Promise is what a service guarantees.
type Promise struct {
	Place
	Kind promise.Kind
	From string // a topic, or Requests
	By   Selector
	// Where, if it is not nil, selects the records for which the promise holds.
	Where *ItemFormula

	// The effects are one of these.
	Topic string
	Ends  []Ending
	Calls *string        // to the endpoint, whose path begins with this
	Lines *regexp.Regexp // of the output of programs
	Rows  []string       // that this command prints

	On string // the service of Lines and Rows
	// EachInstance checks the rows of each instance separately, instead of all rows together.
	EachInstance bool `json:",omitempty"`
	As           Selector
	DeadLetter   string
	Within       time.Duration
	// Unless has the kinds and families of faults under which the promise need not hold.
	Unless []string

	Rules compare.Rules // of SameResult
	Statement
}

// Requests is the value of Promise.From for the requests that got a status of 2xx.
const Requests = "requests"

// Kinds are all kinds of promises.
var Kinds = append([]promise.Kind{
	promise.AtLeastOnce, promise.Once, promise.AtMostOnce, promise.InOrderByKey, promise.Within, promise.NoCrashLoop, promise.NoEndlessRebalancing,
	Linearizable,
}, ResultKinds...)

// Linearizable is the guarantee that the operations which clients print are those of a linearizable key-value store.
const Linearizable promise.Kind = "Linearizable"

// Name returns the name of a kind in files and flags: at-least-once for AtLeastOnce.
func Name(k promise.Kind) string {
	var b strings.Builder
	for i, r := range k {
		if unicode.IsUpper(r) && i > 0 {
			b.WriteByte('-')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

// ParseKind parses the name of a kind, in the form of files or in that of Go.
func ParseKind(name string) (promise.Kind, error) {
	plain := strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.TrimPrefix(name, "exactly"))
	if i := slices.IndexFunc(Kinds, func(k promise.Kind) bool { return strings.EqualFold(string(k), plain) }); i >= 0 {
		return Kinds[i], nil
	}
	return "", fmt.Errorf("unknown guarantee %q; use %s", name, phrase.List(xslices.Map(Kinds, Name), "or"))
}

// Selector selects the id of a record or of an effect. The zero value is the default.
type Selector struct {
	Text string
	ID   func(promise.Record) string `json:"-"`
}

// ParseSelector parses "key", "value", "header NAME" or "field PATH". A colon may replace the space.
func ParseSelector(text string) (Selector, error) {
	what, name := strings.TrimSpace(text), ""
	if i := strings.IndexAny(what, " :="); i >= 0 {
		what, name = what[:i], strings.TrimSpace(what[i+1:])
	}
	id := map[string]func(promise.Record) string{
		"key": promise.Key, "value": promise.Value, "header": promise.Header(name), "field": promise.Field(strings.TrimPrefix(name, "$.")),
	}[what]
	if id == nil || (name == "") != (what == "key" || what == "value") {
		return Selector{}, fmt.Errorf("%q is not an id location; write key, value, header NAME or field PATH, as in \"field order.id\"", text)
	}
	return Selector{strings.TrimSpace(what + " " + name), id}, nil
}

// HasEffects reports whether a kind compares records with effects.
func HasEffects(k promise.Kind) bool {
	return k != promise.NoCrashLoop && k != promise.NoEndlessRebalancing && k != Linearizable && !IsAboutResult(k)
}

func (p *Promise) fromTopic() string {
	if p.From == Requests {
		return ""
	}
	return p.From
}

// Target names the effects.
func (p *Promise) Target() string {
	switch {
	case p.Calls != nil:
		return strings.TrimSpace("calls " + *p.Calls)
	case p.Ends != nil:
		return phrase.List(xslices.Map(p.Ends, Ending.String), "or")
	case p.Lines != nil:
		return "lines"
	case p.Rows != nil:
		return "rows"
	}
	return p.Topic
}

func (p *Promise) String() string {
	text := Name(p.Kind)
	if p.Kind == promise.Within {
		text += " " + p.Within.String()
	}
	if IsAboutResult(p.Kind) {
		text = p.aboutResult()
	} else if HasEffects(p.Kind) {
		text += fmt.Sprintf(" from %s to %s", p.From, p.Target())
	} else {
		return text
	}
	if p.EachInstance {
		text += " of each instance"
	}
	if p.Where != nil {
		text += " where " + p.Where.Text
	}
	if len(p.Unless) > 0 {
		text += " unless " + phrase.List(p.Unless, "or")
	}
	return text
}

func (s *Spec) completePromises() error {
	s.addDefaultPromise()
	var all []*Promise
	for _, p := range s.Promises {
		if p.Kind != promise.Within || p.Target() != "" {
			all = append(all, p)
			continue
		}
		known := len(all) // a time alone applies to the effects of the other promises
		for _, o := range s.Promises {
			like := *o
			like.Place, like.Kind, like.Within = p.Place, p.Kind, p.Within
			if !IsAboutResult(o.Kind) && o.Target() != "" && !slices.ContainsFunc(all[known:], func(x *Promise) bool { return x.String() == like.String() }) {
				all = append(all, &like)
			}
		}
		if len(all) == known {
			return p.Errorf("within needs an output to wait for: add another guarantee, or give it a topic")
		}
	}
	s.Promises = all
	for _, p := range all {
		if err := s.completePromise(p); err != nil {
			return err
		}
	}
	return nil
}

func (s *Spec) completePromise(p *Promise) error {
	if IsAboutResult(p.Kind) {
		return s.completeResultPromise(p)
	} else if !HasEffects(p.Kind) {
		return nil
	}
	if err := p.checkUnless(); err != nil {
		return err
	}
	var sources []string
	for _, l := range s.Loads {
		sources = xslices.AppendNew(sources, l.Source())
	}
	if p.From == "" && len(sources) == 1 {
		p.From = sources[0]
	}
	switch n := xslices.Count([]bool{p.Topic != "", p.Ends != nil, p.Calls != nil, p.Lines != nil, p.Rows != nil}, func(b bool) bool { return b }); {
	case n != 1:
		return p.Errorf("%s needs exactly one kind of output: topic, calls, lines, rows or ends", Name(p.Kind))
	case p.EachInstance && p.Rows == nil:
		return p.Errorf("each: needs rows: with a command that prints the data of one instance")
	case p.EachInstance && s.Service(p.On) != nil && len(s.Service(p.On).Machines()) == 1:
		return p.Errorf("each: checks the instances of one service, and %s has only one; for separate services, write the guarantee once for each", p.On)
	case p.From == "":
		return p.Errorf("%s needs from: with a topic or %s", Name(p.Kind), Requests)
	case p.From == Requests && !slices.Contains(sources, Requests):
		return p.Errorf("the workload has no requests; add one with service: and request:")
	case p.From == p.DeadLetter:
		return p.Errorf("each record of topic %s would be its own dead letter, so the guarantee checks nothing; name another topic for dead letters, or none", p.From)
	case p.From == p.Topic || slices.Contains(p.Ends, Ending{Topic: p.From}):
		return p.Errorf("the input and the output are both in topic %s, so the guarantee checks nothing", p.From)
	case p.Kind == promise.Within && p.Within <= 0:
		return p.Errorf("within needs a time, such as 2m")
	case p.Kind == promise.InOrderByKey && p.From == Requests && !slices.ContainsFunc(s.Loads, func(l *Load) bool { return l.Topic == "" && (l.HasKey() || l.IsCommand()) }):
		return p.Errorf(`the requests have no key whose order could be checked; put {{key}} in their path, headers or body, as in body: {id: "{{id}}", account: "{{key}}"}`)
	case p.On != "":
		return cmp.Or(s.needService(p.Place, p.On), s.CheckPlaceholders(p.Place, p.Rows...))
	case p.Rows != nil && len(s.Services) > 1:
		return p.Errorf("rows needs on: with the service on whose machines the command runs")
	case p.Rows != nil:
		p.On = s.Services[0].Name
	}
	return s.CheckPlaceholders(p.Place, p.Rows...)
}

// ItemFormula is an expression about a record, a request, a call or a row.
type ItemFormula = formula.Formula[formula.Item]

// Ending is one of several ways in which a record may end: as a record of a topic that meets a condition, which may be nil.
type Ending struct {
	Topic string
	Where *ItemFormula
}

func (e Ending) String() string {
	if e.Where == nil {
		return e.Topic
	}
	return fmt.Sprintf("%s (%s)", e.Topic, e.Where.Text)
}

// HasOneEnd reports whether a record may repeat its end, but not reach another one.
func (p *Promise) HasOneEnd() bool { return p.Ends != nil && p.Kind == promise.AtLeastOnce }

// exceptions are the values of Promise.Unless. They are classes of single faults, so that a replay line and a shrunk failure
// mean the same as the situation that they come from.
var exceptions = []string{
	service.Crashes, service.Deployments, service.Network, service.Brokers,
	string(service.Ends), string(service.PeerFails), string(service.Refusals), string(service.Load), string(service.Operations), string(service.Time),
	string(service.OddInput),
}

func (p *Promise) checkUnless() error {
	for _, word := range p.Unless {
		if !slices.Contains(exceptions, word) {
			return p.Errorf("unless: %q is not a kind or family of single faults; write %s", word, phrase.List(exceptions, "or"))
		}
	}
	return nil
}

// EffectsKey is equal for the promises that have the same effects.
func (p *Promise) EffectsKey() string {
	return fmt.Sprintf("%s %v %q %s", p.Target(), p.Lines, p.Rows, p.On)
}

// IDOf returns the selector of the records of a promise. Without "by", a tombstone has only its key.
func (s *Spec) IDOf(p *Promise) Selector {
	if p.By.ID != nil {
		return p.By
	}
	find := generatedIDs()
	for _, l := range s.Loads {
		sharesKeys := !l.OwnKeys || p.Kind == promise.InOrderByKey && l.Steps != nil && usesKey(l.Key) // otherwise the key of steps is their id
		if p.From == l.Source() && sharesKeys {
			return Selector{"{{id}} or value", func(r promise.Record) string { return cmp.Or(find(r.Value), r.Value, r.Key) }}
		}
	}
	return Selector{"key", func(r promise.Record) string { return cmp.Or(r.Key, find(r.Value), r.Value) }}
}

// generatedIDs returns a function that finds the id in a value, and remembers it. The story of each accepted loss asks for all ids again.
func generatedIDs() func(value string) string {
	var mu sync.Mutex
	ids := map[string]string{}
	return func(value string) string {
		mu.Lock()
		defer mu.Unlock()
		id, isKnown := ids[value]
		if !isKnown {
			id = GeneratedID.FindString(value)
			ids[value] = id
		}
		return id
	}
}

// ExceptsCrashes reports whether a kill suspends the promise.
func (p *Promise) ExceptsCrashes() bool {
	return slices.Contains(p.Unless, service.Crashes) || slices.Contains(p.Unless, string(service.Ends))
}
