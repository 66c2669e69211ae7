package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

// Varied is a record or a request that differs from the others of its load.
type Varied struct {
	Record
	How string // as in "with amount=0"
}

// TellVaried adds the varied records that precede the record of a failure to its story, or without a record those up to a time. Those
// in its partition are the likeliest causes, so they stand for all.
func (f *Failure) TellVaried(all []Varied, until time.Duration) {
	const most = 3
	victim := f.Record
	if victim.Topic != "" {
		until = victim.At
	}
	f.ofVaried = slices.ContainsFunc(all, func(x Varied) bool {
		return x.Topic == victim.Topic && x.Partition == victim.Partition && x.Offset == victim.Offset
	})
	told := xslices.Filter(all, func(x Varied) bool { return x.Send().At <= until })
	near := xslices.Filter(told, func(x Varied) bool {
		return x.Topic == victim.Topic && !x.IsRequest() && x.Partition == victim.Partition && 0 <= x.Offset && x.Offset <= victim.Offset
	})
	if len(near) > 0 {
		told = near
	} else if len(told) == 0 {
		told = all
	}
	told = told[max(len(told)-most, 0):]
	for _, x := range told {
		f.Add(Event{At: x.Send().At, Text: fmt.Sprintf("the workload sent an edge-case record %s: %v", x.How, x.Record),
			Data: ledger.Event{Kind: ledger.Varied, Machine: x.Producer()}.On(x.Record).Data})
	}
	if others := len(all) - len(told); others > 0 {
		f.AddFact(causes.FactMoreVaried, "the run has %s", phrase.Count(others, "more varied record"))
	}
}
