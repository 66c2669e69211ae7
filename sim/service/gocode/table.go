package gocode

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

// table has the sites of a program.
type table struct {
	agent string // its import path
	flags []byte
	parts []byte // the elements of agent.parts
	own   map[string]bool
}

// add appends the sites of a file.
func (t *table) add(s *source, sites []site) {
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
		t.parts = fmt.Appendf(t.parts, "{path: %q, trimmed: %q, first: %d, sites: %q},\n", s.compiledAs, s.trimmed, first, text)
	}
}

// source returns the file that replaces agent/table.go.
func (t *table) source() []byte {
	const format = "package agent\nvar Flags [%d]byte\nvar firstFlags = %q\nvar parts = []part{\n%s}\nvar ownPackages = %#v\n"
	return fmt.Appendf(nil, format, len(t.flags), t.flags, t.parts, t.own)
}
