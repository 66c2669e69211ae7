package recording

import (
	"strings"
	"time"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// Digest has the facts that the checks of services need. It is small enough for every run, whereas a [Recording] keeps all facts.
type Digest struct {
	Brokers    []BrokerEvent // of groups, and of all topics but the internal ones
	Deletions  []BrokerEvent // the deletions and compactions of all replicas, without their nodes
	Appends    []OffsetRange // by leaders
	Groups     map[string]GroupState
	Regrouped  time.Duration // when Groups changed last
	ShareLoads []ShareLoad
	ShareMoves []ShareMove
}

// GroupState is the state of a consumer group, as its coordinator reports it.
type GroupState struct {
	Members  []string
	Assigned bool // the members of this generation have their partitions
	// Rebalancing is when the group began to wait for its members to join again; 0 if it does not wait.
	Rebalancing time.Duration
}

// ShareMove is a change of the state of records in a share group.
type ShareMove struct {
	view.ShareRecordsChanged
	At   time.Duration
	Node string // the leader; "" if it is not known
}

// ShareLoad says that a leader has read the state of a share group.
type ShareLoad struct {
	view.ShareLoaded
	At   time.Duration
	Node string
}

// IsOf reports whether the state is that of a group for a partition.
func (l ShareLoad) IsOf(group string, in wiretap.Partition) bool {
	return l.Group == group && PartitionOf(l.Partition) == in
}

// OffsetRange has the offsets that a leader appended, or that Poll returned, at one time. The wire shows only when a client sent
// or fetched a record, which can be much earlier.
type OffsetRange struct {
	At          time.Duration
	In          wiretap.Partition
	First, Last int64
}

// Has reports whether the range includes an offset.
func (x OffsetRange) Has(in wiretap.Partition, offset int64) bool {
	return x.In == in && x.First <= offset && offset <= x.Last
}

// AddFact adds the next fact of the brokers, which may be lent.
func (d *Digest) AddFact(now clock.Instant, node string, fact engine.Fact) {
	at := time.Duration(now)
	switch f := fact.(type) {
	case *engine.LentFact: // only appends matter among these
		if a, ok := f.Fact.(*view.Appended); ok {
			d.appended(at, a)
		}
		return
	case view.Appended:
		d.appended(at, &f)
		return
	case view.ShareRecordsChanged:
		d.ShareMoves = append(d.ShareMoves, ShareMove{f, at, node})
	case view.ShareLoaded:
		d.ShareLoads = append(d.ShareLoads, ShareLoad{f, at, node})
	case view.GroupOffsetsRemoved:
		for i := 0; i < len(f.Partitions) && f.Why == "expiry"; i++ {
			d.Brokers = append(d.Brokers, BrokerEvent{Kind: Expired, At: at, Node: node, Group: f.Group, In: PartitionOf(f.Partitions[i])})
		}
	case view.GroupFormed:
		d.regroup(at, f.Group, GroupState{Members: memberIDs(f.Members), Assigned: f.Loaded}) // a new coordinator has read their partitions
	case view.GroupAssigned:
		d.regroup(at, f.Group, GroupState{Members: memberIDs(f.Members), Assigned: true})
	case view.GroupRebalanceStarted:
		d.regroup(at, f.Group, GroupState{Members: d.Groups[f.Group].Members, Rebalancing: at})
	case view.GroupMemberRemoved:
		next := d.Groups[f.Group]
		next.Members = xslices.Filter(next.Members, func(m string) bool { return m != f.ID })
		d.regroup(at, f.Group, next)
	}
	if e := BrokerEventOf(at, node, fact); e.Kind != "" && !isInternal(e.In.Topic) {
		d.Brokers = xslices.AppendLong(d.Brokers, e)
		if e.Node = ""; e.Kind == Deleted && e.Offset > 0 || e.Kind == Compacted {
			d.Deletions = append(d.Deletions, e)
		}
	}
}

// appended leaves out the appends of followers, because there are too many.
func (d *Digest) appended(at time.Duration, a *view.Appended) {
	if a.AsLeader && !isInternal(a.Topic) {
		d.Appends = append(d.Appends, OffsetRange{at, PartitionOf(a.TP), a.Base, a.Last})
	}
}

func (d *Digest) regroup(at time.Duration, group string, next GroupState) {
	if d.Groups == nil {
		d.Groups = map[string]GroupState{}
	}
	d.Groups[group], d.Regrouped = next, at
}

func memberIDs(members []view.GroupMember) []string {
	return xslices.Map(members, func(m view.GroupMember) string { return m.ID })
}

func isInternal(topic string) bool { return strings.HasPrefix(topic, "__") }

// Elections returns those of a partition, in order.
func (d *Digest) Elections(in wiretap.Partition) []BrokerEvent {
	return xslices.Filter(d.Brokers, func(e BrokerEvent) bool { return e.Kind == Elected && e.In == in })
}

// Removals returns the events in which a group removed a member.
func (d *Digest) Removals(group string) []BrokerEvent {
	return xslices.Filter(d.Brokers, func(e BrokerEvent) bool { return e.Kind == Removed && e.Group == group })
}
