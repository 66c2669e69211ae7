package plan

import (
	"slices"

	"trial/internal/data/xslices"
)

// RollOrder returns the order in which Strimzi's KafkaRoller restarts the nodes: first nodes that
// are only controllers, then nodes with both roles, then brokers. The rolling restart itself puts
// the active controller last, see Spare.
func (p *Plan) RollOrder() []string {
	rank := func(id int32) int {
		switch {
		case !p.IsBroker(id):
			return 0
		case p.IsVoter(id):
			return 1
		}
		return 2
	}
	ids := p.NodesWhere(func(int32) bool { return true })
	slices.SortStableFunc(ids, func(a, b int32) int { return rank(a) - rank(b) })
	return xslices.Map(ids, NodeName)
}
