package plan

import "trial/clock"

// wait is a broker config that delays the recovery from a fault.
type wait struct {
	key       string
	coveredMs int64 // the deadlines already allow for this value: Kafka's default, or the most that a seed draws
	times     int64 // how often a recovery may wait for it in sequence
}

// These configs have no field of their own in checks.Timeouts.
var (
	electionWaits = []wait{
		{"controller.quorum.election.backoff.max.ms", 1000, 1},
		{"controller.quorum.retry.backoff.ms", 200, 2},
		{"controller.quorum.request.timeout.ms", 3000, 1},
	}
	// A broker needs heartbeats to find the controller, to report that it has caught up, and to be unfenced.
	registrationWaits = []wait{{"broker.heartbeat.interval.ms", 2000, 3}}
	// A follower backs off after a failed connection, and again if its leader doesn't know the new epoch yet. It then needs
	// fetches to truncate, to copy, and to report its log end.
	retryWaits = []wait{
		{"replica.fetch.backoff.ms", 1000, 3},
		{"replica.fetch.wait.max.ms", 500, 3},
		{"replica.socket.timeout.ms", 30_000, 1},
		{"request.timeout.ms", 30_000, 1},
		{"offsets.commit.timeout.ms", 30_000, 1},
		{"share.coordinator.write.timeout.ms", 30_000, 1},
		{"add.partitions.to.txn.retry.backoff.ms", 200, 1},
		{"add.partitions.to.txn.retry.backoff.max.ms", 1000, 1},
	}
	// A member that joins during the initial delay extends it.
	groupWaits = []wait{{"group.initial.rebalance.delay.ms", 3000, 2}}
	shareWaits = []wait{
		{"group.share.session.timeout.ms", 45_000, 1},
		{"group.share.heartbeat.interval.ms", 5000, 4},
		{"group.share.assignment.interval.ms", 2000, 4},
		{"group.share.initialize.retry.interval.ms", 30_000, 1},
	}
)

// extraTime returns what the plan's values of some configs add to the deadlines.
func (p *Plan) extraTime(waits []wait) (sum clock.Duration) {
	const longestMs = 24 * 3600_000 // keeps the sums from overflowing
	for _, w := range waits {
		sum += clock.Ms(w.times * max(min(p.SettingOr(w.key, 0), longestMs)-w.coveredMs, 0))
	}
	return sum
}
