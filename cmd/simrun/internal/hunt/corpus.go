package hunt

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"trial/cmd/simrun/explore"
	"trial/cmd/simrun/internal/planfile"
	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/internal/file/textfile"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// Names in the directory of a corpus.
const (
	corpusIndex    = "index.json"
	corpusFailures = "failures"
	planSuffix     = ".plan"
)

// corpusFiles keeps the corpus of a hunt in a directory: one plan a file, failures in a directory of
// their own, and an index with what the plans reach. The index can be deleted: the plans then run again.
// Every file is complete at every instant, because it gets its name after its content.
type corpusFiles struct {
	dir      string // "" without a corpus
	failures string // created with the first failure
	warnings io.Writer
	build    string // identifies the program and its options
	names    []string
	stored   map[string]string // text of a plan that runs again -> its file, relative to dir
	saved    time.Time
	lost     error // the first error because of which something is missing in the directory

	known    int      // failures of earlier hunts that run again
	unusable []string // the files of those that cannot run
}

// index is the content of index.json.
type index struct {
	Build string      `json:"build"` // the program and the options with which the plans ran
	First string      `json:"first"`
	Seeds uint64      `json:"seeds"` // number of seeds from First on that have run
	Rules []string    `json:"rules"` // rules that a run has checked
	Plans []indexPlan `json:"plans"`
}

type indexPlan struct {
	File     string   `json:"file"`
	Features []string `json:"features"` // that this plan was the first to reach
}

// openCorpus checks the directory, and creates it if necessary.
func openCorpus(dir string, warnings io.Writer) (*corpusFiles, error) {
	c := &corpusFiles{dir: dir, warnings: warnings, stored: map[string]string{}, saved: time.Now()}
	if dir == "" {
		return c, nil
	}
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return nil, input.Errorf("--corpus %s: this is a file; name a directory", dir)
	}
	c.failures = filepath.Join(dir, corpusFailures)
	if err := os.MkdirAll(c.failures, 0o755); err != nil {
		return nil, input.Errorf("--corpus: %w", err)
	}
	f, err := os.CreateTemp(dir, atomicfile.DraftPrefix+"*")
	if err != nil {
		return nil, input.Errorf("--corpus: %w", err)
	}
	_ = f.Close()
	return c, os.Remove(f.Name())
}

// load adds the plans of the directory to the search. Plans that the index describes are known. The
// others run first, and so do the failures.
func (c *corpusFiles) load(s *explore.Search, o *explore.Options, rules map[string]bool) error {
	if c.dir == "" {
		return nil
	}
	c.build = buildID(o)
	failures, err := c.read(c.failures, o)
	if err != nil {
		return err
	}
	c.known = len(failures)
	for _, f := range failures {
		c.stored[f.plan.String()] = filepath.Join(corpusFailures, f.name)
		s.Enqueue(f.plan)
	}
	plans, err := c.read(c.dir, o)
	if err != nil {
		return err
	}
	known := c.readIndex()
	for _, r := range known.Rules {
		rules[r] = true
	}
	if known.First == plan.SeedString(o.First) {
		s.SkipSeeds(known.Seeds)
	}
	for _, p := range plans {
		i := slices.IndexFunc(known.Plans, func(k indexPlan) bool { return k.File == p.name })
		if i < 0 {
			c.stored[p.plan.String()] = p.name
			s.Enqueue(p.plan)
			continue
		}
		s.Keep(known.Plans[i].Features)
		c.names = append(c.names, p.name)
	}
	return nil
}

type planFile struct {
	name string
	plan plan.Plan
}

// read reads the plans of a directory and of its folders, the smallest first. It names files that are not valid
// plans, and leaves them as they are.
func (c *corpusFiles) read(dir string, o *explore.Options) ([]planFile, error) {
	removeOld(dir)
	names, folders, err := listPlans(dir)
	if err != nil {
		return nil, input.Errorf("--corpus: %w", err)
	}
	for _, folder := range folders {
		inner, below, _ := listPlans(filepath.Join(dir, folder)) // a volume has the unreadable folder lost+found
		anotherCorpus := slices.Contains(below, corpusFailures)
		if folder == corpusFailures || anotherCorpus {
			continue
		}
		for _, name := range inner {
			names = append(names, filepath.Join(folder, name))
		}
	}
	var list []planFile
	for _, name := range names {
		p, err := readPlan(dir, name, o)
		selected := slices.ContainsFunc(o.Scenarios, func(name string) bool { return scenario.Includes(name, p.Scenario) })
		switch {
		case errors.Is(err, errOtherEngine):
		case err != nil:
			fmt.Fprintf(c.warnings, "simrun: %s is skipped: %v\n", filepath.Join(dir, name), err)
			if dir == c.failures && (selected || p.Scenario == "") {
				c.unusable = append(c.unusable, filepath.Join(dir, name))
			}
		case selected:
			list = append(list, planFile{name, p})
		}
	}
	slices.SortStableFunc(list, func(a, b planFile) int { return len(a.plan.Faults) - len(b.plan.Faults) })
	return list, nil
}

// listPlans returns the names of the plans and of the folders in a directory.
func listPlans(dir string) (plans, folders []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		switch name := e.Name(); {
		case strings.HasPrefix(name, "."):
		case e.IsDir():
			folders = append(folders, name)
		case strings.HasSuffix(name, planSuffix):
			plans = append(plans, name)
		}
	}
	return plans, folders, err
}

// removeOld removes the files that an earlier process did not finish. Another process may still write a new one.
func removeOld(dir string) {
	entries, _ := os.ReadDir(dir) // the files are only in the way
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), atomicfile.DraftPrefix) {
			continue
		}
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > time.Hour {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}

