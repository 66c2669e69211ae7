package faults

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/faults/catalog"
)

// Parse parses a schedule: one fault a line, without empty lines and lines that start with #. An error
// contains the line, the reason, and an example that would be valid.
func Parse(text string) (Schedule, error) {
	var s Schedule
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		f, err := ParseFault(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
		s = append(s, f)
	}
	return s, nil
}

// ParseFault parses one line of a schedule, such as "2.1s kill leader of t-0 for 3s" or "after 3 acks
// of t-0: kill leader of t-0 for 3s".
func ParseFault(line string) (Fault, error) {
	f, err := parseLine(line)
	if err != nil {
		return Fault{}, fmt.Errorf("fault %q: %w", line, err)
	}
	return f, nil
}

// ParseTargets parses the nodes of one side of a fault, such as "n1, leader of t-0".
func ParseTargets(side string) ([]Target, error) {
	p := parser{words: words(side)}
	ts, err := p.targets()
	if err != nil {
		return nil, err
	} else if len(p.words) > 0 {
		return nil, fmt.Errorf("%q is not expected here", p.words[0])
	}
	return ts, noVolumes(ts, "this")
}

func parseLine(line string) (f Fault, err error) {
	if !startsWithTrigger(line) {
		p := parser{words: words(line)}
		if err := p.instant(&f); err != nil {
			return f, err
		}
		return f, p.fault(&f)
	}
	anchor, rest, ok := strings.Cut(line, ":")
	if !ok {
		return f, fmt.Errorf("a colon must follow the trigger, as in: after 3 acks of t-0: kill leader of t-0 for 3s")
	}
	if err := parseTrigger(anchor, &f); err != nil {
		return f, err
	}
	p := parser{words: words(rest)}
	return f, p.fault(&f)
}

