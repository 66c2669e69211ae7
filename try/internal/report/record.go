package report

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/file/textfile"
	"trial/sim/linux/supervisor"
	"trial/sim/service/digest"
	"trial/sim/service/spec"
	"trial/sim/verdict"
)

// Record has what a run depended on, so that a replay can say what differs.
type Record struct {
	Format int    `json:"format"`
	Seed   uint64 `json:"seed"`
	Faults string `json:"faults"`
	Hash   string `json:"hash"`
	// Host has the versions of Trial and Linux, the processor, and the mechanisms of determinism that it lacks.
	Host map[string]string `json:"host"`
	// Environment and Files have checksums, by name. What may be a secret has notRecorded, because a checksum confirms a guess.
	Environment map[string]string `json:"environment"`
	Files       map[string]string `json:"files"`
	// Images are by service.
	Images map[string]spec.ImageRecord `json:"images,omitempty"`
	Origin Origin                      `json:"origin,omitzero"`
	// Root and Locale are those of the spec, and Digest says which code, libraries and flags have run. Older records lack them.
	Root   string            `json:"root,omitempty"`
	Locale map[string]string `json:"locale,omitzero"`
	Digest *digest.Digest    `json:"digest,omitempty"`
	// Outputs are the paths that the builds of images did not see.
	Outputs []string `json:"outputs,omitempty"`
	// Line is nil in older records.
	Line *SavedLine `json:"line,omitempty"`
}

// recordFormat is the present Record.Format. Format 1 has a checksum of each inherited variable, and no other variables.
const recordFormat = 2

var cpuLine = regexp.MustCompile(`(?m)^(model name|flags)\s*: (.*)$`)

var armLines = regexp.MustCompile(`Features\s*: (.*)\nCPU implementer\s*: (.*)\n(?:.*\n)*?CPU part\s*: (.*)`)

// DescribeHost returns Record.Host.
func DescribeHost() map[string]string {
	host := map[string]string{"Trial": runtime.Version()}
	if info, ok := debug.ReadBuildInfo(); ok {
		host["Trial"] = info.Main.Version + " with " + info.GoVersion
	}
	release, _ := os.ReadFile("/proc/sys/kernel/osrelease")
	host["Linux"] = strings.TrimSpace(string(release))
	cpus, _ := os.ReadFile("/proc/cpuinfo")
	if m := cpuLine.FindAllStringSubmatch(string(cpus), 2); len(m) == 2 {
		host["the processor"] = m[0][2] + " with the features " + spec.Checksum(strings.NewReader(m[1][2]))
	} else if m := armLines.FindStringSubmatch(string(cpus)); m != nil {
		host["the processor"] = "arm64 part " + m[3] + " of maker " + m[2] + " with the features " + spec.Checksum(strings.NewReader(m[1]))
	}
	if missing := supervisor.MissingMechanisms(); len(missing) > 0 {
		host["the mechanism without effect"] = strings.Join(xslices.Map(missing, func(m supervisor.Mechanism) string { return m.Name }), " and ")
	}
	return host
}

func newRecord(s *spec.Spec, o *Run) *Record {
	r := &Record{Format: recordFormat, Seed: o.Seed, Faults: o.FaultsText(), Hash: hashText(o.Hash), Host: DescribeHost(),
		Environment: s.RecordVariables(recordFormat), Files: map[string]string{}, Images: s.RecordImages(), Outputs: s.HiddenFromBuilds(),
		Root: s.Root(), Locale: s.Locale()}
	for _, name := range o.Files {
		r.Files[name] = s.RecordFile(name)
	}
	maps.DeleteFunc(r.Files, func(_, sum string) bool { return sum == "" })
	return r
}

// IsOf reports whether a run has the recorded hash.
func (r *Record) IsOf(o *Run) bool { return r.Hash == hashText(o.Hash) }

// moveTo gives the files of the recorded checkout their paths in another one.
func (r *Record) moveTo(root string) {
	files := map[string]string{}
	for name, sum := range r.Files {
		if rest, ok := strings.CutPrefix(name, r.Root+"/"); ok && r.Root != "" {
			name = filepath.Join(root, rest)
		}
		files[name] = sum
	}
	r.Files = files
}

// mostDifferences is the number of files or variables that a comparison names.
const mostDifferences = 8

// replayDiffers is the code of the notes that say how a replay differs from the recorded run.
const replayDiffers = "replay-differs"

// CompareNow adds the notes that say how a replay differs from the recorded run. Further runs follow, so Conclude would compare the wrong one.
func (r *Report) CompareNow(o *Run) {
	r.Notes, r.isCompared = append(r.Notes, r.compare(o)...), true
}