var errOtherEngine = errors.New("the plan is in the folder of another engine")

func readPlan(dir, name string, o *explore.Options) (plan.Plan, error) {
	text, err := planfile.Read(nil, filepath.Join(dir, name)) // the name is never "-"
	if err != nil {
		return plan.Plan{}, err
	}
	p, err := plan.ParsePlan(text)
	if err != nil {
		return plan.Plan{}, err
	}
	inFolder := filepath.Dir(name) != "."
	if inFolder && p.Engine != nil && o.Draw.Engine == nil {
		return p, errOtherEngine
	}
	p.Mutant = o.Draw.Mutant
	p.SetEngine(o.Draw.Engine)
	return p, scenario.Override(&p, scenario.Options{Set: o.Draw.Set, Acks: o.Draw.Acks})
}

// readIndex returns the index, or an empty one if there is none, if it is damaged or if it comes from
// another version of simrun.
func (c *corpusFiles) readIndex() index {
	name := filepath.Join(c.dir, corpusIndex)
	file, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return index{}
	}
	var x index
	if err == nil {
		defer file.Close()
		err = json.NewDecoder(textfile.NewUTF8Reader(file)).Decode(&x)
	}
	if err != nil {
		fmt.Fprintf(c.warnings, "simrun: %s cannot be read, so all plans run again: %v\n", name, err)
		return index{}
	}
	if x.Build != c.build {
		return index{}
	}
	return x
}

// programSum is the checksum of this program. One that cannot be read has the id of its options.
var programSum = sync.OnceValue(func() []byte {
	h := sha256.New()
	if name, err := os.Executable(); err == nil {
		if f, err := os.Open(name); err == nil {
			_, _ = io.Copy(h, f)
			_ = f.Close()
		}
	}
	return h.Sum(nil)
})

// buildID identifies the program and the options that change runs.
func buildID(o *explore.Options) string {
	draw := o.Draw
	draw.Engine = nil // each has a directory of its own
	sum := sha256.Sum256(fmt.Appendf(nil, "%x %+v", programSum(), draw))
	return hex.EncodeToString(sum[:8])
}

func hashName(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:6])
}

// incomplete records that a file of the corpus could not be written, for example because the disk is full.
// The hunt continues, since its failures are worth more than the corpus.
func (c *corpusFiles) incomplete(err error) {
	if err == nil || c.lost != nil {
		return
	}
	c.lost = fmt.Errorf("the corpus in %s is incomplete: %w", c.dir, err)
	fmt.Fprintf(c.warnings, "simrun: %v; the hunt continues\n", c.lost)
}

// keep writes a plan that reached something new.
func (c *corpusFiles) keep(p *plan.Plan) {
	if c.dir == "" {
		return
	}
	text := p.String()
	if name, ok := c.stored[text]; ok {
		c.names = append(c.names, name)
		return
	}
	name := hashName(text) + planSuffix
	c.names = append(c.names, name)
	c.incomplete(atomicfile.Save(filepath.Join(c.dir, name), []byte(text)))
}

// keepFailure writes the plan of a failure. Without a corpus, or if that cannot be written, it is in a new
// directory for temporary files.
func (c *corpusFiles) keepFailure(f *Failure) (string, error) {
	base := f.Rule + "-" + hashName(f.Kind) + planSuffix
	if c.failures != "" {
		name := filepath.Join(c.failures, base)
		err := atomicfile.Save(name, []byte(f.text()))
		if err == nil || c.dir == "" {
			return name, err
		}
		c.incomplete(err)
	}
	var err error
	if c.failures, err = os.MkdirTemp("", "simrun-hunt-"); err != nil {
		return "", err
	}
	name := filepath.Join(c.failures, base)
	return name, atomicfile.Save(name, []byte(f.text()))
}

// replaceFailure writes the shrunk plan of a failure.
func (c *corpusFiles) replaceFailure(f *Failure) {
	if err := atomicfile.Save(f.File, []byte(f.text())); err != nil {
		fmt.Fprintf(c.warnings, "simrun: %s keeps the plan as it was found: %v\n", f.File, err)
	}
}

// failureOf returns the file of a failure from an earlier hunt.
func (c *corpusFiles) failureOf(p *plan.Plan) (string, bool) {
	name, ok := c.stored[p.String()]
	return filepath.Join(c.dir, name), ok && filepath.Dir(name) == corpusFailures
}

// saveEvery is the interval at which the index is written. Plans that are not in it run again.
const saveEvery = 20 * time.Second

func (c *corpusFiles) saveSometimes(s *explore.Search, rules map[string]bool) {
	if time.Since(c.saved) >= saveEvery {
		c.save(s, rules)
	}
}

// save writes the index.
func (c *corpusFiles) save(s *explore.Search, rules map[string]bool) {
	c.saved = time.Now()
	if c.dir == "" {
		return
	}
	x := index{Build: c.build, First: plan.SeedString(s.First()), Seeds: s.Seeds(), Plans: make([]indexPlan, len(s.Kept()))}
	for r, checked := range rules {
		if checked {
			x.Rules = append(x.Rules, r)
		}
	}
	slices.Sort(x.Rules)
	for i, features := range s.Kept() {
		x.Plans[i] = indexPlan{c.names[i], features}
	}
	text, err := json.Marshal(&x)
	if err == nil {
		err = atomicfile.Save(filepath.Join(c.dir, corpusIndex), text)
	}
	c.incomplete(err)
}
