package faults

import (
	"fmt"
	"slices"
	"strings"

	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// FileFault limits a fault to operations on files. The fault begins with the next such operation.
type FileFault struct {
	Kind string    // the kind of file, as the simulation names it; "" for every file
	Op   Operation // for Kill and Power: the operation
	When Moment    // for Kill and Power: the moment; "" if the fault begins at its time
	Hit  string    // of an injected fault: the operation and the file, such as "the rename of quorum-state"
}

// FileKind is a kind of file of a simulation, with the operations that occur on it.
type FileKind struct {
	Name string
	Ops  []Operation
}

// Operation is an operation on files.
type Operation string

// The operations.
const (
	ToAppend   Operation = "append" // appends and overwrites
	ToSync     Operation = "sync"
	ToRead     Operation = "read" // of a directory: listing it
	ToCreate   Operation = "create"
	ToRename   Operation = "rename"
	ToDelete   Operation = "delete"
	ToTruncate Operation = "truncate"
	ToDirSync  Operation = "dirsync" // the sync of a directory that makes the creation, renaming or deletion of the file durable
)

// Operations returns all operations, in a fixed order.
func Operations() []Operation {
	return []Operation{ToAppend, ToSync, ToRead, ToCreate, ToRename, ToDelete, ToTruncate, ToDirSync}
}

// Moment says when a fault strikes relative to an operation, such as before or after it.
type Moment string

// The values of Moment.
const (
	Before  Moment = "before"  // the operation has no effect
	After   Moment = "after"   // it has taken effect, and its program does not know that yet
	Between Moment = "between" // just before the following sync that would make it durable
)

// waitsForFile reports whether the fault begins with an operation on a file, and not at its time.
func (f Fault) waitsForFile() bool {
	return catalog.Of(f.Action).Syntax.Has(catalog.NextOp) || f.File.Kind != "" || f.File.When != ""
}

// Hits reports whether the fault waits for an operation.
func (f Fault) Hits(op Operation) bool {
	if f.File.When != "" {
		return f.File.Op == op
	}
	ops := catalog.Of(f.Action).Ops
	return len(ops) == 0 || slices.Contains(ops, string(op))
}

// moment returns the moment of a fault as text, such as "after rename of quorum-state".
func (f *FileFault) moment() string {
	if f.When == "" {
		return ""
	}
	text := string(f.When) + " " + string(f.Op)
	if f.When == Between {
		text += " and sync"
	}
	if f.Kind != "" {
		text += " of " + f.Kind
	}
	return text
}

// fileKind parses "index of" before the targets, if it is there.
func (p *parser) fileKind(f *Fault) {
	if !catalog.Of(f.Action).Syntax.Has(catalog.FileKind) || len(p.words) < 2 || p.words[1] != "of" {
		return
	}
	if w := p.words[0]; w != Leader && w != Follower && !isSeparator(w) {
		f.File.Kind = w
		p.words = p.words[2:]
	}
}

// moment parses "after rename of quorum-state" behind the targets, if it is there.
func (p *parser) moment(f *Fault) error {
	when := Moment(p.peek())
	if when != Before && when != After && when != Between {
		return nil
	}
	if !catalog.Of(f.Action).Syntax.Has(catalog.AtOperation) {
		return fmt.Errorf("%q: only %s and %s take a moment of an operation; a fault at an event is written as: after 3 acks of t-0: kill leader of t-0 for 3s", when, Kill, Power)
	}
	p.next()
	if found, err := p.timerMoment(f, when); found {
		return err
	}
	f.File.When, f.File.Op = when, Operation(p.next())
	if !slices.Contains(Operations(), f.File.Op) {
		return fmt.Errorf("unknown operation %q; known are %s; for a timer write: %s election timer; a client has send, commit, fetch, join and call", f.File.Op, joinWords(Operations()), when)
	}
	if when == Between {
		if p.next() != "and" || p.next() != string(ToSync) {
			return fmt.Errorf("%s needs an operation and its sync, as in: between rename and sync of quorum-state", when)
		}
		if !f.File.Op.changes() {
			return fmt.Errorf("no sync follows the operation %s; known are append, create, rename, delete, truncate", f.File.Op)
		}
	}
	if p.peek() == "of" {
		p.next()
		if f.File.Kind = p.next(); f.File.Kind == "" || isSeparator(f.File.Kind) || endsTarget(f.File.Kind) {
			return fmt.Errorf("the kind of file is missing, as in: %s %s of quorum-state", when, f.File.Op)
		}
	}
	return nil
}

func isSeparator(w string) bool { return w == "," || w == "|" || w == ">" }

// changes reports whether the operation changes something that a later sync makes durable.
func (o Operation) changes() bool { return o != ToRead && o != ToSync && o != ToDirSync }

func joinWords[T ~string](words []T) string {
	return strings.Join(xslices.Map(words, func(w T) string { return string(w) }), ", ")
}

// CheckFiles returns an error for the first fault that names an unknown kind of file.
func CheckFiles(s Schedule, kinds []string) error {
	for _, f := range s {
		if f.File.Kind == "" || slices.Contains(kinds, f.File.Kind) {
			continue
		}
		if len(kinds) == 0 {
			return fmt.Errorf("fault %q: this system has no kinds of files; leave out: %s", f.When()+" "+f.String(), f.File.Kind)
		}
		return fmt.Errorf("fault %q: there is no kind of file %q; known are %s", f.When()+" "+f.String(), f.File.Kind, strings.Join(kinds, ", "))
	}
	return nil
}
