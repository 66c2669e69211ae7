// Package catalog (internal) reads the mutants, which are deliberately planted bugs, and builds them into one binary.
//
// A mutant is one file in tests/detection/mutants/testdata, named after its id:
//
//	what: a replica joins the ISR below the start offset of the leader epoch
//	origin: KAFKA-7128
//	rules: W3 W11 L3
//
//	@@ engine/kafka/internal/replica/isr.go maybeExpand p.h
//	-if f.leo < p.epochStart {
//	+if false {
//
// The keys are the fields of [Mutant]. Lines that begin with # are comments.
//
// An edit names a file, a function, and an expression for the engine.Host in that function. Its old text has the lines that
// begin with - or a space, and its new text those with + or a space. The old text may be a part of a line. It must occur
// exactly once in the function; spaces and line breaks are alike. The function gets an edited copy of its body, which runs
// only on a host with this mutant. So the edits of two mutants never collide. Each edited statement counts the
// probe mutant.reached.
//
// The other forms apply to every run:
//
//	@@ FILE FUNCTION   edits the original body, but no mutant's copy of it
//	@@ FILE TYPE       adds fields to a struct
//	@@ FILE            adds imports and declarations
//
// A bare @@ continues at the same place. The file shared.diff is no mutant: it tells each host which mutant its run has.
//
// Not here: the search for seeds that detect a mutant (tests/internal/mutanthunt).
package catalog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// Folder has the mutants. Its subfolder units has their unit tests, at the paths where the overlay puts them.
const Folder = "tests/detection/mutants/testdata"

const shared = "shared"

// Mutant is a planted bug, with the rules that should detect it.
type Mutant struct {
	ID     string
	What   string
	Origin string // where it was reported, unless it is invented
	// Rules may be violated first. They are those of the key rules, which are expected for this kind of bug, and those that
	// lines "also: RULE REASON" add.
	Rules    []string
	Scenario string // for the seed search; empty for mixed

	edits []edit
}

type edit struct {
	file, scope, host string
	old, new          []string
}

// Counts reports whether the mutant is detected if this rule is violated first.
func (m *Mutant) Counts(rule string) bool { return slices.Contains(m.Rules, rule) }

// All returns the mutants of the project around the current folder, sorted by id.
var All = sync.OnceValues(func() ([]Mutant, error) {
	root, err := findRoot()
	if err != nil {
		return nil, err
	}
	all, err := read(root)
	return slices.DeleteFunc(all, func(m Mutant) bool { return m.ID == shared }), err
})

// Find returns the mutant with an id.
func Find(id string) (*Mutant, error) {
	all, err := All()
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(all, func(m Mutant) bool { return m.ID == id })
	if i < 0 {
		return nil, fmt.Errorf("%s has no mutant %q", Folder, id)
	}
	return &all[i], nil
}

func findRoot() (string, error) {
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, Folder)); err == nil {
			return dir, nil
		}
	}
	return "", errors.Join(errors.New("the mutants need a clone of Trial, with its folder "+Folder), err)
}

func read(root string) (all []Mutant, err error) {
	entries, err := os.ReadDir(filepath.Join(root, Folder))
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		id, ok := strings.CutSuffix(entry.Name(), ".diff")
		if !ok {
			continue
		}
		text, err := os.ReadFile(filepath.Join(root, Folder, entry.Name()))
		if err != nil {
			return nil, err
		}
		m, err := parse(id, string(text))
		if err != nil {
			return nil, fmt.Errorf("mutant %s: %w", id, err)
		}
		all = append(all, m)
	}
	return all, nil
}

func parse(id, text string) (Mutant, error) {
	m := Mutant{ID: id}
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		words := strings.Fields(line)
		var ok bool
		switch {
		case len(words) == 0 || line[0] == '#':
			continue
		case words[0] == "@@":
			ok = m.startEdit(words[1:])
		case len(m.edits) == 0:
			ok = m.set(line)
		default:
			ok = m.edits[len(m.edits)-1].add(line)
		}
		if !ok {
			return m, fmt.Errorf("cannot read the line %q; see go doc ./tools/mutants/catalog", line)
		}
	}
	if id != shared && (m.What == "" || len(m.Rules) == 0 || len(m.edits) == 0) {
		return m, errors.New("it needs the keys what and rules, and an edit")
	}
	return m, nil
}

func (m *Mutant) set(line string) bool {
	switch key, value, _ := strings.Cut(line, ": "); key {
	case "what":
		m.What = value
	case "origin":
		m.Origin = value
	case "scenario":
		m.Scenario = value
	case "rules":
		m.Rules = append(m.Rules, strings.Fields(value)...)
	case "also":
		rule, reason, _ := strings.Cut(value, " ")
		if reason == "" || m.Counts(rule) {
			return false
		}
		m.Rules = append(m.Rules, rule)
	default:
		return false
	}
	return true
}

func (m *Mutant) startEdit(place []string) bool {
	if len(place) == 0 && len(m.edits) > 0 {
		last := m.edits[len(m.edits)-1]
		place = []string{last.file, last.scope, last.host}
	}
	if len(place) == 0 || len(place) > 3 {
		return false
	}
	place = append(place, "", "")
	m.edits = append(m.edits, edit{file: place[0], scope: place[1], host: place[2]})
	return true
}

func (e *edit) add(line string) bool {
	if line[0] == '-' || line[0] == ' ' {
		e.old = append(e.old, line[1:])
	}
	if line[0] == '+' || line[0] == ' ' {
		e.new = append(e.new, line[1:])
	}
	return strings.Contains("-+ ", line[:1])
}
