package baseline

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/internal/file/textfile"
	"trial/internal/file/yamlfile"
	"trial/sim/service"
)

// FileName is the name of the file in the folder of a trial.
const FileName = "trial-mistakes.yaml"

const header = `# Trial's baseline. Commit this file.
# An entry with "accepted:" is a known failure. Any other entry is a regression case, which runs first and must pass.
`

// Read returns the entries of a file. One that does not exist has none.
func Read(file string) (List, error) {
	d, err := read(file)
	return xslices.Map(d.list, Entry.Converted), err
}

func read(file string) (document, error) {
	_, err := os.Lstat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return parse(header)
	}
	data, err := textfile.Read(file, "a baseline file", yamlfile.MostBytes)
	if err != nil {
		return document{}, input.Wrong(err)
	}
	d, err := parse(string(data))
	if err != nil {
		return document{}, input.Wrong(yamlfile.In(file, err))
	}
	for i, e := range d.list {
		if why := e.whyWrong(); why != "" {
			return document{}, input.Errorf("%s:%d: entry %d %s", file, d.nodes[i].Line, i+1, why)
		}
	}
	return d, nil
}

// With returns the text of a file with more entries. One for a mistake that the file has adds to the entry there.
func With(file string, entries ...Entry) ([]byte, error) {
	d, err := read(file)
	if err != nil {
		return nil, err
	}
	all, old := d.list.with(entries), len(d.list)
	d, err = d.replace(all[:old])
	if err == nil {
		d, err = d.insert(all[old:])
	}
	if err != nil {
		return nil, input.Errorf("%s has a form that simrun cannot change; write it as a list without anchors, with one key in each line", file)
	}
	text := d.text()
	if len(text) > yamlfile.MostBytes {
		return nil, input.Errorf("%s was not changed, because it would exceed %d MiB; remove the entries for fixed bugs, "+
			"or give each test its own folder", file, yamlfile.MostBytes/textfile.MiB)
	}
	return []byte(text), nil
}

// with returns the updated entries, and then the new ones.
func (l List) with(entries List) List {
	keyOf := func(e Entry) string {
		e.Trial = ""
		return e.identity()
	}
	l, keys := slices.Clone(l), xslices.Map(l, keyOf) // they spare most calls of replaces, which is slow
	for _, e := range xslices.Map(entries, Entry.stored) {
		i, key := 0, keyOf(e)
		for i < len(l) && !((keys[i] == key || e.IsExact() && !l[i].IsExact()) && e.replaces(l[i])) {
			i++
		}
		if i == len(l) {
			l, keys = append(l, e), append(keys, key)
		} else {
			l[i] = l[i].updated(e)
			keys[i] = keyOf(l[i])
		}
		l[i].Pipeline = false
	}
	return l
}

// Add writes the result of With to the file. Commands that run at the same time take turns.
func Add(file string, entries ...Entry) error {
	const tries, pause = 1500, 10 * time.Millisecond // a lock that lasts longer is left from a command that was killed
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
	e.dropPlainUnder()
	if e.IsExact() || e.FailsNoRun() || e.isOfBroker() {
		e.Label = e.ID()
	}
	return e
}

// dropPlainUnder removes an Under that only repeats Needs.
func (e *Entry) dropPlainUnder() {
	if !e.isLimited() && len(e.Under) == 1 && slices.Equal(e.Under[0], e.Needs) {
		e.Under = nil
	}
}

// replaces reports whether an entry of a file is about the same mistake.
func (e Entry) replaces(old Entry) bool {
	switch {
	case !e.IsExact():
		// A kept warning runs in one situation, so it replaces only an entry that has this one.
		return old.identity() == e.identity() && (old.Converted().Covers(e) || old.Accepted != "" && e.Accepted != "")
	case !agree(old.Trial, e.Trial):
		return false
	case !old.IsExact():
		return old.Accepted == "" && old.Converted().Covers(e) && (old.Situation == e.Situation || e.Lists(old.Situation))
	}
	old.Trial = e.Trial
	// Each odd input needs its own code, so each is kept by itself.
	isOtherInput := slices.Contains(e.Needs, service.OddInput) && !old.Lists(e.Situation) && (old.Accepted == "" || e.Accepted == "")
	return old.identity() == e.identity() && !isOtherInput
}

// updated returns an entry of a file after the user has kept or accepted its mistake again.
func (e Entry) updated(by Entry) Entry {
	if e.IsExact() != by.IsExact() || e.mayBlameOther(by) {
		return by
	}
	// An accepted entry of an earlier release keeps its rules, because the offer lacks the situations that these rules have accepted.
	if e.Accepted == "" && !e.isLimited() {
		e.Under = by.Under
	}
	if e.Accepted == "" && e.IsExact() {
		e.Version = by.Version
	}
	if e.Version == 0 {
		by.Observed = nil
	}
	e.Join(by)
	e.dropPlainUnder()
	if by.Accepted == "" { // the latest faults fit the present code
		e.Situation, e.Seed, e.Faults = by.Situation, by.Seed, by.Faults
	}
	if e.Accepted == "" || !by.amongAll {
		e.Accepted = by.Accepted
	}
	return e
}
