package hunt

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/file/textfile"
	"trial/sim/cluster/plan"
	"trial/sim/service/digest"
	"trial/sim/service/failure"
)

// Shards gets the input first, and takes what comes from the shards of trials.
type Shards interface {
	// Open reports whether a file must have the report of a shard.
	Open(file string) bool
	// Take reports whether a line comes from such a shard.
	Take(file, line string) bool
}

// collector fills a Report from lines.
type collector struct {
	shards Shards
	taken  int
	Report
	runs      map[string]bool       // by seed, trace hash and verdict: a part that ran again prints the same runs
	plain     map[string]*Collected // rule -> runs that failed by it, from outputs that name no kinds
	unreached map[string]bool
	summed    map[string]bool // engines with a summary
	objects   int             // lines of simrun

	input string           // what is being read now
	parts map[string]*part // by shard, or by input without one
	empty []string         // files of the command line without a line of simrun
}

// Collect merges the JSON lines of hunts and runs. args are files, folders, or - for stdin.
// shards may be nil. If all input is for it, the report is nil.
func Collect(args []string, stdin io.Reader, shards Shards) (*Report, error) {
	c := &collector{shards: shards, runs: map[string]bool{}, plain: map[string]*Collected{}, unreached: map[string]bool{}, parts: map[string]*part{}}
	c.Failures, c.Unfinished, c.Missing = []*Collected{}, []string{}, []string{} // empty lists in JSON
	c.Engines, c.summed = map[string][]string{}, map[string]bool{}
	for _, a := range args {
		before := c.objects
		if err := c.read(a, stdin); err != nil {
			return nil, input.Errorf("collect: %w", err)
		}
		if c.objects == before {
			c.empty = append(c.empty, input.Name(a))
		}
	}
	if c.objects == 0 && c.taken > 0 {
		return nil, nil
	} else if c.objects == 0 {
		return nil, input.Errorf("%s: no line comes from simrun hunt --json or simrun run --json, or from simrun try --shard", strings.Join(args, ", "))
	}
	c.addUnprinted()
	for _, rule := range sorted(c.plain) {
		if !slices.ContainsFunc(c.Failures, func(f *Collected) bool { return f.Rule == rule }) {
			c.Failures = append(c.Failures, c.plain[rule])
		}
	}
	c.mergeMistakes()
	for _, f := range c.Failures {
		for _, p := range c.parts { // unordered: sums
			n := p.kinds[f.Kind]
			for _, kind := range f.merged {
				n += p.kinds[kind]
			}
			if n > 0 {
				f.Shards++
				f.Runs += n
			}
		}
		f.Runs = max(f.Runs, 1) // a part that was killed has printed no sums
	}
	slices.SortStableFunc(c.Failures, func(a, b *Collected) int {
		return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.CPUSeconds, b.CPUSeconds), cmp.Compare(a.Kind, b.Kind))
	})
	c.Runs, c.UpperBound, c.Unreached = len(c.runs), UpperBound(c.Failed, c.Seeds), sorted(c.unreached)
	c.findGaps()
	c.compareShards()
	if c.Runs == 0 && c.Complete() {
		c.Undone = []string{"the input has no run; collect the whole output of each part"}
	}
	return &c.Report, nil
}

// read reads a file, all files of a folder, or standard input.
func (c *collector) read(name string, stdin io.Reader) error {
	if c.input = input.Name(name); name == "-" {
		return c.lines(stdin)
	}
	return filepath.WalkDir(name, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if isBesideShard(path) && path != name {
			return nil
		}
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		c.input = path
		if c.shards != nil && c.shards.Open(path) {
			c.taken++
		}
		return c.lines(f)
	})
}

// isBesideShard reports whether a file is a page or the output of a trial, whose services may print anything.
func isBesideShard(path string) bool {
	_, err := os.Stat(filepath.Join(filepath.Dir(path), "situations.html"))
	return err == nil && slices.Contains([]string{"output.log", "report.txt", "situations.html", "timeline.html"}, filepath.Base(path))
}

// maxLine has room for two plans.
const maxLine = 4 * plan.MaxBytes

