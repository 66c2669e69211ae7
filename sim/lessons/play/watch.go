package play

import (
	"cmp"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/report/recording"
)

// watch collects what happens in a run, for the states.
type watch struct {
	stage    *run.Stage
	index    *recording.Index
	events   []Event // the latest ones
	changes  int64   // number of events and record movements so far
	marks    []Mark  // without those of faults
	spans    run.FaultSpans
	failed   error          // of the latest action
	sent     *scripted.Sent // by the latest "send" action
	sentAt   clock.Instant
	since    map[string]clock.Instant // the latest change of each node
	logs     map[replica]*tail
	failures map[string]int64    // sends, by client
	reads    map[string]*reading // by share consumer
	offsets  map[groupPartition]int64
	shares   map[groupPartition]*sharing
	quorum   int32         // epoch of the latest active controller in events
	elected  clock.Instant // when it was elected
	traffic  traffic
}

type replica struct{ node, partition string }

type groupPartition struct{ group, partition string }

func newWatch() *watch {
	w := &watch{
		index: new(recording.Recording).Index(), since: map[string]clock.Instant{}, logs: map[replica]*tail{}, failures: map[string]int64{},
		reads: map[string]*reading{}, offsets: map[groupPartition]int64{}, shares: map[groupPartition]*sharing{},
	}
	w.traffic = traffic{w: w, beats: map[engine.NodeID]clock.Instant{}}
	return w
}

// options returns the options of a run that the watch follows. The checkers of the brokers' state are disabled, because
// they do not expect config changes that were not in the plan from the start.
func (w *watch) options() run.RunOptions {
	return run.RunOptions{
		BlackBox: true, Spans: &w.spans,
		OnFact: w.onFact, OnMetadata: w.onMetadata, OnHistory: w.onHistory, OnWorked: w.onHistory, OnChange: w.onChange, OnFault: w.onFault, OnAction: w.onAction, OnSend: w.traffic.onSend,
	}
}

// entry returns the value of a key, after adding an empty one if there is none.
func entry[K comparable, V any](m map[K]*V, key K) *V {
	if m[key] == nil {
		m[key] = new(V)
	}
	return m[key]
}

// onChange notes when the state of a node has changed.
func (w *watch) onChange(e checks.FaultEvent) {
	if w.stage == nil || e.Node == 0 {
		return
	}
	switch e.Kind {
	case checks.Kill, checks.PowerFail, checks.Stop, checks.Restart, checks.Pause, checks.Resume:
		name := w.name(e.Node)
		w.since[name] = e.At
		text, tone := map[checks.FaultKind]string{
			checks.Kill: "is killed", checks.PowerFail: "loses power", checks.Stop: "shuts down", checks.Restart: "starts", checks.Pause: "is paused", checks.Resume: "continues",
		}[e.Kind], "bad"
		if e.Kind == checks.Restart || e.Kind == checks.Resume {
			tone = "good"
		}
		w.add(Event{At: us(e.At), Text: name + " " + text, Tone: tone, Node: name})
	}
}

// onFault adds an event for a fault that ends by itself.
func (w *watch) onFault(s run.Struck) {
	switch {
	case s.Skipped != "":
		w.add(Event{At: us(s.At), Text: s.Fault.String() + " had no effect: " + s.Skipped})
	case !s.Ended:
		w.add(Event{At: us(s.At), Text: s.Fault.String(), Tone: "bad"})
	}
}

func (w *watch) onAction(a run.Acted) {
	if w.failed = a.Err; a.Err != nil {
		w.add(Event{At: us(a.At), Text: a.Action.Text() + " failed: " + a.Err.Error(), Tone: "bad"})
		return
	}
	if _, timed := a.Action.Fault(); timed {
		return // onFault has it
	}
	if !a.Action.Disturbs() {
		w.marks = append(w.marks, Mark{At: us(a.At), Text: strings.Join(append([]string{a.Action.Verb}, a.Action.Args...), " "), Kind: "action"})
	}
	if text := sentence(&a.Action); text != "" {
		w.add(Event{At: us(a.At), Text: text, Tone: "action"})
	}
	for _, p := range w.stage.Producers() {
		if sent := p.Sent(); a.Action.Verb == "send" && a.Action.Args[0] == p.Name() && len(sent) > 0 {
			w.sent, w.sentAt = sent[len(sent)-1], a.At
		}
	}
}

// allMarks returns the marks of the time strip, which ends at a time.
func (w *watch) allMarks(end clock.Instant) []Mark {
	marks := append([]Mark{}, w.marks...)
	for _, s := range w.spans.Faults {
		if s.Skipped == "" {
			marks = append(marks, Mark{At: us(s.From), Until: us(min(s.To, end)), Text: s.Text, Kind: "fault"})
		}
	}
	return marks
}

// sentence returns what a person does, or "" if the changes of the nodes say it.
func sentence(a *plan.Action) string {
	switch a.Verb {
	case "kill", "power", "stop", "pause", "resume", "start":
		return ""
	case "producer":
		return "producer " + a.Args[0] + " starts"
	case "consumer":
		return "consumer " + a.Args[0] + " starts in group " + a.Value("group.id", "")
	case plan.ShareVerb:
		return "consumer " + a.Args[0] + " starts in share group " + a.Value("group.id", "")
	case "close":
		return a.Args[0] + " is closed"
	case "create":
		return "topic " + a.Args[0] + " is created"
	case "send":
		text := a.Args[0] + " sends "
		if n := a.Value("count", "1"); n != "1" {
			text += n + " times "
		}
		if key := a.Value("key", ""); key != "" {
			text += key + ": "
		}
		return text + a.Value("value", "") + " to " + a.Args[1]
	}
	return a.Text()
}

// maxEvents is the number of events in a state.
const maxEvents = 60

func (w *watch) add(e Event) {
	w.changes++
	e.ID = 1
	if n := len(w.events); n > 0 {
		e.ID = w.events[n-1].ID + 1
	}
	if len(w.events) >= 4*maxEvents {
		w.events = append([]Event{}, w.events[len(w.events)-maxEvents:]...)
	}
	w.events = append(w.events, e)
}

// partition returns the name of a partition, or "" for internal topics.
func (w *watch) partition(tp view.TP) string {
	if strings.HasPrefix(tp.Topic, "__") {
		return ""
	}
	return plan.PartitionName(tp.Topic, tp.Partition)
}

// partitions returns the partitions that the page shows, by topic and number.
func (w *watch) partitions() []*recording.Partition {
	list := xslices.Filter(w.index.Partitions, func(p *recording.Partition) bool { return p.Replicas != nil && !p.Removed && w.partition(p.TP) != "" })
	slices.SortFunc(list, func(a, b *recording.Partition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return list
}

func (w *watch) name(node int32) string { return w.stage.NodeName(engine.NodeID(node)) }

func us(at clock.Instant) int64 { return int64(at) / int64(clock.Microsecond) }
