package explain

import (
	"fmt"
	"strings"

	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
)

// epochCache explains a leader epoch cache that does not match the batches of the log.
func epochCache(t *teller) {
	if t.trigger == nil {
		return // a stored file has violated the rule
	}
	var has []view.EpochStart
	after := ""
	switch f := t.trigger.Fact.(type) {
	case view.LogOpened:
		has, after = f.Epochs, "recovered its log of "+t.part.name+" with"
	case view.Truncated:
		has, after = f.Epochs, fmt.Sprintf("truncated its log of %s to offset %d and kept", t.part.name, f.To)
	case view.BecameLeader:
		has, after = f.Epochs, fmt.Sprintf("became the leader of %s in leader epoch %d with", t.part.name, f.LeaderEpoch)
	default:
		return
	}
	want := epochsOf(t.upto.Of(t.part.name).On(t.v.Node))
	if showEpochs(want) == showEpochs(has) {
		return
	}
	t.only = true
	if a, at, _ := t.replica().Last(func(a view.Appended) bool { return a.Base <= t.v.Offset && t.v.Offset <= a.Last }); at >= 0 {
		t.tell(8, at, t.v.Node, "n%d appended the batch at offset %d of %s, in leader epoch %d", t.v.Node, a.Base, t.part.name, a.LeaderEpoch)
	}
	t.fault(9, t.v.Node, 0, t.at, "")
	if opened, ok := t.trigger.Fact.(view.LogOpened); ok && !opened.Clean {
		if _, at, _ := t.replica().Last[view.LogOpening](); at >= 0 {
			t.tell(10, at, t.v.Node, "n%d began to recover its log of %s. After an unclean shutdown it reads all batches and builds the leader epoch cache from them", t.v.Node, t.part.name)
		}
	} else if !ok {
		t.election(7)
	}
	t.did = fmt.Sprintf("n%d %s %s in its leader epoch cache, although the batches of this log have %s.", t.v.Node, after, showEpochs(has), showEpochs(want))
	t.should = fmt.Sprintf("The leader epoch cache of n%d should have %s.", t.v.Node, showEpochs(want))
}

// epochsOf returns where the leader epochs in the log of a replica begin, according to its batches.
func epochsOf(replica recording.Facts) (list []view.EpochStart) {
	cut := func(to int64) {
		for len(list) > 0 && list[len(list)-1].Start >= to {
			list = list[:len(list)-1]
		}
	}
	add := func(b *view.Batch) {
		if n := len(list); n == 0 || list[n-1].Epoch < b.LeaderEpoch {
			list = append(list, view.EpochStart{Epoch: b.LeaderEpoch, Start: b.Base})
		}
	}
	for _, x := range replica {
		switch f := x.Fact.(type) {
		case view.Appended:
			add(&f.Batch)
		case view.Truncated:
			cut(f.To)
		case view.LogOpened:
			if len(f.Batches) > 0 {
				cut(f.Batches[0].Base)
				for k := range f.Batches {
					add(&f.Batches[k])
				}
			} else {
				cut(f.End)
			}
		case view.LogStartMoved:
			for len(list) > 1 && list[1].Start <= f.To {
				list = list[1:]
			}
			if len(list) > 0 {
				list[0].Start = max(list[0].Start, f.To)
			}
		}
	}
	return list
}

func showEpochs(list []view.EpochStart) string {
	if len(list) == 0 {
		return "no leader epoch"
	}
	parts := xslices.Map(list[max(0, len(list)-4):], func(e view.EpochStart) string { return fmt.Sprintf("%d from offset %d", e.Epoch, e.Start) })
	if len(parts) == 1 {
		return "leader epoch " + parts[0]
	}
	return "the leader epochs " + strings.Join(parts, ", ")
}