// compare returns notes that say whether a run is the recorded one, and what differs.
func (r *Report) compare(o *Run) []verdict.Note {
	was, err := ReadRecord(r.options.Recorded)
	differs := verdict.Note{Code: replayDiffers}
	switch {
	case err != nil:
		return []verdict.Note{verdict.Notef("replay-not-compared", "this run cannot be compared with the recorded one: %v", err)}
	case was.Seed != o.Seed || was.Faults != spec.FaultsText(r.spec.Schedule, r.spec.Brief):
		return []verdict.Note{verdict.Notef("replay-not-compared", "%s records a run with different faults, so this run is not compared with it", r.options.Recorded)}
	case was.IsOf(o):
		same := verdict.Notef("replay-identical", "this run is identical to the recorded one, bit for bit")
		return append([]verdict.Note{same}, differs.Each(spec.CompareImages(was.Images, r.spec.RecordImages())...)...)
	case o.AcceptedRounds > 0:
		return []verdict.Note{verdict.Notef("replay-not-compared", "this run continued after an accepted failure, so its hash is not compared with the recorded one")}
	}
	now := newRecord(r.spec, o)
	was.moveTo(now.Root)
	now.Environment = r.spec.RecordVariables(was.Format)
	for name, sum := range now.Files {
		if sum == spec.NotRecorded && was.Files[name] != "" {
			was.Files[name] = sum
		}
	}
	lines := []string{fmt.Sprintf("this run has the same faults as the recorded one, but its trace hash is %s instead of %s", now.Hash, was.Hash)}
	for _, name := range differing(was.Host, now.Host) {
		lines = append(lines, fmt.Sprintf("%s was %s, and is %s", name, cmp.Or(was.Host[name], "none"), cmp.Or(now.Host[name], "none")))
	}
	lines = append(lines, spec.CompareImages(was.Images, now.Images)...)
	changed := slices.DeleteFunc(differing(was.Files, now.Files), func(name string) bool { return was.Files[name] == "" || now.Files[name] == "" })
	only := slices.DeleteFunc(differing(was.Files, now.Files), func(name string) bool { return slices.Contains(changed, name) })
	for i, names := range [][]string{changed, only, differing(was.Environment, now.Environment)} {
		if n := len(names); n > mostDifferences {
			names = append(names[:mostDifferences], fmt.Sprintf("and %d more", n-mostDifferences))
		}
		if len(names) > 0 {
			lines = append(lines, []string{"these files differ: ", "only one of the runs read these files: ", "these variables differ: "}[i]+strings.Join(names, ", "))
		}
	}
	if len(lines) == 1 {
		lines = append(lines, "no recorded file or variable differs; check secrets, the command line and trial.yaml, or use --verify to find other causes")
	}
	return differs.Each(lines...)
}

// differing returns the keys whose values differ.
func differing(a, b map[string]string) []string {
	both := maps.Clone(b)
	maps.Copy(both, a)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(key string) bool { return a[key] == b[key] })
}

// ReadRecord reads the file of a record.
func ReadRecord(name string) (r Record, err error) {
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() { // it is read several times
		return r, fmt.Errorf("%s is no regular file", name)
	}
	text, err := textfile.ReadUTF8(name, "a record", 64*textfile.MiB)
	if err == nil {
		err = json.Unmarshal([]byte(text), &r)
	}
	return r, err
}

// Origin says how a failure was found. Older records lack it.
type Origin struct {
	Architecture string `json:"architecture"`
	Kind         string `json:"kind"` // equal for runs that fail in the same way
	// Situation is empty for random and given faults. Faults are those before shrinking.
	Situation string `json:"situation,omitempty"`
	Faults    string `json:"faults"`
}

// OriginOf says how a run has found its failure.
func OriginOf(s *spec.Spec, o *Run) Origin {
	return Origin{runtime.GOARCH, s.Hide(o.Kind()), o.Summary().Situation, o.FaultsText()}
}

// ChangesSinceRecord returns a note if a run that has not ended, and so has no hash, may not be the recorded one.
func ChangesSinceRecord(s *spec.Spec, recorded string, files []string) []string {
	was, err := ReadRecord(recorded)
	if err != nil {
		return nil
	}
	was.moveTo(s.Root())
	changed := xslices.Filter(files, func(name string) bool { return was.Files[name] != "" && was.Files[name] != s.RecordFile(name) })
	changed = append(changed, differing(was.Environment, s.RecordVariables(was.Format))...)
	changed = append(changed, differing(was.Host, DescribeHost())...)
	if len(changed) == 0 {
		return nil
	}
	note := "this run may differ from the recorded one, because these changed: " + strings.Join(changed[:min(len(changed), mostDifferences)], ", ")
	return []string{s.Hide(note)}
}
