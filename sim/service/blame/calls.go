package blame

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// CommitLine is the code of a finding that only names the line of a commit.
const CommitLine = "commit"

// The methods that make each kind of request, in lower case and without underscores.
// If you add a method to commits or marks, check that commitWords matches it. locateRelease skips all other lines.
var (
	commits = regexp.MustCompile(`^(commit(sync|async|records|(marked|uncommitted)?offsets\w*|message\w*)?|sendoffsets\w*|add\w+totxn|end)$`)
	marks   = regexp.MustCompile(`^(storeoffsets?|storemessage|offsetsstore|resolveoffset|ack|acknowledge|mark(acks|commit\w+|message|offset))$`)
	closes  = regexp.MustCompile(`^(close\w*|disconnect|unsubscribe)$`)
	methods = map[ledger.Medium]*regexp.Regexp{
		ledger.BySend:      regexp.MustCompile(`^(send(andwait|batch|messages?)?|(try)?produce(sync)?|publish|writemessages|input)$`),
		ledger.ByCall:      regexp.MustCompile(`^(post\w*|put|patch|request|urlopen|fetch|send|do)$`),
		ledger.ByStatement: regexp.MustCompile(`^(exec\w*|query\w*|save|insert\w*|update\w*)$`),
	}
)

// Objects of databases also have the methods commit and close, and spans have end.
var (
	kafkaType    = regexp.MustCompile(`(?i)kafka|cimpl|consumer|producer|faust|quixstreams|kgo|sarama`)
	databaseName = regexp.MustCompile(`(?i)(db|conn\w*|session|tx|trx|cursor|cur|database|uow|client|pool)\.\w+$`)
)

func method(call string) string {
	return strings.ToLower(strings.ReplaceAll(call[strings.LastIndexByte(call, '.')+1:], "_", ""))
}

// calls reports whether an event is a call of one of some methods.
func calls(e *linux.CodeEvent, methods *regexp.Regexp) bool {
	return e.Kind == linux.Called && slices.ContainsFunc(strings.Fields(e.Call), func(call string) bool { return methods.MatchString(method(call)) })
}

// callsKafka is calls for the objects of a Kafka client. Receiver is only that of the first call in a statement.
func callsKafka(e *linux.CodeEvent, methods *regexp.Regexp) bool {
	for i, call := range strings.Fields(e.Call) {
		isKafka := len(method(call)) > len("commit") || !databaseName.MatchString(call) && method(call) != "end"
		if i == 0 && e.Receiver != "" {
			isKafka = kafkaType.MatchString(e.Receiver)
		}
		if isKafka && e.Kind == linux.Called && methods.MatchString(method(call)) {
			return true
		}
	}
	return false
}

// sole returns the last one of some events, or nil if their stacks differ.
func sole(events []*linux.CodeEvent) *linux.CodeEvent {
	if len(events) == 0 || slices.ContainsFunc(events, func(e *linux.CodeEvent) bool { return !slices.Equal(e.Frames, events[0].Frames) }) {
		return nil
	}
	return events[len(events)-1]
}

// best returns the events with the strongest evidence for a record, and that evidence. It leaves out those of other records.
func best(events []*linux.CodeEvent, r promise.Record, id string) (list []*linux.CodeEvent, top evidence) {
	top = none
	for _, e := range events {
		own := none
		if r.Topic != "" {
			own = evidenceOf(e, r, id)
		}
		if own > top {
			list, top = nil, own
		}
		if own == top {
			list = append(list, e)
		}
	}
	return list, top
}

func oneThread(events []*linux.CodeEvent) bool {
	return !slices.ContainsFunc(events, func(e *linux.CodeEvent) bool { return e.Thread != events[0].Thread })
}

// promptly is the time in which a library sends a request after the call, also if it must connect first.
const promptly = time.Second

// callOf returns the call that has made a request, or nil.
func (x *inquiry) callOf(a identity.Act) *linux.CodeEvent {
	command := regexp.MustCompile(`^` + regexp.QuoteMeta(strings.ToLower(strings.ToValidUTF8(a.Text[:min(len(a.Text), 20)], ""))) + `$`) // of Redis
	matches := func(e *linux.CodeEvent) bool {
		if a.Via == ledger.ByStatement && !a.Writes && method(e.Call) == "executeupdate" {
			return false
		}
		return calls(e, methods[a.Via]) || calls(e, command)
	}
	list, evidence := best(xslices.Filter(x.between(a.Machine, a.From, a.At), matches), a.Record, a.ID)
	if len(list) == 0 || x.muted(a.Machine, a.From, a.At, matches) {
		return nil
	}
	latest := list[len(list)-1]
	switch {
	case evidence == none && a.At > latest.At+promptly:
		return nil
	case a.Via == ledger.BySend: // a producer queues records, so the order of the calls does not tell
		return sole(list)
	case evidence >= named || a.Via == ledger.ByStatement && oneThread(list) && (len(list) == 1 || list[len(list)-2].At < latest.At):
		return latest
	}
	return sole(list)
}

// muted reports whether a line with one of some calls may have had no events between two times.
func (r *Run) muted(machine string, from, to time.Duration, matches func(*linux.CodeEvent) bool) bool {
	events := r.between(machine, 0, to)
	for i, m := range events {
		isAt := func(e *linux.CodeEvent) bool {
			return matches(e) && (e.Place == m.Place || e.Call == m.Place.Function)
		}
		if m.Kind == linux.Muted && m.Until >= from && last(events[:i], isAt) != nil {
			return true
		}
	}
	return len(r.Events) >= linux.KeptEvents && r.Events[0].At > from
}

