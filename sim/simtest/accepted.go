package simtest

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/escape"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/identity"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/scenario"
	"trial/sim/internal/gotest"
)

// trialName is the name of the test in the file of mistakes.
func (r *runner) trialName() string {
	if r.call > 1 {
		return fmt.Sprint(r.name, " ", r.call)
	}
	return r.name
}

// mistakes returns the entries for the test in the folder of its package.
func (r *runner) mistakes(t testing.TB) baseline.List {
	t.Helper()
	if r.file == nil {
		all, err := baseline.Read(filepath.Join(gotest.FirstDir, baseline.FileName))
		if err != nil {
			t.Fatal(escape.Text(err.Error()))
		}
		for _, e := range all.Kept() {
			gotest.WarnIfGone(e.Trial, baseline.FileName)
		}
		r.file = new(all.For(r.trialName()))
	}
	return *r.file
}

// tolerance lets a run go on after the wrong records of accepted mistakes, so that these hide no other one.
type tolerance struct {
	Mistakes baseline.List
	Run      baseline.Entry // has the parts of an entry that follow from the attempt
	Surveys  bool
}

func (t *tolerance) entry(e baseline.Entry) baseline.Entry {
	e.Trial, e.Situation, e.Situations, e.Drawn, e.Seed, e.Faults = t.Run.Trial, t.Run.Situation, t.Run.Situations, t.Run.Drawn, t.Run.Seed, t.Run.Faults
	e.Window, e.Source, e.Version, e.Since = t.Run.Window, t.Run.Source, t.Run.Version, max(e.Since, t.Run.Since)
	return e
}

// tolerates reports whether the run goes on after a wrong record.
func (c *Cluster) tolerates(f *promise.Failure) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	needs := c.script.tally.families()
	return len(needs) > 0 && !search.EndsRun(f) &&
		c.seen.Met.Tolerates(c.tolerance.Mistakes, f, c.tolerance.entry(search.MistakeOf(f, needs, nil)), 1, c.tolerance.Surveys)
}

// noteMistake adds the mistake of a failure with a key. The caller holds c.mu.
func (c *Cluster) noteMistake(key string, e baseline.Entry) {
	if c.seen.Mistakes == nil {
		c.seen.Mistakes = map[string][]baseline.Entry{}
	}
	list := c.seen.Mistakes[key]
	xslices.FindOrAdd(&list, e, func(old *baseline.Entry) bool { return old.ID() == e.ID() }).Join(e)
	c.seen.Mistakes[key] = list
}

// ownMistake returns that of a failure that is no broken promise. It has only its place in the test.
func ownMistake(place string, faults tally) baseline.Entry {
	return baseline.Entry{Kind: promise.NotWorking, Subject: place, Harm: identity.NoHarmShown.Name(), Needs: faults.families()}
}

// noteAssertion adds the mistake of a failed check. Its place has all callers in the test, because checks may share a helper.
func (c *Cluster) noteAssertion(key string) {
	pcs, places := make([]uintptr, 64), []string{key}
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs)])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if slices.Contains(c.dirs, path.Dir(f.File)) {
			places = xslices.AppendNew(places, fmt.Sprintf("%s:%d", path.Base(f.File), f.Line))
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noteMistake(key, ownMistake(strings.Join(places, ", called from "), c.script.tally))
}

// mistakesAt returns the mistakes of the failures with a key. A testing.T does not tell which of its checks have failed, so that
// mistake has no kind, and no entry accepts it.
func (r *runner) mistakesAt(o *outcome, key string) []baseline.Entry {
	list := o.Mistakes[key]
	if strings.HasPrefix(key, failedT) {
		return []baseline.Entry{{}}
	} else if list == nil {
		list = []baseline.Entry{ownMistake(key, o.script.tally)}
	}
	return xslices.Map(list, func(e baseline.Entry) baseline.Entry {
		e.Subject = r.withoutLines(e.Subject)
		return e
	})
}

