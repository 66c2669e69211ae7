// Package text (internal) words what packages ledger and causes found. [Line] is the sentence for an entry of a timeline, [Sentence] that for a
// cause, a fact, a doubt or advice, and [Story] lays both out.
//
// Each sentence is a template that is filled only from the events of its claim:
//
//	{release.who} committed before its work on the record was done[, and {end.ended}]
//
// {end.ended} is the field "ended" of the event that the proof calls "end"; fields.go has all fields. A part in brackets is left out
// unless it has all its values, so this sentence can mention a kill only if its proof has one. {then} is the sentence of Claim.Then. A
// name without a field prints nothing, and only requires its event.
//
// Not here: which events a report shows (causes), and headlines (promise).
package text
