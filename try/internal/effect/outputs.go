package effect

import (
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// outputs has what the services have written to topics and to the endpoint, for the promises about results.
type outputs struct {
	Topics  []string
	Records map[string]promise.Records
	Calls   promise.Records // their key is the target
	batches int             // of the tap that are in topics
}

// followTopics begins to read the topics that services have begun to write. Later, compaction could have removed records.
func (t *Tracker) followTopics() {
	if !t.w.Spec.Promised(spec.ResultKinds...) {
		return
	}
	o, all := &t.Outputs, t.w.Witness.Tap.SentBatches()
	for _, b := range all[o.batches:] {
		if !slices.Contains(o.Topics, b.Topic) && t.w.Machine(b.Machine) != nil && !t.w.Spec.IsOfFramework(b.Topic) {
			o.Topics = append(o.Topics, b.Topic)
			t.reader.Add(b.Topic)
		}
	}
	o.batches = len(all)
	t.reader.Refresh()
}

func (t *Tracker) keepRecord(x promise.Record) {
	if o := &t.Outputs; t.w.Spec.Promised(spec.ResultKinds...) {
		if o.Records == nil {
			o.Records = map[string]promise.Records{}
		}
		o.Records[x.Topic] = append(o.Records[x.Topic], x)
	}
}

// LastOutput returns when the services have last done something that Trial sees without a query.
func (t *Tracker) LastOutput() time.Duration {
	last := t.w.Witness.Tap.LastMove()
	if calls := t.Outputs.Calls; len(calls) > 0 {
		last = max(last, calls[len(calls)-1].At)
	}
	return last
}
