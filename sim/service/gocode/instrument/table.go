package instrument

import (
	"encoding/json"
	"fmt"
	"slices"
)

// The first values of flags; see sim/linux/code_messages.go.
const flagNew, flagDetails = 1, 4

// sitesInMessage keeps a message below the longest path that the supervisor reads.
const sitesInMessage = 200

// site is a place at which the code tests a flag.
type site struct {
	Line     int    `json:"line"`
	Function string `json:"function,omitempty"`
	Handler  bool   `json:"handler,omitempty"`
	From     int    `json:"from,omitempty"` // the line that has made the error of a handler
	Call     string `json:"call,omitempty"`
	Receiver string `json:"receiver,omitempty"`
}

// Table has the sites of a program.
type Table struct {
	Agent string // its import path
	flags []byte
	parts []byte // the elements of agent.parts
	own   map[string]bool
}

// Len returns the number of sites.
func (t *Table) Len() int { return len(t.flags) }

// add appends the sites of a file.
func (t *Table) add(s *Source, sites []site) {
	t.own = s.own
	for part := range slices.Chunk(sites, sitesInMessage) {
		first, function := len(t.flags), ""
		for i, x := range part {
			t.flags = append(t.flags, flagNew)
			if x.Handler || x.Call != "" {
				t.flags[first+i] |= flagDetails
			}
			if x.Function == function {
				part[i].Function = ""
			}
			function = x.Function
		}
		text, _ := json.Marshal(part)
		t.parts = fmt.Appendf(t.parts, "{path: %q, trimmed: %q, first: %d, sites: %q},\n", s.CompiledAs, s.trimmed, first, text)
	}
}

// Source returns the file that replaces agent/table.go.
func (t *Table) Source() []byte {
	const format = "package agent\nvar Flags [%d]byte\nvar firstFlags = %q\nvar parts = []part{\n%s}\nvar ownPackages = %#v\n"
	return fmt.Appendf(nil, format, len(t.flags), t.flags, t.parts, t.own)
}