// releaseCall returns the call that has asked for the release, or nil. asked reports whether any call may have.
func (x *inquiry) releaseCall() (e *linux.CodeEvent, role Role, asked bool) {
	release := x.Release
	events := x.between(release.Machine, x.From, release.At)
	isMark := func(e *linux.CodeEvent) bool { return callsKafka(e, marks) }
	isCommit := func(e *linux.CodeEvent) bool { return callsKafka(e, commits) }
	if x.muted(release.Machine, x.From, release.At, func(e *linux.CodeEvent) bool { return isMark(e) || isCommit(e) }) {
		return nil, "", true
	}
	marked, committed := xslices.Filter(events, isMark), xslices.Filter(events, isCommit)
	own, _ := best(marked, x.Record, x.ID)
	if len(own) == 0 { // the mark of a later record passes this one
		own = marked
	}
	if e := sole(own); e != nil && len(e.Frames) > 0 {
		return e, Acknowledgement, true
	}
	since := xslices.Filter(committed, func(e *linux.CodeEvent) bool { return e.At > release.Before })
	own, evidence := best(committed, x.Record, x.ID)
	switch {
	case sole(committed) != nil:
		e = sole(committed)
	case evidence == position && sole(own) != nil && own[0].At > release.Before:
		e = sole(own)
	default:
		e = sole(since)
	}
	return e, Commit, len(marked)+len(committed) > 0
}

// LastCommit returns the line at which a machine last marked a record as processed, or else committed, as in main.go:36. It
// returns "" if no event by that time shows one.
func LastCommit(events []linux.CodeEvent, machine string, by time.Duration) string {
	own := (&Run{Events: events}).between(machine, 0, by)
	is := func(methods *regexp.Regexp) *linux.CodeEvent {
		return last(own, func(e *linux.CodeEvent) bool { return len(e.Frames) > 0 && callsKafka(e, methods) })
	}
	e := is(marks)
	if c := is(commits); e == nil || c != nil && c.At >= by-promptly && c.At > e.At { // a commit that has just been sent says more
		e = c
	}
	if e == nil {
		return ""
	}
	return fmt.Sprint(path.Base(e.Frames[0].Path), ":", e.Frames[0].Line)
}

// marked names the record that a call has marked, as far as its variables show it.
func (x *inquiry) marked(e *linux.CodeEvent) string {
	r := e.Record
	switch {
	case r == nil || r.Topic != x.Record.Topic || int(r.Partition) != x.Record.Partition || r.Offset < x.Record.Offset:
		return "a record"
	case r.Offset > x.Record.Offset:
		return "a later record"
	}
	return "the record or a later one"
}

// releaseWords name a release, and the setting by which a library makes it alone.
var releaseWords = map[ledger.Medium]struct {
	noun    string
	setting identity.Setting
}{ledger.ByCommit: {"commit", identity.AutoCommit}, ledger.ByAcknowledgement: {"acknowledgement", identity.ImplicitAcknowledgement}}

// releaseBehaviour returns how a library commits or acknowledges by itself, or nil. Its advice is to wait for the work, which helps
// only if the run shows that the work was still going on.
func (x *inquiry) releaseBehaviour(s identity.Setting, class string) *Behaviour {
	b := x.behaviour(x.Release.Machine, s, class)
	if b != nil && !x.Release.Early {
		b.advice = nil
	}
	return b
}

// release says where the commit or the acknowledgement of a lost record came from.
func (x *inquiry) release() []Finding {
	machine := x.Release.Machine
	words, known := releaseWords[x.Release.Via]
	if m := x.Machines[machine]; !known || !x.Release.Blamed || !m.Watched && (!m.Compiled || x.Release.InTransaction) {
		return nil
	} else if !m.Watched {
		return []Finding{{Machine: machine, Behaviour: x.releaseBehaviour(words.setting, ""), FromSource: true, groups: m.Groups}}
	}
	e, role, asked := x.releaseCall()
	f := Finding{Machine: machine, Code: "library-commit", Text: "the " + words.noun + " came from a library, not from your code"}
	switch {
	case e != nil && role == Acknowledgement:
		f.Code, f.Text, f.Places = "mark", who(e)+" marked "+x.marked(e)+" as processed", places(role, e.Frames)
	case e != nil && len(e.Frames) > 0:
		f.Code, f.Text, f.Places = CommitLine, "the "+words.noun+" came from here", places(role, e.Frames)
	case x.Release.InTransaction && (e == nil || e.Library == ""): // no client adds offsets to a transaction by itself
		return nil
	case e != nil:
		f.Behaviour, f.Proven = x.releaseBehaviour(words.setting, e.Library), true
		if e.Library != "" && f.Behaviour.isAutoCommit() { // the table lacks the framework that has called the client
			f.Text, f.Behaviour = "the "+words.noun+" came from "+e.Library, nil
		}
	case asked:
		return nil
	default:
		f.Behaviour = x.releaseBehaviour(words.setting, "")
		closed := last(x.between(machine, max(x.From, x.Release.At-promptly), x.Release.At), func(e *linux.CodeEvent) bool { return callsKafka(e, closes) })
		if closed != nil && kafkaType.MatchString(closed.Receiver+closed.Call) && !strings.Contains(strings.ToLower(closed.Receiver+closed.Call), "producer") {
			f.Code, f.Text, f.Places = "commit-on-close", "the "+words.noun+" was sent when the consumer was closed here", places(Commit, closed.Frames)
		}
	}
	return []Finding{f}
}
