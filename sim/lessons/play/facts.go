package play

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// onFact follows the logs, and adds events for what people should notice.
func (w *watch) onFact(at clock.Instant, node engine.NodeID, _ engine.Incarnation, f engine.Fact) {
	if w.index.AddFact(recording.FactOf(at, node, f)); w.stage == nil {
		return
	}
	name := w.stage.NodeName(node)
	switch f := f.(type) {
	case view.PartitionFact:
		if p := w.partition(f.About()); p != "" {
			w.onLog(at, name, p, f)
		}
	case view.QuorumRole:
		if f.Role == "leader" && f.Epoch > w.quorum {
			w.quorum, w.elected = f.Epoch, at
			w.add(Event{At: us(at), Text: name + " is the active controller", Node: name})
		}
	case view.ShareRecordsChanged:
		w.onShare(at, &f)
	default:
		w.onGroup(at, f)
	}
}

// onLog follows the log of a partition on one broker.
func (w *watch) onLog(at clock.Instant, name, p string, f view.PartitionFact) {
	switch f := f.(type) {
	case view.Appended:
		w.changes++
		w.tail(name, p).add(f.Data, f.Last+1)
	case view.HWMoved:
		w.tail(name, p).hw = f.To
	case view.LogStartMoved:
		w.tail(name, p).start = f.To
	case view.Truncated:
		w.tail(name, p).cut(f.To)
		if f.End > f.To {
			w.add(Event{At: us(at), Text: fmt.Sprintf("%s removes %s from %s, because its leader does not have them", name, phrase.Count(f.End-f.To, "record"), p), Tone: "bad", Node: name, Partition: p})
		}
	case view.LogOpened:
		t := w.tail(name, p)
		t.cut(f.End)
		t.start, t.hw, t.end = f.Start, f.HW, f.End
	case view.BecameLeader:
		w.marks = append(w.marks, Mark{At: us(at), Text: name + " leads " + p, Kind: "election"})
		w.add(Event{At: us(at), Text: fmt.Sprintf("%s leads %s, leader epoch %d", name, p, f.LeaderEpoch), Node: name, Partition: p})
		all := w.index.Named(f.TP).Elections
		if loss := w.lossAt(all[len(all)-1]); loss != "" {
			w.add(Event{At: us(at), Text: loss, Tone: "bad", Node: name, Partition: p})
		}
	}
}

// onMetadata adds events for changes that the controller has committed.
func (w *watch) onMetadata(at clock.Instant, _ engine.NodeID, was, now engine.Fact) {
	if w.stage == nil {
		return
	}
	switch f := now.(type) {
	case view.PartitionRegistered:
		before, known := was.(view.PartitionRegistered)
		switch p := w.partition(f.TP); {
		case f.Removed:
			w.forget(p)
		case p == "" || !known || f.PartitionEpoch <= before.PartitionEpoch:
		case f.Leader < 0:
			w.add(Event{At: us(at), Text: p + " has no leader", Tone: "bad", Partition: p})
		case len(f.ISR) < len(f.Replicas):
			w.add(Event{At: us(at), Text: p + ": in sync: " + w.names(f.ISR), Partition: p})
		default:
			w.add(Event{At: us(at), Text: p + ": all replicas are in sync", Partition: p})
		}
	case view.BrokerRegistered:
		before, known := was.(view.BrokerRegistered)
		if f.Removed || known && before.Fenced == f.Fenced {
			return
		}
		if b := w.name(f.ID); f.Fenced && known {
			w.add(Event{At: us(at), Text: "the controller fences " + b, Tone: "bad", Node: b})
		} else if !f.Fenced {
			w.add(Event{At: us(at), Text: "the controller unfences " + b, Tone: "good", Node: b})
		}
	}
}

// forget removes a deleted partition. A topic that is created again has the same names.
func (w *watch) forget(partition string) {
	p := w.stage.Plan()
	for _, node := range p.BrokerNames() {
		delete(w.logs, replica{node, partition})
	}
}

func (w *watch) onGroup(at clock.Instant, f engine.Fact) {
	say := func(group, tone, format string, args ...any) {
		w.add(Event{At: us(at), Text: "group " + group + fmt.Sprintf(format, args...), Tone: tone, Group: group})
	}
	switch f := f.(type) {
	case view.GroupRebalanceStarted:
		say(f.Group, "", " rebalances: %s", shortReason(f.Why))
	case view.GroupFormed:
		if !f.Loaded {
			say(f.Group, "", ": generation %d with %s", f.Generation, phrase.Count(len(f.Members), "member"))
		}
	case view.GroupMemberRemoved:
		why := map[string]string{"left": "has left", "expired": "sent no heartbeat in time", "late": "did not join again in time", "replaced": "was replaced"}[f.Why]
		say(f.Group, "bad", ": %s %s", memberName(f.ID), why)
	case view.GroupOffsetsCommitted:
		for _, o := range f.Offsets {
			w.offsets[groupPartition{f.Group, w.partition(o.TP)}] = o.Offset
		}
	case view.GroupOffsetsRemoved:
		for _, tp := range f.Partitions {
			delete(w.offsets, groupPartition{f.Group, w.partition(tp)})
		}
	}
}

var (
	memberID = regexp.MustCompile(`-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	noReason = strings.NewReplacer(" with group instance id null", "", "; client reason: not provided", "")
)

// shortReason returns a broker's reason for a rebalance with client ids in place of member ids, and without what is not set.
func shortReason(why string) string {
	why = noReason.Replace(memberID.ReplaceAllString(why, ""))
	return strings.ToLower(why[:min(1, len(why))]) + strings.TrimSuffix(why[min(1, len(why)):], ".")
}

// memberName returns the client id in a member id of the classic protocol.
func memberName(id string) string {
	if n := len(id) - 37; n > 0 && id[n] == '-' {
		return id[:n]
	}
	return "a member"
}

func (w *watch) names(ids []int32) string {
	list := xslices.Map(ids, w.name)
	slices.Sort(list)
	return strings.Join(list, ", ")
}

// tail is the end of a replica's log.
type tail struct {
	records        []Record
	start, hw, end int64
}

// maxRecords is the number of records of a partition in a state.
const maxRecords = 40

func (w *watch) tail(node, partition string) *tail { return entry(w.logs, replica{node, partition}) }

// add appends a batch.
func (t *tail) add(data []byte, end int64) {
	t.end = end
	batch, _, err := record.Next(data)
	if err != nil {
		return
	}
	_ = batch.Each(func(r record.Record) error { // an error means a corrupt batch, which has no records to show
		x := describe(&r)
		if x.Offset = r.Offset; batch.Control() {
			x = Record{Offset: r.Offset, Control: "abort"}
			if kind, _ := record.ControlType(r.Key); kind == record.ControlCommit {
				x.Control = "commit"
			}
		}
		t.records = append(t.records, x)
		return nil
	})
	if len(t.records) > 4*maxRecords {
		t.records = append([]Record{}, t.records[len(t.records)-maxRecords:]...)
	}
}

// cut removes the records at and above an offset.
func (t *tail) cut(end int64) {
	t.end = min(t.end, end)
	for n := len(t.records); n > 0 && t.records[n-1].Offset >= end; n-- {
		t.records = t.records[:n-1]
	}
}

// last returns a copy of the last records.
func (t *tail) last() []Record {
	return append([]Record{}, t.records[max(0, len(t.records)-maxRecords):]...)
}
