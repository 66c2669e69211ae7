package explain

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
)

// Loss is the story of an acknowledged record that the brokers lost. Its Why has the cause.
type Loss struct {
	Story
	Name     string // of the record
	Producer string
	IsFirst  bool // no lost record was acknowledged earlier
}

// mostCandidates limits the missing records that FirstLoss examines. Retention and compaction can remove thousands.
const mostCandidates = 100

// FirstLoss returns the loss of the record that was acknowledged first. It returns false if it finds no lost record.
func FirstLoss(r *recording.Recording) (Loss, bool) {
	t := narrator(r, "", "")
	missing := xslices.Filter(t.index.Records, (*recording.Record).IsMissing)
	slices.SortStableFunc(missing, func(a, b *recording.Record) int { return cmp.Compare(a.Done, b.Done) })
	for _, m := range missing[:min(len(missing), mostCandidates)] {
		if x, ok := t.lossOf(m.ID); ok {
			x.IsFirst = true
			return x, true
		}
	}
	for _, line := range r.Result.Losses {
		if x, ok := t.lossOf(line.First); ok {
			return x, true
		}
	}
	return Loss{}, false
}

// LossOf returns the loss of a record. It returns false unless the run shows that the brokers lost it.
func LossOf(r *recording.Recording, id history.RecordID) (Loss, bool) {
	return narrator(r, "", "").lossOf(id)
}

func (t *teller) lossOf(id history.RecordID) (Loss, bool) {
	l := t.follow(id)
	if l == nil {
		return Loss{}, false
	}
	if l.steps(); !l.lost() || l.gone == 0 && !l.isCounted() {
		return Loss{}, false
	}
	why := fmt.Sprintf("the brokers acknowledged it with %s and then lost it%s", acksName(l.Acks), l.why())
	if l.Acks == 0 {
		why = "the brokers lost it. acks=0 allows that: the producer does not wait for a response"
	}
	s := Story{Tone: Allowed, Headline: l.fate(), Why: why, Steps: l.chosen(mostLines - 2), Partition: l.part.name, Offset: l.Offset, Record: id, Gone: l.gone}
	return Loss{Story: s, Name: l.name(), Producer: l.client(l.Client)}, true
}
