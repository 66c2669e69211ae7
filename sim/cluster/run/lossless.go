package run

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/engine/kafka/control/configs"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// LossRule is the rule that a lost record violates in mode lossless.
const LossRule = "LOSS"

// checkLossless reports the allowed losses of a run in mode lossless as a violation.
func (r *run) checkLossless(res *Result) {
	if r.Plan.Mode != plan.Lossless {
		return
	}
	res.OutsideModel = r.CrashesOverlapped() && len(res.LossesIn) > 0
	if res.Lost > 0 && !res.OutsideModel {
		res.Violations = append(res.Violations, checks.Violation{Rule: LossRule, Seq: -1, At: r.Now(), Offset: -1, Record: res.Losses[0].First,
			Reason: fmt.Sprintf("%d acknowledged records are lost: %s", res.Lost, res.Losses[0].Sentence)})
	}
}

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
	riskMinISR   = Risk{Setting: plan.MinISR + "=1", Effect: "is Kafka's default, and lets the ISR shrink to the leader", Fix: plan.MinISR + "=2"}
	riskELR      = Risk{Setting: plan.ELRFeature + "=0", Effect: "lets the last in-sync replica lead again after it has lost data", Fix: plan.ELRFeature + "=1"}
	riskUnclean  = Risk{Setting: plan.UncleanElection + "=true", Effect: "lets a replica lead that lacks records", Fix: plan.UncleanElection + "=false"}
)

// risks returns the unsafe settings of the topics that have acknowledged or lost records, as they are at the end of the run.
func (r *run) risks(res *Result) (list []Risk) {
	add := func(applies bool, risk Risk, topics ...string) {
		if applies {
			known := xslices.FindOrAdd(&list, risk, func(x *Risk) bool { return x.Setting == risk.Setting })
			known.Topics = append(known.Topics, topics...)
		}
	}
	topics, acksOne := r.margin.ackedTopics()
	for _, l := range res.LossesIn { // those of coordinators, too
		topics = xslices.AppendNew(topics, l.Topic)
	}
	add(res.SentZero > 0, riskAcksZero)
	add(len(acksOne) > 0, riskAcksOne)
	look := configs.Lookup{Image: r.NewestImage(), Node: -1, Static: r.Plan.SettingsAt(r.Now())}
	for _, t := range look.Image.Topics() {
		if !slices.Contains(topics, t.Name) {
			continue
		}
		single, unsynced := len(t.Partitions[0].Replicas) == 1, look.Int(t.Name, "flush.messages") != 1
		add(unsynced && single, riskReplicas, t.Name)
		add(unsynced && !single && look.Int(t.Name, plan.MinISR) == 1, riskMinISR, t.Name)
		add(unsynced && !single && !r.Plan.ELR, riskELR)
		add(!single && look.Bool(t.Name, plan.UncleanElection), riskUnclean, t.Name)
	}
	return list
}
