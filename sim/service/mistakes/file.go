package mistakes

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"trial/internal/atomicfile"
	"trial/internal/input"
	"trial/internal/textfile"
	"trial/sim/service"
)

// FileName is the name of the file in the folder of a trial.
const FileName = "trial-mistakes.yaml"

const header = `# The mistakes that Trial knows. Commit this file.
# One with "accepted:" may occur. Each other one is kept: it runs first, and must pass.
`

// Read returns the entries of a file. One that does not exist has none.
func Read(file string) (List, error) {
	d, err := read(file)
	return d.list, err
}

func read(file string) (document, error) {
	_, err := os.Lstat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return parse(header)
	}
	data, err := textfile.Read(file, "a file of mistakes", textfile.MiB)
	if err != nil {
		return document{}, input.Wrong(err)
	}
	d, err := parse(string(data))
	if err != nil {
		return document{}, input.Errorf("%s: %v", file, err)
	}
	for i, e := range d.list {
		if why := e.whyWrong(); why != "" {
			return document{}, input.Errorf("%s: line %d: entry %d %s", file, d.nodes[i].Line, i+1, why)
		}
	}
	return d, nil
}

var (
	conflictMarker = regexp.MustCompile(`(?m)^(<{7}|={7}|>{7}|\|{7})( |$)`)
	// pasted has what editors and chats leave in a file, and YAML cannot read.
	pasted = []struct {
		*regexp.Regexp
		fault string
	}{
		{regexp.MustCompile(`(?m)^ *\t[ \t]*[^\s#]`), "begins with a tab; YAML needs spaces"},
		{regexp.MustCompile(`(?m)^[ -]*([\w-]+:)?\x{a0}`), "has a non-breaking space; YAML needs a plain one"},
		{regexp.MustCompile("(?m)^```"), "has the backticks of Markdown; remove it"},
		{regexp.MustCompile(`(?m)^ *seed: *["']`), "has a number in quotes; remove them"},
	}
	// goWords matches the parts of an error of the YAML package that are about Go.
	goWords = regexp.MustCompile(` (in type|into) \S+|yaml: (unmarshal errors:\s*)?`)
	// plainWords replaces the terms of that package.
	plainWords = strings.NewReplacer("cannot unmarshal !!map", "unexpected keys", "cannot unmarshal !!seq", "unexpected list",
		"cannot unmarshal !!str", "unexpected text", "cannot unmarshal !!", "unexpected ", "mapping key", "key", " not found", " is unknown")
)

func decode(text string, into any) error {
	lineOf := func(match []int) int { return strings.Count(text[:match[0]], "\n") + 1 }
	if at := conflictMarker.FindStringIndex(text); at != nil {
		return fmt.Errorf("line %d has a marker of a merge conflict; keep the whole entries of both sides, and remove the markers", lineOf(at))
	}
	d := yaml.NewDecoder(strings.NewReader(text))
	d.KnownFields(true)
	err := d.Decode(into)
	if err != nil && !errors.Is(err, io.EOF) {
		for _, p := range pasted {
			if at := p.FindStringIndex(text); at != nil {
				return fmt.Errorf("line %d %s", lineOf(at), p.fault)
			}
		}
		first, _, _ := strings.Cut(plainWords.Replace(goWords.ReplaceAllString(err.Error(), "")), "\n")
		return fmt.Errorf(`%s; each entry begins with "- " and has each key once, and a text with ": " needs quotes`, first)
	}
	err = d.Decode(new(yaml.Node))
	if !errors.Is(err, io.EOF) {
		return errors.New("it has several documents; remove the line ---")
	}
	return nil
}

// With returns the text of a file with more entries. One for a mistake that the file has adds to the entry there.
func With(file string, entries ...Entry) ([]byte, error) {
	d, err := read(file)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		e = e.stored()
		i := slices.IndexFunc(d.list, e.replaces)
		if i < 0 {
			d, err = d.insert(e)
		} else {
			d, err = d.replace(i, d.list[i].updated(e))
		}
		if err != nil {
			return nil, input.Errorf("%s has a form that simrun cannot change; write it as a list without anchors, with one key in each line", file)
		}
	}
	return []byte(d.text()), nil
}

// Add writes the result of With to the file. Commands that run at the same time take turns.
func Add(file string, entries ...Entry) error {
	const tries, pause = 300, 10 * time.Millisecond // a lock that lasts longer is left from a command that was killed
	lock := file + ".lock"
	for range tries {
		err := os.Mkdir(lock, 0o777)
		if !errors.Is(err, fs.ErrExist) {
			break
		}
		time.Sleep(pause)
	}
	defer os.Remove(lock)
	text, err := With(file, entries...)
	if err != nil {
		return err
	}
	return atomicfile.Save(file, text)
}

// stored returns an entry as a file has it.
func (e Entry) stored() Entry {
	if e.IsExact() {
		e.Code = nil
	}
	if e.IsExact() || e.FailsNoRun() || e.isOfBroker() {
		e.Label = e.ID()
	}
	return e
}

// replaces reports whether an entry of a file is about the same mistake.
func (e Entry) replaces(old Entry) bool {
	switch {
	case !e.IsExact():
		// A kept warning runs in one situation, so it replaces only an entry that has this one.
		return old.identity() == e.identity() && old.Code.Covers(e.Code) && (old.Covers(e) || old.Accepted != "" && e.Accepted != "")
	case !agree(old.Trial, e.Trial):
		return false
	case !old.IsExact():
		return old.Accepted == "" && old.Covers(e) && (old.Situation == e.Situation || e.Lists(old.Situation))
	}
	old.Trial = e.Trial
	// Each odd input needs its own code, so each is kept by itself.
	isOtherInput := slices.Contains(e.Needs, service.OddInput) && !old.Lists(e.Situation) && (old.Accepted == "" || e.Accepted == "")
	return old.identity() == e.identity() && !isOtherInput
}

// updated returns an entry of a file after the user has kept or accepted its mistake again.
func (e Entry) updated(by Entry) Entry {
	if e.IsExact() != by.IsExact() {
		return by
	}
	// An accepted entry of an earlier release keeps its rules, because the offer lacks the situations that these rules have accepted.
	if e.Accepted == "" && !e.isLimited() {
		e.Under = by.Under
	}
	e.Join(by)
	if by.Accepted == "" { // the latest faults fit the present code
		e.Situation, e.Seed, e.Faults = by.Situation, by.Seed, by.Faults
	}
	if e.Accepted == "" || !by.amongAll {
		e.Accepted = by.Accepted
	}
	return e
}
