package control

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/control/quorum"
)

// PartitionQuota is implemented by a Responder whose client may have a quota for the partitions that it
// creates and deletes (controller_mutation_rate).
type PartitionQuota interface {
	// ChangePartitions counts n partitions. It returns false if the quota forbids the change.
	ChangePartitions(n int) bool
}

// decideFor starts a decision on a request that creates or deletes partitions.
func (c *controller) decideFor(to quorum.Responder) *decision {
	d := c.decide()
	d.quota, _ = to.(PartitionQuota)
	return d
}

// checkQuota counts n partitions that the request creates or deletes
// (ControllerRequestContext.applyPartitionChangeQuota).
func (d *decision) checkQuota(n int) *apiError {
	if d.quota == nil || d.quota.ChangePartitions(n) {
		return nil
	}
	return apiErrorf(kerr.ThrottlingQuotaExceeded, "")
}
