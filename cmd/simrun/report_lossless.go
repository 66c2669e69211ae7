package main

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/cli"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// unsafeJSON is a run.Risk. Its field names must not change.
type unsafeJSON struct {
	Setting string   `json:"setting"`
	Topics  []string `json:"topics,omitempty"`
	Effect  string   `json:"effect"`
	Fix     string   `json:"fix"`
}

// durability sums up what runs in mode lossless show about the safety of their records.
type durability struct {
	copies  int // the smallest margin; 0 if no record was acknowledged
	risks   []run.Risk
	outside int // runs whose losses do not fail them, see run.Result.OutsideModel
}

func (d *durability) add(r *run.Result) {
	if n := r.Margin.Copies; n > 0 {
		d.copies = min(cmp.Or(d.copies, n), n)
	}
	if r.OutsideModel {
		d.outside++
	}
	for _, risk := range r.Risks {
		xslices.FindOrAdd(&d.risks, risk, func(known *run.Risk) bool { return known.Same(risk) })
	}
}

// print prints the margin of a pass, and the unsafe settings.
func (d durability) print(out *cli.Screen, indent string, failed bool) {
	say := func(text string) { out.Say(4, indent+text) }
	if d.copies > 0 && !failed {
		say(fmt.Sprintf("margin: every acknowledged record was on at least %s that could become leader, except during crash recovery", times(d.copies, "broker")))
	}
	if d.outside > 0 {
		say(fmt.Sprintf("note: losses do not count in %s in which two crashes overlapped", times(d.outside, "run")))
	}
	printUnsafe(out, indent, d.risks)
}

func printUnsafe(out *cli.Screen, indent string, risks []run.Risk) {
	for _, risk := range risks {
		out.Say(4, indent+"unsafe: "+risk.String())
	}
}

// without returns the sums without some unsafe settings.
func (d durability) without(risks []run.Risk) durability {
	d.risks = xslices.Filter(d.risks, func(r run.Risk) bool { return !slices.ContainsFunc(risks, r.Same) })
	return d
}
