package report

import (
	"maps"
	"os"
	"slices"
	"time"

	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/digest"
	"trial/sim/verdict"
)

// Part identifies a shard.
type Part struct {
	service.Shard
	Trial string `json:"trial"`
	// Checksum is that of the settings and of the run without faults. It is "" until the shard has a report.
	Checksum string `json:"checksum"`
	Strict   bool   `json:"strict,omitempty"`
	// Folder is where the report was saved. The paths of its artifacts begin with it.
	Folder string `json:"folder,omitempty"`
	// Digest says what has run.
	Digest *digest.Digest `json:"digest,omitempty"`
	Values partValues     `json:"values,omitzero"`
}

// partValues are the values behind the sentences of a report. Merge makes the sentences of the whole trial from them.
type partValues struct {
	Took  time.Duration  `json:"took,omitempty"`
	Notes coverage.Notes `json:"notes,omitzero"`
	// MinorNotes are the assumptions that a short report leaves out.
	MinorNotes []string               `json:"minorNotes,omitempty"`
	Settings   string                 `json:"settings,omitempty"` // see Upgrade
	Causes     map[string]cause       `json:"causes,omitempty"`
	Repairs    map[int]exits.Warning  `json:"repairs,omitempty"` // by their indexes in Warnings
	Lines      map[string]packedLines `json:"lines,omitempty"`
	FoundBy    []service.Coverage     `json:"foundBy,omitempty"` // of the report, and of each of Others
	SameResult string                 `json:"sameResult,omitempty"`
	Kills      service.Kills          `json:"kills,omitzero"`
	Gaps       []verdict.Shortfall    `json:"gaps,omitempty"`   // also the accepted ones
	Offers     string                 `json:"offers,omitempty"` // the file with all offers, because collect may not get the folder
	Home       string                 `json:"home,omitempty"`   // the folder of the trial, from the working directory
}

// packedLines is the coverage of a file with a bit for each flag, so that the report of a large service stays small.
type packedLines map[int]int

func flagsOf(l *linux.LineCoverage) []*bool {
	return []*bool{&l.Reached, &l.Handler, &l.Handled, &l.Guards}
}

func pack(lines linux.FileCoverage) packedLines {
	packed := packedLines{}
	for n, l := range lines {
		bits := 0
		for i, flag := range flagsOf(&l) {
			if *flag {
				bits |= 1 << i
			}
		}
		packed[n] = bits
	}
	return packed
}

func (p packedLines) unpack() linux.FileCoverage {
	lines := linux.FileCoverage{}
	for n, bits := range p {
		var l linux.LineCoverage
		for i, flag := range flagsOf(&l) {
			*flag = bits&(1<<i) != 0
		}
		lines[n] = l
	}
	return lines
}

// Differences names what two shards do not have in common. Without any they are parts of one trial.
func (p *Part) Differences(other *Part) []string {
	names := p.Digest.Differences(other.Digest)
	if p.Trial != other.Trial {
		names = append(names, "the name of the test")
	}
	if p.Of != other.Of {
		names = append(names, "the number of shards")
	}
	return names
}

// EndPart completes the report of a shard for Merge. It follows End.
func (r *Report) EndPart(strict bool) {
	v := &r.Part.Values
	r.Part.Strict, v.Took, v.Lines = strict, *r.took, map[string]packedLines{}
	for name, lines := range r.lines {
		v.Lines[name] = pack(lines)
	}
	v.Notes, v.MinorNotes, v.Causes, v.Kills = r.coverage.notes, r.quiet, r.causes, r.kills
	v.Gaps, v.Home = r.account.AllGaps(), baseline.HomeOf(r.spec.Dir)
	offers, _ := os.ReadFile(baseline.FileOfAll(r.options.Artifacts, r.Part.Shard)) // a shard without offers has none
	v.Offers, v.Repairs = string(offers), maps.Collect(slices.All(r.repairs))
	for _, x := range slices.Concat([]*Report{r}, r.Others) {
		v.FoundBy = append(v.FoundBy, x.FoundBy)
		for i, o := range x.Offers {
			x.Offers[i].ID = o.entry.ID()
		}
	}
	if p := r.spec.SameResult(); p != nil {
		v.SameResult = p.String()
	}
	r.hideSecrets()
}
