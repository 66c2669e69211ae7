package effect

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// expiry has the records that brokers have deleted while faults kept the services from finishing them. No code could prevent that.
type expiry struct {
	seen    int // deletions
	records promise.Records
	places  map[string]bool
	keys    map[string]bool // of those that are not in a topic of the load
}

// recovery is how long after the faults the services may need until they read again.
const recovery = time.Minute

// followRetention ends the wait for the effects of such records.
func (t *Tracker) followRetention() {
	e, all := &t.expiry, t.w.Witness.Deletions
	during := xslices.Filter(all[e.seen:], func(d recording.BrokerEvent) bool {
		if d.Kind == recording.Compacted && !slices.ContainsFunc(t.w.Spec.Loads, func(l *spec.Load) bool { return l.Topic == d.In.Topic }) { // a service has chosen these keys
			return false
		}
		return t.w.Round() > 0 && len(t.w.Faults()) > 0 && t.w.Began(t.w.Round()) <= d.At && d.At <= t.w.Injector.Until+t.w.Witness.Pace.Slack()+recovery
	})
	e.seen = len(all)
	if len(during) > 0 {
		t.addExpired(t.w.Witness.Unfinished(t.traffic.EverySent(), during))
	}
	for _, f := range t.Flows {
		for _, x := range e.records {
			ids := f.ids(x)
			if x.Topic == f.From {
				ids = []string{f.by.ID(x)}
			}
			for _, id := range ids {
				if f.Missing[id] {
					f.Exempt[id] = true
					delete(f.Missing, id)
				}
			}
		}
	}
}

func (t *Tracker) addExpired(records promise.Records) {
	e := &t.expiry
	if e.places == nil {
		e.places, e.keys = map[string]bool{}, map[string]bool{}
	}
	for _, x := range records {
		if e.places[x.Place()] {
			continue
		}
		e.records, e.places[x.Place()] = append(e.records, x), true
		if x.Key != "" && !slices.ContainsFunc(t.w.Spec.Loads, func(l *spec.Load) bool { return l.Topic == x.Topic }) {
			e.keys[x.Key] = true
		}
	}
}

// HasExpired reports whether compaction or retention has deleted an unfinished record, or one with its key that a service had passed on.
func (t *Tracker) HasExpired(x promise.Record) bool {
	return t.expiry.places[x.Place()] || t.expiry.keys[x.Key]
}

// note is "" if an event has removed the records on purpose.
func (e *expiry) note(faults promise.Faults) string {
	removes := func(f promise.Fault) bool { return service.RemovesRecords(f.Action()) }
	if len(e.records) == 0 || slices.ContainsFunc(faults, removes) {
		return ""
	}
	topics := xslices.Union(xslices.Map(e.records, func(x promise.Record) string { return x.Topic }))
	return "during faults, compaction or retention deleted records in " + phrase.List(topics, "and") + " before their offsets were committed; they do not count as lost"
}