// word matches a text in double quotes, a comma, a bar, an arrow, or anything else up to one of these three or white space.
var word = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[,|>]|[^\s\v\x85\pZ,|>]+`)

func words(line string) []string { return word.FindAllString(line, -1) }

type parser struct {
	words []string
}

func (p *parser) peek() string {
	if len(p.words) == 0 {
		return ""
	}
	return p.words[0]
}

func (p *parser) next() string {
	w := p.peek()
	if len(p.words) > 0 {
		p.words = p.words[1:]
	}
	return w
}

func (p *parser) instant(f *Fault) error {
	at, err := clock.Parse(p.next())
	if err != nil {
		return fmt.Errorf("a fault begins with a time (2.1s) or with a trigger (after 3 acks of t-0:): %w", err)
	}
	if at < 0 {
		return fmt.Errorf("the time %v is before the start of the run", at)
	}
	f.At = clock.Instant(at)
	return nil
}

func (p *parser) fault(f *Fault) (err error) {
	f.Action = Action(p.next())
	d := catalog.Of(f.Action)
	if d.Name == "" {
		if startsWithTrigger(string(f.Action)) {
			return fmt.Errorf("the trigger must be at the start of the line; for an event after a given time, write: after %v, when n2 leads t-0: kill n1 for 3s", f.At)
		}
		return fmt.Errorf("unknown action %q; known are %s", f.Action, joinWords(Actions()))
	}
	if d.Syntax.Has(catalog.Class) {
		f.Class = p.next()
		if err := p.refusedText(f); err != nil {
			return err
		}
		if strings.TrimSuffix(f.Class, "s") == timerWord {
			return fmt.Errorf("%s delays requests; for timers write: %s election of n1 by 0.8s for 5s", f.Action, LateTimer)
		}
		if d.Syntax.Has(catalog.Error) {
			p.refusedPart(f)
		}
		if f.Class == "" || p.next() != f.preposition() {
			if d.Syntax.Has(catalog.Error) {
				return errRefuseSyntax
			}
			return fmt.Errorf("%s needs a request class and a node, as in: %s heartbeat from n1 for 4s", f.Action, f.Action)
		}
	}
	if d.Syntax.Has(catalog.Permission) {
		if err := p.permission(f); err != nil {
			return err
		}
	}
	if d.Syntax.Has(catalog.TimerClass) {
		if err := p.timerClass(f); err != nil {
			return err
		}
	}
	p.fileKind(f)
	if f.Left, err = p.targets(); err != nil {
		return err
	}
	_, err = p.request(f)
	if err != nil {
		return err
	}
	if d.Syntax.Has(catalog.Error) {
		err = p.errorName(f)
	} else if d.Syntax.Has(catalog.Change) {
		err = p.change(f)
	} else {
		err = p.moment(f)
	}
	if err != nil {
		return err
	}
	if err := p.right(f, d); err != nil {
		return err
	}
	if d.Target != catalog.Disk {
		if err := noVolumes(slices.Concat(f.Left, f.Right), string(f.Action)); err != nil {
			return err
		}
	}
	return p.durations(f, d)
}

func (p *parser) right(f *Fault, d *catalog.Fault) (err error) {
	sep := p.peek()
	switch {
	case d.Target == catalog.Link && (sep == "|" || sep == ">" && d.Syntax.Has(catalog.OneWay)):
		p.next()
		f.OneWay = sep == ">"
		f.Right, err = p.targets()
	case d.Target == catalog.Link:
		err = fmt.Errorf("%s needs two sides, as in: %s n1 | n2, n3", f.Action, f.Action)
	case sep == "|" || sep == ">":
		err = fmt.Errorf("%s has one side only", f.Action)
	}
	return err
}

func (p *parser) targets() ([]Target, error) {
	var out []Target
	for {
		vs, err := p.volume()
		if err != nil {
			return nil, err
		}
		t, err := p.target()
		if err != nil {
			return nil, err
		}
		t.Volumes = vs
		out = append(out, t)
		if p.peek() != "," {
			return out, nil
		}
		p.next()
	}
}

// noVolumes returns an error if a target names a disk, for faults that affect whole nodes.
func noVolumes(ts []Target, what string) error {
	if slices.ContainsFunc(ts, func(t Target) bool { return t.Volumes != 0 }) {
		return fmt.Errorf("%s applies to nodes, not to single volumes; remove the volume", what)
	}
	return nil
}

// volume parses "volume 1 of" at the start of a target, if it is there.
func (p *parser) volume() (Volumes, error) {
	if p.peek() != "volume" {
		return 0, nil
	}
	p.next()
	n, err := strconv.ParseUint(p.next(), 10, 16)
	if err != nil || p.next() != "of" {
		return 0, fmt.Errorf("a volume needs its number, counted from 0, and its node, as in: volume 1 of n2")
	}
	return Volume(int(n)), nil
}

func (p *parser) target() (t Target, err error) {
	w := p.next()
	if w == "" || w == "|" || w == ">" || w == "," || endsTarget(w) {
		return t, fmt.Errorf("a target is missing; write a node (n1), %s of t-0, %s of t-0, %s, %s, %s or %s 1",
			Leader, Follower, Controller, Rest, Everyone, Service)
	}
	t.Node = w
	if w == Zone {
		if t.Of = p.next(); t.Of == "" || slices.Contains([]string{",", "|", ">"}, t.Of) || endsTarget(t.Of) {
			return t, fmt.Errorf("the name of the zone is missing, as in: zone a")
		}
	}
	if w == Service { // without a number it is the name of a client
		if next := p.peek(); isServiceNumber(next) {
			t.Of = p.next()
			return t, nil
		} else if next != "" && !endsTarget(next) && !slices.Contains([]string{",", "|", ">", "of"}, next) {
			return t, fmt.Errorf("%q is not the number of a service, counted from 1, as in: service 2", next)
		}
	}
	if w != Zone && p.peek() == "of" {
		p.next()
		if t.Of = p.next(); t.Of == "" {
			return t, fmt.Errorf("%s needs a partition, as in: %s of t-0", w, w)
		}
	}
	if needsOf := w == Leader || w == Follower; w != Zone && needsOf != (t.Of != "") {
		return t, fmt.Errorf("target %q: only %s and %s take, and need, a partition, as in: %s of t-0", t, Leader, Follower, Leader)
	}
	return t, nil
}

// endsTarget reports whether a word begins the part of a fault after its targets.
func endsTarget(w string) bool {
	return slices.Contains([]string{"for", "by", untilWord, string(Before), string(After), string(Between)}, w)
}

func (p *parser) durations(f *Fault, d *catalog.Fault) error {
	for len(p.words) > 0 {
		isMoment, err := p.request(f)
		if !isMoment && p.peek() == untilWord {
			p.next()
			isMoment, err = true, p.untilMoment(f)
		}
		if err != nil {
			return err
		} else if isMoment {
			continue
		}
		var to *clock.Duration
		w := p.next()
		switch {
		case w == "for" && d.Syntax.Has(catalog.For) && f.For == 0:
			to = &f.For
		case w == "by" && d.Syntax.Has(catalog.By) && f.By == 0:
			to = &f.By
		default:
			return fmt.Errorf("%q is not expected here", w)
		}
		span, err := clock.Parse(p.next())
		if err != nil {
			return err
		}
		if span <= 0 {
			return fmt.Errorf("%q needs a duration above zero", w)
		}
		*to = span
	}
	if d.Syntax.Has(catalog.For) && f.Longest() == 0 {
		return fmt.Errorf("%s needs a duration, as in: for 3s", f.Action)
	}
	if d.Syntax.Has(catalog.By) && !d.Syntax.Has(catalog.Change) && f.By == 0 {
		return fmt.Errorf("%s needs a delay, as in: by 20ms", f.Action)
	}
	return nil
}
