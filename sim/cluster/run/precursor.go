package run

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// precursor is an event after which a cluster is in a state that the rules model poorly: an allowed loss, corrupt
// bytes, a reused name or a known weakness of Kafka. Over half of all false alarms have followed one.
type precursor struct {
	at     clock.Instant
	what   string
	reused string // the name of a recreated topic
	lostIn string // the partition of an allowed loss
}

// mayAffect reports whether the event can have led to a violation. The temporary topics of admin clients are recreated all
// the time, and no client copies their records to another topic. A loss in a client's topic doesn't change what a broker must do in other topics.
func (x *precursor) mayAffect(v *checks.Violation, p *plan.Plan) bool {
	topic, _ := plan.SplitPartition(v.Partition)
	if lost, _ := plan.SplitPartition(x.lostIn); lost != "" && !strings.HasPrefix(lost, "__") && v.Seq < 0 && v.Node != 0 && topic != "" && topic != lost {
		return false
	}
	isTemporary := x.reused != "" && !slices.ContainsFunc(p.Topics, func(t plan.Topic) bool { return t.Name == x.reused })
	return x.at <= v.At && (!isTemporary || topic == "" || topic == x.reused)
}

// precursors collects those events of a run that its result doesn't list with a time.
type precursors struct {
	list             []precursor
	missedTombstones []string // partitions
	topicIDs         map[string][16]byte
}

func (p *precursors) onFault(at clock.Instant, f *faults.Fault) {
	harm := catalog.Of(f.Action).Harm
	if harm.Has(catalog.Garbles) || harm.Has(catalog.Damages) && !harm.Has(catalog.Wipes) {
		p.list = append(p.list, precursor{at: at, what: fmt.Sprintf("corrupt bytes (%v)", f)})
	}
}

func (p *precursors) onMetadata(at clock.Instant, f engine.Fact) {
	partition, ok := f.(view.PartitionRegistered)
	if !ok {
		return
	}
	if p.topicIDs == nil {
		p.topicIDs = map[string][16]byte{}
	}
	if id, known := p.topicIDs[partition.Topic]; known && id != partition.ID {
		p.list = append(p.list, precursor{at: at, what: "a new topic with the name of the deleted topic " + partition.Topic, reused: partition.Topic})
	}
	p.topicIDs[partition.Topic] = partition.ID
}

// before describes the first precursor of a run's first violation, or returns "".
func (p *precursors) before(res *Result) string {
	if len(res.Violations) == 0 || res.First() == LossRule {
		return ""
	}
	losses := xslices.Map(res.AllowedLosses, func(l checks.Loss) precursor {
		return precursor{at: l.At, what: "an allowed loss in " + l.Name, lostIn: l.Name}
	})
	earlier := xslices.Filter(slices.Concat(p.list, losses), func(x precursor) bool { return x.mayAffect(&res.Violations[0], &res.Plan) })
	if len(earlier) > 0 {
		first := slices.MinFunc(earlier, func(a, b precursor) int { return cmp.Compare(a.at, b.at) })
		return fmt.Sprintf("%s at %v", first.what, first.at)
	}
	// The checkers learn of the others only from their effects, so these have no time.
	shows := func(lossCase string) bool { return res.Excused[lossCase] != nil || res.Shows(lossCase) }
	switch {
	case res.Forgot != "":
		return "an allowed loss of metadata"
	case shows(checks.CaseMissingMarker) || res.Reached("txn.marker.left.out"):
		return "a missing transaction marker (loss case T)"
	case shows(checks.CaseRestoredRecords):
		return "deleted records that reappeared (loss case S)"
	case shows(checks.CaseUnreadable):
		return "a partition that no replica may lead (loss case U)"
	}
	for _, name := range p.missedTombstones {
		if name == res.Violations[0].Partition || strings.HasPrefix(name, "__") { // a coordinator's log can affect any partition
			return "a replica of " + name + " that missed a tombstone"
		}
	}
	return ""
}
