package explain

import (
	"fmt"

	"trial/checks/history"
	"trial/internal/report/recording"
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
	there, sent := map[history.RecordID]bool{}, map[int64]history.RecordID{}
	for i := range r.History {
		switch e := &r.History[i]; e.Kind {
		case history.Dumped:
			there[e.Record] = true
		case history.SendInvoked:
			sent[e.Op] = e.Record
		}
	}
	tried := 0
	for i := 0; i < len(r.History) && tried < mostCandidates; i++ {
		if e := &r.History[i]; e.Kind == history.SendDone && e.Outcome == history.OK && !there[sent[e.Op]] {
			tried++
			if x, ok := LossOf(r, sent[e.Op]); ok {
				x.IsFirst = true
				return x, true
			}
		}
	}
	for _, line := range r.Result.Losses {
		if x, ok := LossOf(r, line.First); ok {
			return x, true
		}
	}
	return Loss{}, false
}

// LossOf returns the loss of a record. It returns false unless the run shows that the brokers lost it.
func LossOf(r *recording.Recording, id history.RecordID) (Loss, bool) {
	l := follow(r, id)
	if l.sent == nil {
		return Loss{}, false
	}
	if l.steps(); !l.lost() || l.gone == 0 && !l.isCounted() {
		return Loss{}, false
	}
	why := fmt.Sprintf("the brokers acknowledged it with %s and then lost it%s", acksName(l.sent.Acks), l.why())
	if l.sent.Acks == 0 {
		why = "the brokers lost it. acks=0 allows that: the producer does not wait for a response"
	}
	s := Story{Tone: Allowed, Headline: l.fate(), Why: why, Steps: l.chosen(mostLines - 2), Partition: l.part.name, Offset: l.offset, Record: id, Gone: l.gone}
	return Loss{Story: s, Name: l.name(), Producer: l.client(l.sent.Client)}, true
}
