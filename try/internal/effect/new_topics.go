package effect

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/promise"
	"trial/try/internal/load"
)

// A pattern may not match a new topic, a client notices one only after minutes, and a service may give it another output. So a
// promise covers the records of such a topic once one of them has had its effect.

func (f *Flow) suspendIfNew(t *load.Traffic, x promise.Record) {
	if !slices.Contains(t.NewTopics[f.From], x.Topic) || slices.Contains(f.adopted, x.Topic) {
		return
	}
	if id := f.by.ID(x); !f.Exempt[id] {
		f.Exempt[id], f.undecided[x.Topic] = true, append(f.undecided[x.Topic], id)
	}
}

func (f *Flow) adoptNewTopics(t *load.Traffic) {
	for _, topic := range t.NewTopics[f.From] {
		ids := f.undecided[topic]
		if !slices.ContainsFunc(ids, func(id string) bool { return f.has[id] }) {
			continue
		}
		f.adopted, f.undecided[topic] = append(f.adopted, topic), nil
		for _, id := range ids {
			delete(f.Exempt, id)
			if !f.has[id] {
				f.Missing[id] = true
			}
		}
	}
}

// ignoredTopics returns a warning if the services have committed the records of a new topic, and have passed none of them on.
func (t *Tracker) ignoredTopics() []string {
	for _, f := range t.Flows {
		for _, topic := range t.traffic.NewTopics[f.From] {
			gone := xslices.Filter(f.covered(t.traffic), func(x promise.Record) bool { return x.Topic == topic && !t.w.Witness.Uncommitted(x) })
			isCopy := func(x promise.Record) bool {
				return t.w.Machine(x.Producer()) != nil && slices.Contains(f.undecided[topic], f.ids(x)[0])
			}
			if len(gone) > 0 && len(f.undecided[topic]) > 0 && f.needsEffects() && !slices.ContainsFunc(t.traffic.EverySent(), isCopy) {
				return []string{fmt.Sprintf("the services committed %s from the new topic %s, but none reached %s or any other topic",
					phrase.Count(len(gone), "record"), topic, f.Target())}
			}
		}
	}
	return nil
}
