//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"maps"
	"slices"

	"golang.org/x/sys/unix"
)

// notes has what programs have asked for and would have got on Linux.
type notes struct {
	ignored  map[string]bool
	refusals []*refusal
}

// refusal is a Refusal with what shows whether it has mattered.
type refusal struct {
	Refusal
	usual bool
	// fatal is set if its process has failed at once afterwards.
	fatal bool
}

const (
	// mostRefusals bounds the different refusals of a run, for a program that tries many addresses.
	mostRefusals = 100
	// A process fails because of a refusal if it makes at most so many timed calls after it, apart from output.
	callsBeforeFailure = 10
)

// Refused returns what programs have tried and did not get, although a real machine may offer it. It leaves out the usual
// probes that a program has done without.
func (s *Supervisor) Refused() (list []string) {
	for _, r := range s.Refusals() {
		list = append(list, r.What)
	}
	return slices.Compact(slices.Sorted(slices.Values(list)))
}

// Ignored returns what programs have asked for with success, although it has no effect here.
func (s *Supervisor) Ignored() []string { return slices.Sorted(maps.Keys(s.notes.ignored)) }

// Refusals returns the refusals that may explain why a program does not work. Those after which a process has failed at once
// come first, and then the latest ones.
func (s *Supervisor) Refusals() (list []Refusal) {
	suspects := slices.DeleteFunc(slices.Clone(s.notes.refusals), func(r *refusal) bool { return r.usual && !r.fatal })
	slices.SortStableFunc(suspects, func(a, b *refusal) int {
		return cmp.Or(when(b.fatal, 1)-when(a.fatal, 1), cmp.Compare(b.At, a.At))
	})
	for _, r := range suspects {
		list = append(list, r.Refusal)
	}
	return list
}

// ignore notes that a call succeeds without its effect.
func (t *thread) ignore(what string) {
	if t.s.notes.ignored == nil {
		t.s.notes.ignored = map[string]bool{}
	}
	t.s.notes.ignored[what] = true
}

// refuse fails a call that would work on a real machine, and notes it.
func (t *thread) refuse(what string, no unix.Errno) int64 {
	t.noteRefusal(what, false)
	return fail(no)
}

// noteRefusal notes that a call fails. usual says that many programs try it and do without.
func (t *thread) noteRefusal(what string, usual bool) {
	n, p := &t.s.notes, t.p
	i := slices.IndexFunc(n.refusals, func(r *refusal) bool { return r.What == what && r.Machine == p.m.name })
	if i < 0 && len(n.refusals) == mostRefusals {
		return
	} else if i < 0 {
		i, n.refusals = len(n.refusals), append(n.refusals, &refusal{usual: usual})
	}
	r := n.refusals[i]
	if !r.fatal {
		r.Refusal = Refusal{At: t.s.Now(), Machine: p.m.name, Program: p.exe, What: what}
	}
	p.refusal, p.sinceRefusal = r, 0
}

// noteProgress counts a timed call that follows a refusal.
func (t *thread) noteProgress() {
	if _, isOutput := objectOf[*console](t.file(0)); !isOutput || t.data == nil {
		t.p.sinceRefusal++
	}
}

// noteFailure is called when a process ends by its own failure.
func (p *Process) noteFailure() {
	if p.refusal != nil && p.sinceRefusal <= callsBeforeFailure {
		p.refusal.fatal = true
	}
}
