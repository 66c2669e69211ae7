package runner

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/digest"
	"trial/sim/service/search"
	"trial/try/internal/report"
)

// readFiles collects the files that the runs of a shard have read.
type readFiles struct {
	mu     sync.Mutex
	sorted []string
}

// add adds some files, and returns all.
func (r *readFiles) add(files ...string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sorted = xslices.Union(r.sorted, files)
	return r.sorted
}

// notCompared are the flags of a replay line that change no run, or whose values the spec records better.
var notCompared = []string{"test", "artifacts", "keep-output", "patience", "file", "env", "previous"}

// beginPart identifies the shard of a search, after its run without faults. Its result adds the files that later runs have read.
func (x *executor) beginPart(calm *search.Outcome) (end func()) {
	r := x.spec.NewDigest(x.hidden)
	x.digestFlags(r)
	x.digestSearch(r)
	r.Set("--seed", fmt.Sprint(x.o.FirstSeed))
	if calm.Result == search.Pass { // the shards divide this list by position
		const name = "the list of fault scenarios"
		x.search.Begin(calm)
		names := xslices.Map(x.search.Situations.Selected(), func(s service.Situation) string { return s.Name })
		r.Read[name] = r.Text(name, x.spec.Hide(strings.Join(names, "\n")))
	}
	file, _ := filepath.Abs(filepath.Join(x.spec.Dir, x.o.Name))
	r.AddFiles(append([]string{file}, runOf(calm).Files...)...)
	x.rep.Part = &report.Part{Shard: x.o.Shard, Trial: x.o.Name, Checksum: r.Checksum(), Digest: &r.Digest}
	x.spec.DigestFiles(r, x.read.add()) // most files are known now, and the budget leaves little time at the end
	return func() { x.spec.DigestFiles(r, x.read.add(x.readEarlier()...)) }
}

func (t *trial) digestFlags(r *digest.Recorder) {
	flags := map[string]string{}
	for _, f := range t.o.Line.Flags {
		if !slices.Contains(notCompared, f.Name) {
			flags[f.Name] += t.spec.Hide(f.Value) + "\n"
		}
	}
	for name, values := range flags {
		r.Set("--"+name, values)
	}
}

// digestSearch adds the baseline and the version of Trial, which decide what a search runs and accepts.
func (t *trial) digestSearch(r *digest.Recorder) {
	if len(t.o.Mistakes) > 0 {
		entries, _ := json.Marshal(t.o.Mistakes) // they have only strings and numbers
		r.Given[baseline.FileName] = digest.SumOf(string(entries))
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		r.Set(digest.VersionOfTrial, info.Main.Version)
	}
}

// BeginDigest records the settings of a hunt's shard before its first run. Its result adds the files that the run without faults has read.
func (s *Seeds) BeginDigest() (end func() *digest.Digest) {
	r := s.t.spec.NewDigest(s.t.hidden)
	s.t.digestSearch(r)
	return func() *digest.Digest {
		if s.calm != nil {
			s.t.spec.DigestFiles(r, xslices.Union(runOf(s.calm).Files))
		}
		return &digest.Digest{Given: r.Given, Read: r.Read} // each shard has such a run, so none needs the files nearby
	}
}

// readEarlier returns the files of the runs that the search has reused.
func (x *executor) readEarlier() (files []string) {
	if x.rep.Reused == 0 {
		return nil
	}
	for name, e := range x.journal.host {
		if e.Read {
			files = append(files, name)
		}
	}
	return files
}
