//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"strings"

	"golang.org/x/sys/unix"
)

// class says what the supervisor does with a system call, or with an option of one.
type class int

const (
	classSimulated class = iota
	classPassed          // the kernel executes it
	classHarmless        // it succeeds and does nothing; on Linux only speed depends on it
	classIgnored         // it succeeds without its effect, and the verdict gets a note
	classRefused         // it fails, and the report of a program's failure names it
)

// traits are the properties of a system call beside its class.
type traits uint8

const (
	timed    traits = 0         // it takes time, is an event of the hash, and may let another thread run
	free     traits = 1 << iota // it takes no time and is no event
	restarts                    // it is repeated after a signal whose handler has SA_RESTART
	deaf                        // no signal interrupts it
	usual                       // many programs try it and do without, so its refusal rarely explains a failure
	unnamed                     // every C library tries it, or Linux lacks it too, so no report names its refusal
)

// row describes system calls, or options of one, that the supervisor treats alike. The manual is generated from the rows.
type row struct {
	names  string // separated by spaces
	class  class
	traits traits
	errno  unix.Errno // of a refusal
	// handle returns the result for the program, or blocked, native or handled.
	handle func(t *thread) int64
	// note tells users how it differs from Linux. Only a simulated or passed call may have none.
	note string
}

func simulated(names string, traits traits, handle func(*thread) int64, note string) row {
	return row{names: names, class: classSimulated, traits: traits, handle: handle, note: note}
}

// passed is for calls that do not wait, change nothing outside the process, and whose results follow from what the program
// has done before. They cause no stop.
func passed(names, note string) row {
	return row{names: names, class: classPassed, traits: free, note: note}
}

func harmless(names, note string) row {
	return row{names: names, class: classHarmless, traits: free, note: note}
}

func ignored(names, note string) row {
	return row{names: names, class: classIgnored, traits: free, note: note}
}

func refused(names string, no unix.Errno, note string) row {
	return row{names: names, class: classRefused, traits: free, errno: no, note: note}
}

func (r row) with(more traits) row {
	r.traits |= more
	return r
}

// by gives a handler to a row that is not simulated, for example to check arguments or to keep a value.
func (r row) by(handle func(*thread) int64) row {
	r.handle = handle
	return r
}

func (r *row) is(t traits) bool { return r.traits&t != 0 }

// apply does what a row says. what names the call or its option in reports.
func (t *thread) apply(r *row, what string) int64 {
	switch {
	case r.class == classRefused && r.is(unnamed):
		return fail(r.errno)
	case r.class == classRefused:
		t.noteRefusal(what, r.is(usual))
		return fail(r.errno)
	case r.class == classIgnored:
		t.ignore(what)
	}
	switch {
	case r.handle != nil:
		return r.handle(t)
	case r.class == classPassed:
		return native
	}
	return 0
}

// callEntry is the row of one system call.
type callEntry struct {
	row
	what string
}

// callTable has the rows by the numbers of their calls.
type callTable [callLimit]callEntry

func newCallTable() *callTable {
	var table callTable
	for _, r := range callRows() {
		for name := range strings.FieldsSeq(r.names) {
			if nr := callNumber(name); nr >= 0 {
				table[nr] = callEntry{r, "the system call " + name}
			}
		}
	}
	return &table
}

func (c *callTable) lookup(nr uint64) *callEntry {
	if nr < uint64(len(c)) && c[nr].names != "" {
		return &c[nr]
	}
	return &callEntry{refused("", unix.ENOSYS, "").with(usual), "the system call " + callName(nr)}
}

// option is the row of a value of a call's argument, such as a command of fcntl.
type option struct {
	key uint64
	row
}

// options is the table of a call whose argument selects what it does.
type options struct {
	call  string
	rows  []option
	other row // for all values without a row
}

// serve does what the row of a value says.
func (o *options) serve(t *thread, key uint64) int64 {
	for i := range o.rows {
		if r := &o.rows[i]; r.key == key && r.class < classIgnored {
			return t.apply(&r.row, "")
		} else if r.key == key {
			return t.apply(&r.row, o.call+" with "+r.names)
		}
	}
	return t.apply(&o.other, fmt.Sprintf("%s with the value %#x", o.call, key))
}
