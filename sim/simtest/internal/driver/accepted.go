package driver

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/cluster/scenario"
	"trial/sim/internal/gotest"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
)

// mistakes returns the entries for the test in the folder of its package.
func (r *Runner) mistakes(t testing.TB) baseline.List {
	t.Helper()
	if r.file == nil {
		all, err := baseline.Read(filepath.Join(gotest.FirstDir, baseline.FileName))
		if err != nil {
			t.Fatal(escape.Text(err.Error()))
		}
		for _, e := range all.Kept() {
			gotest.WarnIfGone(e.Trial, baseline.FileName)
		}
		r.file = new(all.For(r.TrialName()))
	}
	return *r.file
}

// MistakesAt returns the mistakes of the failures with a key. A testing.T does not tell which of its checks have failed, so that
// mistake has no kind, and no entry accepts it.
func (r *Runner) MistakesAt(o *testrun.Outcome, key string) []baseline.Entry {
	list := o.Mistakes[key]
	if strings.HasPrefix(key, testrun.FailedT) {
		return []baseline.Entry{{}}
	} else if list == nil {
		list = []baseline.Entry{testrun.OwnMistake(key, o.Script.Tally)}
	}
	return xslices.Map(list, func(e baseline.Entry) baseline.Entry {
		e.Subject = r.WithoutLines(e.Subject)
		return e
	})
}

// withoutAccepted removes the accepted failures of a run that has a new one, so that shrinking and the report follow that one.
func (r *Runner) withoutAccepted(a testrun.Attempt, o testrun.Outcome) testrun.Outcome {
	if a.Tolerance == nil || len(o.Struck()) == 0 {
		return o
	}
	byKey := map[string][]baseline.Entry{}
	for _, key := range o.Keys() {
		byKey[key] = xslices.Filter(r.MistakesAt(&o, key), a.Tolerance.IsNew)
	}
	if fails := xslices.Filter(o.Fails, func(f testrun.Failure) bool { return len(byKey[f.Key]) > 0 }); len(fails) > 0 {
		o.Fails, o.Mistakes = fails, byKey
	}
	return o
}

// mistakesOf returns the mistakes of all failures of a run.
func (r *Runner) mistakesOf(run *Ran) (list []baseline.Entry) {
	for _, key := range run.Keys() {
		list = append(list, r.MistakesAt(&run.Outcome, key)...)
	}
	for i := range list {
		list[i].Faults = run.In.Shrunk()
	}
	return list
}

func (r *Runner) offer(e baseline.Entry) {
	xslices.FindOrAdd((*[]baseline.Entry)(&r.offers), e, func(old *baseline.Entry) bool { return old.ID() == e.ID() }).Join(e)
}

// writeOffers prints the commands that accept the mistakes, the warnings and the shortfalls of the test, if go test keeps artifacts.
func (x *Executor) writeOffers() {
	t, s := x.t, x.Search
	t.Helper()
	if s.Baseline {
		for _, f := range s.Findings(func(o *search.Outcome) *search.Outcome { return s.Shrink(x.Ctx, o) }) {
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
	dir := filepath.Join(t.ArtifactDir(), strconv.Itoa(max(x.Call, 1)))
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
