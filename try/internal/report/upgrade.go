package report

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/digest"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// Upgrade converts the report of a shard that an earlier release wrote. No other code knows of their formats.
func (r *Report) Upgrade() {
	p, v := r.Part, &r.Part.Values
	if p.Digest == nil {
		p.Digest = &digest.Digest{Given: map[string]digest.Sum{digest.VersionOfTrial: digest.SumOf(""), "their flags, files or fault scenarios": digest.SumOf(p.Checksum)}}
		for i, l := range r.LoadFiles {
			r.LoadFiles[i].InRounds = l.Lines
		}
	}
	v.MinorNotes = append(v.MinorNotes, v.Settings)
	if file := baseline.FileOfAll(p.Folder, p.Shard); v.Offers == "" && p.Folder != "" {
		if offers, err := baseline.ReadOffers(file); err == nil { // without it, the shard's own commands stay
			text, _ := os.ReadFile(file)
			v.Offers, v.Home = string(text), offers[0].Folder
		}
	}
	r.upgradeGaps()
	r.upgradeWarnings()
	for i, a := range r.Accepted {
		r.Accepted[i].Sentence = cmp.Or(a.Sentence, a.Mistake)
	}
	for _, own := range append([]*Report{r}, r.Others...) {
		if own.FaultSentences == nil {
			own.FaultSentences = own.Faults
		}
		if own.Remarks == nil {
			own.Remarks = xslices.Map(own.NoteTexts, func(text string) Remark {
				return Remark{Level: NoteLevel, Note: verdict.Note{Text: text, Verbose: slices.Contains(v.MinorNotes, text)}}
			})
		}
	}
}

// formerlyUndone matches the gaps that are undone work now. They would otherwise merge into a pass.
var formerlyUndone = regexp.MustCompile(`^the (time )?budget has ended |^the trial was interrupted before |, because the trial has ended before$`)

// formerlyDerived matches the former wording of what Merge derives from the values of all shards. Another shard may close such a gap.
var formerlyDerived = regexp.MustCompile(`was broken in each round that checked it$|^each round had an exception of | rounds, and suspended in \d+$|` +
	`^no result with faults was compared|had nothing to check|unknown outcome may have changed$|, because of unless$|meet no faults, unless the rate is higher$`)

// upgradeGaps gives values to the gaps that are only sentences.
func (r *Report) upgradeGaps() {
	v := &r.Part.Values
	r.Undone = append(r.Undone, xslices.Filter(r.Shortfalls, formerlyUndone.MatchString)...)
	r.LeftOut, r.Assumptions = slices.DeleteFunc(r.LeftOut, formerlyDerived.MatchString), slices.DeleteFunc(r.Assumptions, formerlyDerived.MatchString)
	known := slices.Concat(coverage.Texts(v.Gaps), xslices.Map(r.LoadFiles, LoadFile.shortfall))
	for _, p := range r.Account {
		known = append(known, p.Shortfall(r.RoundsPassed))
	}
	for _, text := range r.Shortfalls {
		if !slices.Contains(known, text) && !formerlyDerived.MatchString(text) {
			v.Gaps = append(v.Gaps, verdict.Shortfall{Text: text})
		}
	}
}

// upgradeWarnings takes what the values of warnings lack from their texts.
func (r *Report) upgradeWarnings() {
	all := map[int]exits.Warning{}
	for i, text := range r.Warnings {
		text, replay, _ := strings.Cut(text, "\n  "+replayLabel)
		w, hasValue := r.Part.Values.Repairs[i]
		if !hasValue {
			w = search.Misplaced(text)
			w.Subject = w.Headline // it may be of any kind, so it must hide no other one
		}
		w.Replay = replay
		all[i] = w
	}
	r.Part.Values.Repairs = all
}
