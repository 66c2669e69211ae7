package run

import (
	"slices"
	"strings"

	"trial/checks"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Risk is a setting with which one failed broker can lose acknowledged records.
type Risk struct {
	Setting string   // such as min.insync.replicas=1
	Topics  []string // that have it; nil for a setting of producers or of the cluster
	Effect  string   // continues the setting to a sentence
	Fix     string   // the safe setting
}

// String returns the risk and its fix as a sentence.
func (r Risk) String() string {
	on := ""
	if r.Topics != nil {
		on = " (" + strings.Join(r.Topics, ", ") + ")"
	}
	return r.Setting + on + " " + r.Effect + "; use " + r.Fix
}

var (
	riskAcksZero = Risk{Setting: "acks=0", Effect: "waits for no broker", Fix: "acks=all"}
	riskAcksOne  = Risk{Setting: "acks=1", Effect: "waits only for the leader", Fix: "acks=all"}
	riskReplicas = Risk{Setting: "replication factor 1", Effect: "keeps the only copy in memory until it is synced", Fix: "3 replicas and " + plan.MinISR + "=2"}
	riskMinISR   = Risk{Setting: plan.MinISR + "=1", Effect: "lets the ISR shrink to the leader", Fix: plan.MinISR + "=2"}
	riskELR      = Risk{Setting: plan.ELRFeature + "=0", Effect: "lets the last in-sync replica lead again after it has lost data", Fix: plan.ELRFeature + "=1"}
	riskUnclean  = Risk{Setting: plan.UncleanElection + "=true", Effect: "lets a replica lead that lacks records", Fix: plan.UncleanElection + "=false"}
)

// Same reports whether two risks differ only in their topics.
func (r Risk) Same(other Risk) bool { return r.Setting == other.Setting && r.Fix == other.Fix }

// internalFixes has the broker configs that make an internal topic safe. default.replication.factor doesn't apply to these
// topics, and min.insync.replicas only to one of them.
var internalFixes = map[string]struct{ replicas, minISR string }{
	checks.GroupTopic: {"offsets.topic.replication.factor=3", plan.MinISR + "=2"},
	checks.TxnTopic:   {"transaction.state.log.replication.factor=3", "transaction.state.log.min.isr=2"},
	checks.ShareTopic: {"share.coordinator.state.topic.replication.factor=3", "share.coordinator.state.topic.min.isr=2"},
}

// Allows reports whether a risk allows one of the losses of a result.
func Allows(risk Risk, r *Result) bool {
	cases := []string{checks.CaseLastInSync, checks.CaseLastKnownLeader, checks.CaseMinISROne, checks.CaseAllUnsynced}
	switch risk.Setting {
	case riskAcksZero.Setting:
		cases = []string{checks.CaseAcksZero}
	case riskAcksOne.Setting:
		cases = []string{checks.CaseAcksOne}
	case riskUnclean.Setting:
		cases = []string{checks.CaseUncleanElection}
	}
	if risk.Topics == nil && slices.ContainsFunc(r.Losses, func(l LossLine) bool { return slices.Contains(cases, l.Case) }) {
		return true
	}
	return slices.ContainsFunc(r.LossesIn, func(l PartitionLoss) bool {
		return slices.Contains(cases, l.Case) && (risk.Topics == nil || slices.Contains(risk.Topics, l.Topic))
	})
}

// riskList has one entry for each setting and fix.
type riskList []Risk

func (list *riskList) add(applies bool, risk Risk, topics ...string) {
	if applies {
		known := xslices.FindOrAdd((*[]Risk)(list), risk, func(x *Risk) bool { return x.Same(risk) })
		known.Topics = xslices.Union(known.Topics, topics)
	}
}

// addTopic adds the unsafe settings that a topic has now.
func (list *riskList) addTopic(w *world.Cluster, im *image.Image, name string) {
	t := im.Topic(name)
	look := configs.Lookup{Image: im, Node: -1, Static: w.Plan.SettingsAt(w.Now())}
	single, unsynced := len(t.Partitions[0].Replicas) == 1, look.Int(name, "flush.messages") != 1
	replicas, minISR := riskReplicas, riskMinISR
	if fix, ok := internalFixes[name]; ok {
		replicas.Fix, minISR.Fix = fix.replicas+" and "+fix.minISR, fix.minISR
	}
	list.add(unsynced && single, replicas, name)
	list.add(unsynced && !single && look.Int(name, plan.MinISR) == 1, minISR, name)
	list.add(unsynced && !single && !w.Plan.ELR, riskELR)
	list.add(!single && look.Bool(name, plan.UncleanElection), riskUnclean, name)
}