// withoutAccepted removes the accepted failures of a run that has a new one, so that shrinking and the report follow that one.
func (r *runner) withoutAccepted(a attempt, o outcome) outcome {
	if a.tolerance == nil || len(o.struck()) == 0 {
		return o
	}
	isNew, byKey := func(e baseline.Entry) bool { return len(a.tolerance.Mistakes.Accepting(a.tolerance.entry(e))) == 0 }, map[string][]baseline.Entry{}
	for _, key := range o.keys() {
		byKey[key] = xslices.Filter(r.mistakesAt(&o, key), isNew)
	}
	if fails := xslices.Filter(o.fails, func(f failure) bool { return len(byKey[f.key]) > 0 }); len(fails) > 0 {
		o.fails, o.Mistakes = fails, byKey
	}
	return o
}

func (o *outcome) keys() (list []string) {
	for _, f := range o.fails {
		list = xslices.AppendNew(list, f.key)
	}
	return list
}

// mistakesOf returns the mistakes of all failures of a run.
func (r *runner) mistakesOf(run *ran) (list []baseline.Entry) {
	for _, key := range run.keys() {
		list = append(list, r.mistakesAt(&run.outcome, key)...)
	}
	for i := range list {
		list[i].Faults = run.in.shrunk()
	}
	return list
}

var position = regexp.MustCompile(`[^\s/]+\.go:\d+`)

// withoutLines replaces the line numbers in a text by their statements, which outlast an edit. A line without its source stays.
func (r *runner) withoutLines(text string) string {
	return position.ReplaceAllStringFunc(text, func(at string) string {
		file, number, _ := strings.Cut(at, ":")
		n, _ := strconv.Atoi(number)
		for _, dir := range append(slices.Clip(r.dirs), gotest.FirstDir) {
			source, err := os.ReadFile(filepath.Join(dir, file))
			if lines := strings.Split(string(source), "\n"); err == nil && 0 < n && n <= len(lines) {
				return file + ": " + baseline.CallAt(lines[n-1:])
			}
		}
		return at
	})
}

func (r *runner) offer(e baseline.Entry) {
	xslices.FindOrAdd((*[]baseline.Entry)(&r.offers), e, func(old *baseline.Entry) bool { return old.ID() == e.ID() }).Join(e)
}

// writeOffers prints the commands that accept the mistakes, the warnings and the shortfalls of the test, if go test keeps artifacts.
func (x *executor) writeOffers() {
	t, s := x.t, x.search
	t.Helper()
	if s.Baseline {
		for _, f := range s.Findings(func(o *search.Outcome) *search.Outcome { return s.Shrink(x.ctx, o) }) {
			s.Offers = append(s.Offers, f.Offer)
		}
	}
	for _, o := range s.Offers {
		if o.Kind != "" {
			x.offer(o.Entry)
		} else if gotest.KeepsArtifacts() {
			t.Log("note:   a failure reported to a testing.T cannot be accepted; report it to the cluster, as in c.Errorf or require.Equal(c, ...)")
		}
		if o.WhyNew != "" {
			t.Log("note:   " + escape.Text(o.WhyNew))
		}
	}
	if !gotest.KeepsArtifacts() || x.found || len(x.offers) == 0 {
		return
	}
	dir := filepath.Join(t.ArtifactDir(), strconv.Itoa(max(x.call, 1)))
	write := func(file, about string, o baseline.Offer) {
		t.Helper()
		o.Folder, o.Gap = gotest.FirstDir, s.OfferGap("Config.KeepGoing", "-timeout")
		err := o.Write(file)
		if err != nil {
			t.Errorf("cannot write the file for simrun accept: %v", err)
			return
		}
		t.Logf("accept: simrun accept %s %s  # %s", scenario.ShellWord(file), baseline.ReasonPlaceholder, escape.Text(strings.Join(strings.Fields(about), " ")))
	}
	for _, e := range x.offers {
		write(baseline.FileOf(dir, e), baseline.Title(e.Sentence(), e.Place()), baseline.Offer{Entry: e})
	}
	write(baseline.FileOfAll(dir, service.Shard{}), "all failures and warnings of this test", baseline.Offer{All: x.offers})
}