// splitLongLines is bufio.ScanLines in linear time. That function searches a long line from its start after each read.
func splitLongLines() bufio.SplitFunc {
	searched := 0
	return func(data []byte, atEOF bool) (int, []byte, error) {
		if !atEOF && bytes.IndexByte(data[searched:], '\n') < 0 {
			searched = len(data)
			return 0, nil, nil
		}
		searched = 0
		return bufio.ScanLines(data, atEOF)
	}
}

// lines reads one output. A part that was killed may have ended in the middle of a line.
func (c *collector) lines(r io.Reader) error {
	lines := bufio.NewScanner(textfile.NewReader(r))
	lines.Buffer(nil, maxLine)
	lines.Split(splitLongLines())
	for n := 1; lines.Scan(); n++ {
		line, before := lines.Text(), c.objects
		c.line(line)
		// The rest of a log may have any bytes, but encoding/json has replaced those of a result.
		if _, object, _ := strings.Cut(line, "{"); c.objects > before && !utf8.ValidString(object) {
			return fmt.Errorf("%s: line %d has a character in an old encoding; save the file as UTF-8", c.input, n)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("%s: %w", c.input, textfile.TooLarge("a line", maxLine))
	} else if lines.Err() != nil {
		return fmt.Errorf("%s: %w", c.input, lines.Err())
	}
	return nil
}

// anyLine has the fields of all objects that hunt and run print.
type anyLine struct {
	Type, Shard, Text              string
	Seed, Hash, Verdict, Reason    string
	Rules                          []string
	Changed, Interrupted, Hunt     bool
	Kind, Rule, Plan, Shrunk, File string
	Runs, Left                     int
	CPUSeconds                     float64
	Broken                         []failure.Feature
	Unreached, Unchecked, Undone   []string
	Engine, Logs                   string
	Try                            *ServiceRun
	Kinds                          map[string]int
	Digest                         digest.Digest
	*Tier
}

func (c *collector) line(text string) {
	if strings.TrimSpace(text) == "" {
		return
	}
	if c.shards != nil && c.shards.Take(c.input, text) {
		c.taken++
		return
	}
	var l anyLine
	// A broken line sets no field. A key can have another type in each kind of line, and Unmarshal then still sets the others.
	_, object, _ := strings.Cut(text, "{")
	_ = json.Unmarshal([]byte("{"+object), &l)
	if l.Type == "" && l.Hash == "" {
		c.Skipped++
		if p := c.parts[c.input]; p != nil && strings.HasPrefix(text, `{"`) {
			p.cut = true
		}
		return
	}
	c.objects++
	c.engine(&l)
	for _, b := range l.Broken {
		xslices.FindOrAdd(&c.Failures, &Collected{Kind: b.Kind(), Rule: failure.FeatureRule, Reason: b.Reason}, func(f **Collected) bool { return (*f).Kind == b.Kind() })
	}
	switch l.Type {
	case "":
		c.part(&l).ran(&l)
		c.result(&l)
	case "start":
		c.part(&l).start()
	case "log", "error": // either shows that the shard has started
		if p := c.part(&l); p.shard && l.Type == "error" {
			c.Errors = xslices.AppendNew(c.Errors, fmt.Sprintf("shard %s exited with an error: %s", l.Shard, l.Text))
		}
	case "progress":
		c.part(&l).progress(&l)
	case "failure":
		c.failure(&l)
	case "summary":
		c.part(&l).end(&l)
		c.summary(&l)
	}
}

// engine notes the engine of a line, and what it has left unchecked.
func (c *collector) engine(l *anyLine) {
	if l.Engine == "" {
		return
	}
	before, known := c.Engines[l.Engine]
	if l.Type == "summary" && !c.summed[l.Engine] { // a run lists only what cannot be checked at all
		c.summed[l.Engine], known = true, false
	} else if l.Type != "summary" && known {
		return
	}
	c.Engines[l.Engine] = slices.DeleteFunc(l.Unchecked, func(rule string) bool { return rule == "" || known && !slices.Contains(before, rule) })
}

// result counts one run, and each run once.
func (c *collector) result(l *anyLine) {
	key := l.Seed + l.Hash + l.Verdict // one run may pass in one part and fail in another, as with --verify
	if c.runs[key] || len(l.Undone) > 0 {
		return
	}
	c.runs[key] = true
	if !l.Changed {
		c.Seeds++
	}
	if l.Verdict == "pass" {
		return
	}
	if !l.Changed {
		c.Failed++
	}
	rule := l.Verdict
	if len(l.Rules) > 0 {
		rule = l.Rules[0]
	}
	if c.plain[rule] == nil {
		c.plain[rule] = &Collected{Kind: rule, Rule: rule, Reason: l.Reason}
	}
	c.plain[rule].Runs++
}

// failure adds the plan of a failure.
func (c *collector) failure(l *anyLine) {
	i := slices.IndexFunc(c.Failures, func(f *Collected) bool { return f.Kind == l.Kind })
	if i < 0 {
		i = len(c.Failures)
		c.Failures = append(c.Failures, &Collected{Kind: l.Kind, Rule: l.Rule, CPUSeconds: l.CPUSeconds})
	}
	f := c.Failures[i]
	f.CPUSeconds = min(f.CPUSeconds, l.CPUSeconds)
	if l.Try != nil {
		if f.Try == nil || len(l.Try.Faults) < len(f.Try.Faults) {
			f.Try, f.Reason, f.Logs = l.Try, l.Reason, l.Logs
		}
		return
	}
	x := Collected{Plan: cmp.Or(l.Shrunk, l.Plan), shrunk: l.Shrunk != ""}
	p, err := plan.ParsePlan(x.Plan)
	if x.size = len(p.Faults); err != nil { // from another version, or with a mutant
		x.Problem, x.size = err.Error(), strings.Count(x.Plan, "\n")
	}
	if f.Plan == "" || x.better(f) {
		f.Plan, f.Reason, f.Problem, f.shrunk, f.size = x.Plan, l.Reason, x.Problem, x.shrunk, x.size
		f.Engine, f.Logs, f.Tier = p.Engine, l.Logs, l.Tier
	}
}

// mergeMistakes joins the failures of services that have one mistake. Each part names a mistake after its own first example. The
// example that needs the fewest families of faults stays.
func (c *collector) mergeMistakes() {
	hasMistake := func(f *Collected) bool { return f.Try != nil && f.Try.Mistake != nil }
	all := xslices.Filter(c.Failures, hasMistake)
	slices.SortFunc(all, func(a, b *Collected) int {
		return cmp.Or(cmp.Compare(len(a.Try.Mistake.Needs), len(b.Try.Mistake.Needs)), cmp.Compare(a.Kind, b.Kind))
	})
	var kept []*Collected
	for _, f := range all {
		i := slices.IndexFunc(kept, func(k *Collected) bool { return k.Try.Mistake.Explains(*f.Try.Mistake) })
		if i < 0 {
			kept = append(kept, f)
			continue
		}
		k := kept[i]
		k.Try.Mistake.Learn(*f.Try.Mistake)
		k.merged, k.CPUSeconds = append(k.merged, f.Kind), min(k.CPUSeconds, f.CPUSeconds)
	}
	c.Failures = append(slices.DeleteFunc(c.Failures, hasMistake), kept...)
}

// better reports whether the plan is a better example than another one: it can run here, it is shrunk, it is smaller.
func (f *Collected) better(than *Collected) bool {
	switch {
	case (f.Problem == "") != (than.Problem == ""):
		return f.Problem == ""
	case f.shrunk != than.shrunk:
		return f.shrunk
	}
	return f.size < than.size
}

func (c *collector) summary(l *anyLine) {
	c.CPUSeconds += l.CPUSeconds
	if c.Summaries++; c.Summaries == 1 {
		for _, name := range l.Unreached {
			c.unreached[name] = true
		}
	}
	maps.DeleteFunc(c.unreached, func(name string, _ bool) bool { return !slices.Contains(l.Unreached, name) })
}

// addUnprinted adds the failures that only a summary names, because the lines with their plans are lost.
func (c *collector) addUnprinted() {
	for _, name := range sorted(c.parts) {
		p := c.parts[name]
		for _, kind := range sorted(p.kinds) {
			if p.kinds[kind] > 0 && !slices.ContainsFunc(c.Failures, func(f *Collected) bool { return f.Kind == kind }) {
				rule, _, _ := strings.Cut(kind, " ")
				c.Failures = append(c.Failures, &Collected{Kind: kind, Rule: rule, CPUSeconds: p.cpu})
			}
		}
	}
}

// sorted returns the keys of a map in order.
func sorted[V any](m map[string]V) []string {
	return append([]string{}, slices.Sorted(maps.Keys(m))...)
}
