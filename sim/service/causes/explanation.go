package causes

import (
	"cmp"
	"slices"

	"trial/checks/wiretap"
	"trial/sim/service/ledger"
)

// Explanation is what a run shows about a failure.
type Explanation struct {
	Cause Claim // zero unless the run proves one
	Fix   Claim // zero if there is no advice, or the cause already says what to change
	Bug   Bug   // "" if the run proves no class
	// Blamed is the machine that should have acted otherwise, or else the last one that had the record. It is "" if that is not known.
	Blamed string

	Intro         []Claim  // says what the entries are about
	Entries       []*Entry // the timeline, in no order
	Facts, Doubts []Claim

	// Only of a lost record:
	Loss Loss
	// IsWritten says that the output is in its topic, at an offset that consumers had already passed.
	IsWritten bool
	// Waits says that a process owes work on the record. Owes is its machine, or "".
	Waits bool
	Owes  string
	// Interruption is the kill or the shutdown that may have cut the work short, or nil.
	Interruption *ledger.Fault
	// OnlySend is the batch with the output, if there was one attempt, and the input was released after its end.
	OnlySend *wiretap.Batch

	symptom    Claim // where the work has stopped, if the run does not show why
	completion Proof // the fetch and the release of a process that had the time to finish the record, or nil
	attempted  bool
}

// Claim is a statement about a run: a cause, a fact, a doubt or advice.
type Claim struct {
	Code Code
	// Wording selects the sentence, if that is not the one of the code.
	Wording string
	Proof   Proof
	Then    *Claim // that the sentence includes
}

// Proof has the events behind a claim, by their names in its sentence. A nil entry is absent.
type Proof map[string]*Entry

func claim(code Code, p Proof) Claim { return Claim{Code: code, Proof: p} }

func (c Claim) as(wording string) Claim {
	c.Wording = wording
	return c
}

// before returns a claim whose sentence includes that of another, if there is one.
func (c Claim) before(next Claim) Claim {
	if next.Exists() {
		c.Then = &next
	}
	return c
}

// Exists reports whether the claim is not the zero value.
func (c Claim) Exists() bool { return c.Code != "" || c.Wording != "" }

func or(a, b Claim) Claim {
	if a.Exists() {
		return a
	}
	return b
}

// Cites reports whether the proof has an entry for which is returns true.
func (c Claim) Cites(is func(*Entry) bool) bool {
	for _, e := range c.Proof { // unordered: the result is the same
		if e != nil && is(e) {
			return true
		}
	}
	return c.Then != nil && c.Then.Cites(is)
}

// Entry is an event with its part in an explanation.
type Entry struct {
	ledger.Event
	Wrong bool // what the service did wrong, or where the record was lost
	Minor bool // a long timeline leaves it out
	Aside bool // it repeats the cause, or came after the loss, so a short report leaves it out
	// Wording selects the sentence, if that is not the one of the kind. Other is a record that it mentions, and Word
	// any other name.
	Wording string
	Other   ledger.Record
	Word    string
	Named   bool   // the sentence of a delivery names its record, and doesn't say "it"
	Tries   int    // of an attempt: how many there were, up to this one
	Part    [2]int // of one of several outputs: its number, and how many there should be; of a count: how many were examined

	culprit string
}

// note returns an entry that a claim cites, and the timeline does not show.
func note(e ledger.Event) *Entry { return &Entry{Event: e} }

func noteMachine(machine string) *Entry {
	return note(ledger.Event{Kind: ledger.Observed, Machine: machine})
}
func noteRecord(r ledger.Record) *Entry { return note(ledger.Event{Kind: ledger.Observed}.On(r)) }
func noteWords(words ...string) *Entry  { return note(ledger.Event{Kind: ledger.Observed, Args: words}) }

// noteIf returns an entry only if something holds.
func noteIf(holds bool) *Entry {
	if !holds {
		return nil
	}
	return noteWords()
}

// wrong marks the act of a machine, or with "" that of the brokers.
func (e *Entry) wrong(machine string) *Entry { e.Wrong, e.culprit = true, machine; return e }
func (e *Entry) minor() *Entry               { e.Minor = true; return e }
func (e *Entry) aside() *Entry               { e.Aside = true; return e }
func (e *Entry) named() *Entry               { e.Named = true; return e }
func (e *Entry) as(wording string) *Entry    { e.Wording = wording; return e }

func (e *Entry) with(wording string, other ledger.Record) *Entry {
	e.Wording, e.Other = wording, other
	return e
}

func (e *Entry) saying(wording, word string) *Entry {
	e.Wording, e.Word = wording, word
	return e
}

// timeline builds an explanation.
type timeline struct {
	*ledger.Partition
	Explanation
	// minor is the cause of a redelivery or a jump. It stays as a fact if another cause replaces it.
	minor Claim
}

func newTimeline(l *ledger.Ledger) *timeline {
	return &timeline{Partition: &ledger.Partition{Ledger: l}}
}

// add adds an event, unless the timeline has it.
func (t *timeline) add(e ledger.Event) *Entry {
	entry := note(e)
	if i := slices.IndexFunc(t.Entries, func(x *Entry) bool { return x.Is(e) }); i >= 0 {
		entry, t.Entries[i].Minor = t.Entries[i], false
		t.Entries = slices.Delete(t.Entries, i, i+1)
	}
	t.Entries = append(t.Entries, entry)
	return entry
}

func (t *timeline) fact(c Claim)  { t.Facts = append(t.Facts, c) }
func (t *timeline) doubt(c Claim) { t.Doubts = append(t.Doubts, c) }

// advise says what a machine should have done. The machine may be "", and so may the wording if the cause says it already.
func (t *timeline) advise(bug Bug, machine, wording string, p Proof) {
	t.Bug, t.Blamed, t.Fix = bug, machine, Claim{Wording: wording, Proof: p}
}

// firstWrong returns the earliest wrong entry, or an empty one.
func (t *timeline) firstWrong() *Entry {
	first := &Entry{}
	for _, e := range t.Entries {
		if e.Wrong && (!first.Wrong || e.At < first.At) {
			first = e
		}
	}
	return first
}

// finish returns the explanation. holder is the last machine that had the record, or "".
func (t *timeline) finish(holder string) *Explanation {
	if t.minor.Exists() && t.minor.Code != t.Cause.Code {
		t.fact(t.minor)
	}
	if t.Mixed != nil { // the entries may belong to several groups, so they prove nothing
		t.doubt(claim(DoubtGroup, Proof{"groups": noteWords(t.Mixed...)}))
		t.Withdraw()
	}
	if t.symptom.Exists() {
		t.fact(t.symptom)
	}
	t.Blamed = cmp.Or(t.Blamed, t.firstWrong().culprit, holder)
	return &t.Explanation
}

// Withdraw removes the cause and the advice.
func (x *Explanation) Withdraw() {
	x.Cause, x.Fix, x.symptom, x.completion = Claim{}, Claim{}, Claim{}, nil
}

// Proves reports whether an entry is evidence for the cause, or for the symptom that stands in for it.
func (x *Explanation) Proves(entry *Entry) bool {
	return or(x.Cause, x.symptom).Cites(func(e *Entry) bool { return e == entry })
}

func either[T any](is bool, yes, no T) T {
	if is {
		return yes
	}
	return no
}
