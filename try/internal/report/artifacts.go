package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"trial/clock"
	"trial/internal/text/escape"
	"trial/sim/linux"
	"trial/sim/page"
	"trial/sim/report/timeline"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// The files of a run. Each folder with such files has outputFile.
const (
	timelineFile, outputFile, recordFile = "timeline.html", "output.log", "run.json"
	situationsFile, stacksFile           = overview.FileName, "stacks.txt"
	lcovFile                             = "lcov.info"
	// lockFile exists while a trial writes to a folder.
	lockFile = ".lock"
)

// RecordIn returns the file with the Record in a folder of artifacts.
func RecordIn(dir string) string { return filepath.Join(dir, recordFile) }

// OutputIn returns the file that each trial replaces in a folder of artifacts.
func OutputIn(dir string) string { return filepath.Join(dir, outputFile) }

// writeArtifacts saves the files of a run, and gives the report of a failure its replay line.
func (r *Report) writeArtifacts(o *Run) {
	if o.Failed() {
		r.setReplay(o, r.options.Recorded)
		if r.options.Rerun != nil {
			r.Rerun = r.spec.Hide(r.options.Rerun(o.Seed, o.FaultsText()))
		}
	}
	if r.options.Artifacts == "" {
		return
	}
	dir, release, err := claimFolder(r.options.Artifacts, r.options.Begun)
	if err == nil {
		defer release()
		err = errors.Join(removeOwnFiles(dir, r.options.Recorded), r.writeTo(dir, o))
	}
	if err != nil {
		r.Notes = append(r.Notes, verdict.Notef(writeFailed, "cannot write the files of this run: %v", err))
	}
}

func (r *Report) writeTo(dir string, o *Run) (err error) {
	var output bytes.Buffer
	for _, l := range o.Output {
		output.WriteString(escape.Text(l.String()) + "\n")
	}
	files := map[string][]byte{outputFile: output.Bytes()}
	for name, log := range o.BrokerLogs {
		files[name+".log"] = []byte(escape.Text(log))
	}
	if len(o.Stacks) > 0 {
		files[stacksFile] = []byte(o.Stacks.Text())
	}
	if o.Failed() && r.options.Recorded == "" && !r.options.RealTime { // a replay keeps the record of the first run
		record := newRecord(r.spec, o)
		record.Origin = cmp.Or(o.Origin, OriginOf(r.spec, o))
		record.Line = r.options.Line.saved(r.spec)
		if r.options.Digest != nil {
			record.Digest = r.options.Digest(o)
		}
		files[recordFile], _ = json.MarshalIndent(record, "", " ")
		r.setReplay(o, RecordIn(dir))
	}
	if o.Timeline != nil {
		if files[timelineFile], err = o.Timeline("simrun try", r.Replay); err != nil {
			delete(files, timelineFile)
		}
	}
	if r.lcov != nil {
		files[lcovFile] = r.lcov
	}
	r.Artifacts = map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		content, failed := r.safeContent(name, files[name])
		if failed == nil {
			failed = saveOwn(dir, name, content)
		}
		err = errors.Join(err, failed)
		if failed == nil {
			r.Artifacts[strings.TrimSuffix(name, filepath.Ext(name))] = filepath.Join(dir, name)
		}
	}
	return err
}

// safeContent returns the content of a file without secrets.
func (r *Report) safeContent(name string, content []byte) ([]byte, error) {
	switch secrets := r.spec.Redaction; name {
	case timelineFile:
		return page.EditTimeline(content, secrets.JSON)
	case recordFile:
		return secrets.JSON(content), nil
	}
	return []byte(r.spec.Hide(string(content))), nil
}

// claimFolder locks and returns the first of the folders root, root/2, root/3 and so on to which no other trial has written
// since this one began. So a trial replaces the files of an earlier one, but not those of one that runs beside it.
func claimFolder(root string, begun time.Time) (dir string, release func(), err error) {
	for dir, n := root, 2; ; dir, n = filepath.Join(root, strconv.Itoa(n)), n+1 {
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return "", nil, err
		}
		if release, err := lockFolder(dir, begun); release != nil || err != nil {
			return dir, release, err
		}
	}
}

