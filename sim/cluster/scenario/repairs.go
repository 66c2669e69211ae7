package scenario

import (
	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// repairs gives a quarter of the plans brokers without Kafka's weaknesses, so that no bug can hide behind an excuse. These plans also
// leave out what reaches the weaknesses that no broker can repair: deleted topics, KIP-848 groups, and late requests.
// All other plans have Kafka's behaviour throughout.
var repairs = dimension{"repairs", 3, []choice{{
	share: 1, shape: repair, possible: ownClientsAndEngine, odds: odds{withRecreation: never, withChurn: never, withLateMessages: never, withRedeployments: never},
}}}

func repair(p *plan.Plan, s *engine.Stream) {
	for _, key := range []string{configs.WeaknessesRepaired, configs.AwaitedMarkers, configs.AwaitedMinISR, configs.KeptLastLeader, configs.StoredDeletions} {
		p.Offer(key, "true")
	}
	if s.Chance(1, 4) && !p.Shares() {
		p.Kafka = kafka.Release43
	}
}

func isRepaired(p *plan.Plan) bool { return p.Setting(configs.WeaknessesRepaired) == "true" }
