package run

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/responses"
	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// onFatal passes the fatal error of a client to rule R7. A plan without a scenario line was written by hand, and may misconfigure
// its clients on purpose. It counts as the scenario mixed, which has no such clients.
// After a loss a coordinator may answer anything.
func (r *run) onFatal(node engine.NodeID, err error, overdue bool) {
	p, c := r.Plan, r.watch.planClient(int32(node))
	if p.Scenario == "" || p.Scenario == plan.Mixed || p.Engine != nil || c == nil || !r.panel.Logs().Complete() {
		return
	}
	code := client.Code(err)
	refused := slices.ContainsFunc(r.ClientRefusals, func(x *world.ClientRefusal) bool { return x.Client == c.Name && len(x.Requests) > 0 })
	r.responses.OnFatal(responses.Fatal{
		At: r.Now(), Client: int32(node), Err: err, Code: code,
		Configured: refused || r.settingsExplain(node, c, code), Contested: overdue || isContested(p, c),
	})
}

func (r *run) settingsExplain(node engine.NodeID, c *plan.Client, code int16) bool {
	p := r.Plan
	switch code {
	case kerr.TopicAuthorizationFailed.Code, kerr.GroupAuthorizationFailed.Code, kerr.TransactionalIDAuthorizationFailed.Code,
		kerr.ClusterAuthorizationFailed.Code, kerr.SaslAuthenticationFailed.Code: // the rules A judge these
		return p.Audited() || slices.Contains(r.Denied, node)
	case kerr.UnsupportedAssignor.Code, kerr.GroupIDNotFound.Code, kerr.InconsistentGroupProtocol.Code:
		return !r.watch.mayJoin(c)
	case kerr.InvalidSessionTimeout.Code, kerr.InvalidTransactionTimeout.Code: // R1 compares the timeout with the broker's limits
		return true
	case kerr.GroupMaxSizeReached.Code: // members of killed processes count, too; R1 compares the numbers
		return p.Setting("group.max.size")+p.Setting("group.consumer.max.size")+p.Setting("group.share.max.size") != "" || c.Role == workload.Sharer
	case kerr.UnknownServerError.Code:
		// Assignors fail for a partition that their metadata lacks, long names make records too large, and an authorizer may
		// not be ready.
		return changesPartitions(p) || len(p.Names) > 0 || p.Authorizes()
	}
	return false
}

func changesPartitions(p *plan.Plan) bool {
	return p.Recreates() || p.TopicsChange() || slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Upkeep != 0 }) ||
		slices.ContainsFunc(p.Faults, func(f faults.Fault) bool { return f.After.Kind == faults.PartitionsAdded })
}

// isContested reports whether the plan can end the membership or the transactional id of a client without a fault.
func isContested(p *plan.Plan, c *plan.Client) bool {
	if c.Transacts() && p.Setting("transactional.id.expiration.ms") != "" || c.SlowMs > 0 {
		return true
	}
	return slices.ContainsFunc(p.Clients, func(o plan.Client) bool {
		sharesID := c.Transacts() && o.TxnID == c.TxnID
		administers := o.Group == c.Group && (o.Role == workload.Keeper || o.Role == workload.ShareAdmin)
		return o.Name != c.Name && (sharesID || administers)
	})
}