// lockFolder locks a folder. release is nil if another trial writes to it, or has done so since this one began.
func lockFolder(dir string, begun time.Time) (release func(), err error) {
	lock := flock.New(filepath.Join(dir, lockFile), flock.SetFlag(os.O_CREATE|os.O_RDWR), flock.SetPermissions(0o666))
	if locked, err := lock.TryLock(); !locked {
		return nil, err
	}
	release = func() { _, _ = os.Remove(lock.Path()), lock.Close() }
	if changedSince(filepath.Join(dir, outputFile), begun) {
		release()
		return nil, nil
	}
	return release, nil
}

func changedSince(file string, at time.Time) bool {
	info, err := os.Stat(file)
	return err == nil && info.ModTime().After(at)
}

// RemoveEarlier removes the files of earlier trials, so that they can't stand for this one. It spares those of other shards and of
// trials that run beside this one.
func (r *Report) RemoveEarlier() {
	var err error
	switch o := r.options; {
	case o.Artifacts == "" || r.Part != nil && shardsIn(o.Artifacts) > 1:
	case o.Recorded != "": // the further failures of the recorded trial may be replayed next
		err = clearFolder(o.Artifacts, o.Recorded, o.Begun)
	default:
		err = clearFolders(o.Artifacts, o.Begun)
	}
	if err != nil {
		r.Notes = append(r.Notes, verdict.Notef(writeFailed, "cannot remove the files of an earlier run: %v", err))
	}
}

// RemoveCollected removes the pages of an earlier simrun collect, unless a shard uses the same folder.
func RemoveCollected(root string) error {
	if shardsIn(root) > 0 {
		return nil
	}
	return clearFolders(root, time.Now())
}

// furtherFolder matches the folders of claimFolder, of --confirm and of simrun collect.
var furtherFolder = regexp.MustCompile(`^([2-9]|[1-9]\d+|simulation|real-time|kafka|collected)$`)

// clearFolders clears a folder of artifacts and its further folders. Users may number the folders of shards, too.
func clearFolders(root string, begun time.Time) (err error) {
	entries, _ := os.ReadDir(root) // it may not exist yet
	for _, e := range entries {
		if dir := filepath.Join(root, e.Name()); e.IsDir() && furtherFolder.MatchString(e.Name()) && hasOwnFiles(dir) && shardsIn(dir) == 0 {
			err = errors.Join(err, clearFolders(dir, begun))
			_ = os.Remove(dir) // only if it is empty
		}
	}
	return errors.Join(err, clearFolder(root, "", begun))
}

func clearFolder(dir, recorded string, begun time.Time) error {
	if !hasOwnFiles(dir) {
		return nil
	}
	release, err := lockFolder(dir, begun)
	if release == nil {
		return err
	}
	defer release()
	return removeOwnFiles(dir, recorded)
}

// shardsIn counts the reports of shards in a folder.
func shardsIn(dir string) int {
	reports, _ := fs.Glob(os.DirFS(dir), "shard-*-of-*.json") // the pattern is valid
	return len(reports)
}

// Timeline returns what makes the page of a failure in a world whose cluster has ended. sent has all attempts to send a record.
func Timeline(w *world.World, f *ruling.Failure, sent promise.Records, logs []*promise.Log, usesKafka bool) func(title, replay string) ([]byte, error) {
	rec := &w.Recording
	p := &promise.Page{Key: f.Key(), Sentence: f.Text(), Headline: f.Headline, At: clock.Instant(f.At), Faults: w.Outcome().Faults, Sent: sent,
		Witness: w.Witness, Services: map[string]string{}, Found: &f.Failure, Logs: logs, Operations: f.Operations,
		WithoutKafka: !usesKafka && f.Kind != promise.BrokenRule}
	for _, m := range w.Machines {
		p.Services[m.Name()] = m.Service.Name
	}
	rec.Checked = rec.Result
	promise.AddNames(rec, w.Stage)
	return func(title, replay string) ([]byte, error) {
		var html bytes.Buffer
		p.Title, p.Replay, p.Output, p.Code = title, replay, pageOutput(w.Spec, w.Outcome().Output), pageCode(w.Spec, f)
		err := p.Write(&html, rec)
		return html.Bytes(), err
	}
}

// pageOutput returns what the programs have printed. It hides the secrets before the page shortens the lines.
func pageOutput(s *spec.Spec, output []linux.Line) (lines []timeline.Printed) {
	for _, l := range output {
		if l.Stream != 0 {
			lines = append(lines, timeline.Printed{At: clock.Instant(l.At), Machine: l.Machine, Text: escape.Text(s.Hide(l.Text))})
		}
	}
	return lines
}
