package runner

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"trial/sim/linux/supervisor"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
	"trial/try/internal/report"
)

// memo is what a trial leaves in the cache for the next one with the same command line.
type memo struct {
	// Failure is the last failure, or nil. Family is that of its situation.
	Failure *baseline.Entry
	Family  service.Family
	Further bool // only Options.For has found it

	// Passed has runs by attempt. They hold while Inputs and the files in cacheEntry.Host are the same.
	Passed     map[string][]byte
	Inputs     string
	Unfinished bool
}

// journal collects the runs that have passed. A nil journal remembers nothing.
type journal struct {
	cache      cache
	key        string
	wasFurther bool // see memo.Further

	mu      sync.Mutex
	earlier map[string][]byte
	host    supervisor.HostView // of the earlier runs
	next    memo
	size    int
	looks   supervisor.HostLooks
}

// journalLimit is the most bytes of runs that one trial leaves.
const journalLimit = 32 << 20

// openJournal returns nil for a trial that writes no files, or whose runs must all happen.
func (t *trial) openJournal() *journal {
	if t.o.Artifacts == "" || t.o.RealTime || t.o.Verify || t.o.KeepOutput || t.o.List || t.spec.Schedule != nil || t.spec.Rounds == 0 {
		return nil
	}
	c := openCache()
	if c.dir == "" {
		return nil
	}
	t.hidden = append(t.hidden, c.dir)
	artifacts, _ := filepath.Abs(t.o.Artifacts)
	line := fmt.Sprintln(artifacts, t.spec.Dir, t.o.Line, t.o.FirstSeed, t.spec.Situations, t.spec.Kinds, t.spec.Rounds, t.o.Shard, t.o.Cold, t.o.ShrinkRuns)
	return &journal{cache: c, looks: supervisor.HostLooks{}, key: fmt.Sprintf("%.16x", sha256.Sum256([]byte(line)))}
}

// inputs returns a checksum of all that runs depend on, beside the files that their programs see. It is "" if that is not known.
func (x *executor) inputs(calm *outcome) string {
	self, err := os.Stat("/proc/self/exe")
	if err != nil || x.spec.LoadedEngine != nil { // the files of another engine are not in the view of the host
		return ""
	}
	h := sha256.New()
	fmt.Fprintln(h, self.Size(), self.ModTime().UnixNano(), report.DescribeHost(), x.epoch.UnixNano(), x.unwatched, calm.Hash)
	err = x.spec.WriteInputs(h)
	if err != nil {
		return ""
	}
	return string(h.Sum(nil))
}

// LastFailure implements search.Saver. It also takes the runs of an unfinished trial.
func (x *executor) LastFailure(calm *search.Outcome) (*baseline.Entry, service.Family) {
	j := x.journal
	if j == nil {
		return nil, ""
	}
	e, _ := j.cache.get(j.key)
	was := e.Memo
	j.next = memo{Inputs: x.inputs(runOf(calm)), Passed: map[string][]byte{}}
	continues := was.Unfinished || x.o.For > 0
	if continues && was.Inputs != "" && was.Inputs == j.next.Inputs && e.Host.Holds(x.hidden) {
		j.earlier, j.host = was.Passed, e.Host
	}
	// A finished trial has left its files. The user removes them to start anew.
	_, err := os.Stat(x.o.Artifacts)
	if err != nil || was.Further && x.o.For == 0 {
		return nil, ""
	}
	j.wasFurther = was.Further
	return was.Failure, was.Family
}

// see notes the files that a run has depended on.
func (j *journal) see(looks supervisor.HostLooks) {
	j.mu.Lock()
	defer j.mu.Unlock()
	maps.Copy(j.looks, looks)
}

// passedRun is an outcome as the journal has it.
type passedRun struct {
	Run   report.PassedRun
	Found search.Observed
}

func keyOf(a search.Attempt) string {
	return fmt.Sprintln(a.Seed, a.Schedule, a.Length, a.Limit, a.Spares)
}

// Recall implements search.Saver. An attempt without a readable entry runs.
func (x *executor) Recall(a search.Attempt) *search.Outcome {
	if x.journal == nil {
		return nil
	}
	var p passedRun
	err := gob.NewDecoder(bytes.NewReader(x.journal.earlier[keyOf(a)])).Decode(&p)
	if err != nil {
		return nil
	}
	o := attempt{Attempt: a}.outcome()
	o.found, o.reused = p.Found, true
	p.Run.Restore(x.spec, &o.Run)
	x.progress(o.Passed, "")
	return x.judged(o)
}

// Record implements search.Saver.
func (x *executor) Record(a search.Attempt, passed *search.Outcome) {
	j, o := x.journal, runOf(passed)
	if j == nil {
		return
	}
	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(passedRun{report.PassedRunOf(x.spec, &o.Run), o.found})
	j.mu.Lock()
	defer j.mu.Unlock()
	if err == nil && j.size < journalLimit {
		j.next.Passed[keyOf(a)], j.size = b.Bytes(), j.size+b.Len()
	}
}

// remember writes the memo of a search. shown is the run that its report shows. It precedes the artifacts, which change folders.
func (x *executor) remember(ctx context.Context, found, shown *search.Outcome) {
	j := x.journal
	if j == nil || j.next.Passed == nil { // the earlier memo stays if the first run has not passed
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	var e cacheEntry
	switch s := found.Situation; {
	case !found.Failed():
		e.Host = j.looks.View(x.hidden)
		if e.Host == nil || !j.host.Holds(x.hidden) {
			break
		}
		e.Host.Add(j.host)
		e.Memo = j.next
		e.Memo.Unfinished = ctx.Err() != nil && !errors.Is(context.Cause(ctx), search.ErrBudget)
		maps.Copy(e.Memo.Passed, j.earlier)
	case found.Result != search.Fail || len(runOf(shown).Failure.Caveats) > 0 || ctx.Err() != nil: // the next report must examine it again
	case x.plan.OnlyEntries: // a baseline has not examined it
	case slices.ContainsFunc(x.rep.Kept, report.Kept.HasFailed): // the file has it, until the user removes it there
	default:
		e.Memo.Failure, e.Memo.Further = new(x.plan.ShrunkEntry(found, shown)), x.search.Further != nil || x.search.FailedAgain && j.wasFurther
		if s != nil {
			e.Memo.Family = s.Family
		}
	}
	j.cache.put(j.key, e)
}
