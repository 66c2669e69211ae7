package gen

import (
	"encoding/binary"
	"encoding/json"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
)

// A failing run may be an aimed repeat, and Trial has shrunk its faults, so rapid's draws don't select it. A fail file therefore ends
// with the run of each call of Run in its case, as JSON. That also outlives changes to the faults of a seed.

// runsMark precedes those words.
const runsMark = 0x545249414c52554e

func encodeRuns(runs []property.Exact) []uint64 {
	text, _ := json.Marshal(runs) // it has only numbers and strings
	words := make([]uint64, len(text)/8+1)
	_, _ = binary.Decode(append(text, "        "...), binary.BigEndian, words)
	return append([]uint64{runsMark}, words...)
}

// decodeRuns returns nil for a fail file without runs, and for an input of rapid.MakeFuzz.
func decodeRuns(words []uint64) (runs []property.Exact) {
	if i := slices.Index(words, runsMark); i >= 0 {
		text, _ := binary.Append(nil, binary.BigEndian, words[i+1:])
		_ = json.Unmarshal(text, &runs)
	}
	return runs
}

// keep follows a call of Run while rapid repeats a failure before it shrinks it. rapid saves it only afterwards, and an interrupt or the
// -timeout may come first.
func (p *progress) keep(t *rapid.T, test *testing.T) {
	if gotest.Flag("rapid.nofailfile") == "true" {
		return
	}
	if len(p.runs) == 1 {
		test.Cleanup(func() { gotest.ExtendFailFile(test, encodeRuns(p.runs)) })
	}
	gotest.KeepUnshrunkDraws(test, slices.Concat(streamOf(t).Data, encodeRuns(p.runs)))
}
