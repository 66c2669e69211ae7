package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// pin applies the user's settings to the brokers, topics and features of a plan.
func pin(p *plan.Plan, set []plan.Setting) error {
	for _, kv := range set {
		n, notNumber := strconv.Atoi(kv.Value)
		switch kv.Key {
		case plan.TxnFeature:
			if notNumber != nil || n < 0 || n > 2 {
				return fmt.Errorf("%s = %q: must be 0, 1 or 2", kv.Key, kv.Value)
			}
			p.Txn, p.Drawn = n, p.Drawn.Without(kv.Key)
			continue
		case plan.ELRFeature:
			if kv.Value != "0" && kv.Value != "1" {
				return fmt.Errorf("%s = %q: must be 1 (on) or 0 (off)", kv.Key, kv.Value)
			}
			p.ELR, p.Drawn = n == 1, p.Drawn.Without(kv.Key)
			continue
		}
		def := configs.Topic(kv.Key)
		ofTopics := def != nil && kafka.Validate(map[string]string{kv.Key: kv.Value}) != nil && kv.Key != plan.MinISR && kv.Key != plan.UncleanElection
		if !ofTopics {
			p.Set(kv.Key, kv.Value)
		} else if err := def.Check(kv.Value); err != nil { // brokers do not have it under this name
			return err
		}
		for i := range p.Clients { // also for topics that clients create
			if c := &p.Clients[i]; c.Role == workload.Admin && kv.Key == plan.MinISR && notNumber == nil {
				c.MinISR = n
			}
		}
		for i := range p.Topics {
			if t := &p.Topics[i]; ofTopics || plan.ConfigValue(t.Configs, kv.Key) != "" {
				t.Set(kv.Key, kv.Value)
			}
		}
	}
	return nil
}

// yieldToUser makes the drawn configs and the clients of a generated plan fit the user's settings.
func yieldToUser(p *plan.Plan) {
	p.Yield()
	isCompacted := p.Pins(plan.CleanupPolicy) && slices.ContainsFunc(p.Topics, func(t plan.Topic) bool { return p.Compacts(&t) })
	limit := min(maxMessage(p), batchInRequest(p))
	for i := range p.Clients {
		c := &p.Clients[i]
		fitTimeouts(p, c)
		if isCompacted {
			addKeys(p, c)
		}
		if p.Pins("message.timestamp.before.max.ms") || p.Pins("message.timestamp.after.max.ms") {
			c.Difficult &^= workload.DifficultTimes | workload.DifficultFarTimes
		}
		if writes(c.Role) && limit < roomForAnyRecord {
			c.Difficult &^= workload.DifficultKeys | workload.DifficultValues | workload.DifficultHeaders
			c.BatchBytes, c.RecordBytes, c.EdgeBytes = min(cmp.Or(c.BatchBytes, 16_384), max(limit/2, 200)), min(c.RecordBytes, max(limit/4, 40)), 0
		}
		if batchInRequest(p) < 2*workload.HugeBytes { // the broker would close the connection instead of rejecting the record
			c.Huge = 0
		}
	}
}

// roomForAnyRecord is the max.message.bytes that difficult records and long names need.
const roomForAnyRecord = 1_000_000

// roomForAnyRequest is the socket.request.max.bytes that producers with Kafka's max.request.size need.
const roomForAnyRequest = 1 << 21

// maxMessage returns the lowest limit that the user has set for the size of a batch.
func maxMessage(p *plan.Plan) int {
	limit := pinnedOr(p, "message.max.bytes", math.MaxInt32)
	for _, t := range p.Topics {
		if p.IsPinned(t.Name, "max.message.bytes") {
			limit = min(limit, int(configs.Whole(p.Config(&t, "max.message.bytes"))))
		}
	}
	return limit
}

// batchInRequest returns the size of a batch with which one for each partition fits in the user's socket.request.max.bytes.
func batchInRequest(p *plan.Plan) int {
	limit, partitions := pinnedOr(p, plan.RequestMaxBytes, math.MaxInt32), 0
	if limit >= roomForAnyRequest {
		return math.MaxInt32
	}
	for _, t := range p.Topics {
		partitions += int(t.Partitions)
	}
	return limit / max(partitions, 1)
}

func pinnedOr(p *plan.Plan, key string, none int) int {
	if !p.IsPinned("", key) {
		return none
	}
	return int(p.SettingOr(key, int64(none)))
}

// addKeys prepares a client for compacted topics, which reject records without a key. Group members add keys by themselves.
func addKeys(p *plan.Plan, c *plan.Client) {
	switch c.Role {
	case workload.Producer:
		c.Spread = workload.SpreadKeys
	case workload.Transactor: // only transfers between accounts have keys
		c.Accounts = cmp.Or(c.Accounts, 100)
	case workload.Worker: // a null value would be a tombstone, and the outputs of groups must stay
		c.Difficult &^= workload.DifficultValues
	case workload.ShareAdmin:
		if p.NeedsKeys(workload.LetterTopic(c.Group)) { // a broker writes dead letters without a key
			c.Letters = 0
		}
	}
}

// fitTimeouts keeps the timeouts of a client within the user's limits. The brokers would refuse them otherwise.
func fitTimeouts(p *plan.Plan, c *plan.Client) {
	if c.GroupSessionMs > 0 {
		c.GroupSessionMs = min(max(c.GroupSessionMs, pinnedOr(p, "group.min.session.timeout.ms", 0)), pinnedOr(p, "group.max.session.timeout.ms", math.MaxInt32))
	}
	c.TxnTimeoutMs = min(c.TxnTimeoutMs, pinnedOr(p, "transaction.max.timeout.ms", math.MaxInt32))
}

// allowsBothProtocols reports whether the brokers let a group have members of both protocols.
func allowsBothProtocols(p *plan.Plan) bool {
	protocols, policy := p.Setting("group.coordinator.rebalance.protocols"), p.Setting("group.consumer.migration.policy")
	return (protocols == "" || strings.Contains(strings.ToLower(protocols), "consumer")) && (policy == "" || strings.EqualFold(policy, "bidirectional"))
}

// applyTopicDefaults gives generated topics the user's num.partitions and default.replication.factor.
func applyTopicDefaults(p *plan.Plan) {
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Partitions, t.Replicas = plan.TopicDefaults(p, t.Partitions, t.Replicas)
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		partitions, replicas := plan.TopicDefaults(p, int32(c.Partitions), int32(c.Replicas))
		c.Partitions = int(partitions)
		if c.Replicas > int(replicas) { // an operator would add the replicas again
			c.Replicas, c.MinISR = int(replicas), min(c.MinISR, int(replicas))
		}
	}
}

// checkRoom returns an error if the user's settings leave no room for the generated clients.
func checkRoom(p *plan.Plan) error {
	if len(p.Clients) == 0 { // the caller's own clients get the brokers' errors
		return nil
	}
	const heartbeat = "broker.heartbeat.interval.ms"
	if ms, session := pinnedOr(p, heartbeat, 0), p.SessionTimeout().Ms(); int64(ms) >= session {
		return fmt.Errorf("%s=%d: the controller would fence healthy brokers, because %s is %d", heartbeat, ms, plan.BrokerSession, session)
	}
	const registration = "initial.broker.registration.timeout.ms"
	session, retry := p.SessionTimeout().Ms(), p.SettingOr(heartbeat, 2000)
	if ms := pinnedOr(p, registration, 60_000); int64(ms) <= session+retry && len(p.Faults) > 0 && p.Engine == nil {
		return fmt.Errorf("a broker can't restart after a crash: it gets DUPLICATE_BROKER_REGISTRATION until its old session expires (%s=%d), "+
			"retries at intervals (%s=%d), and exits first (%s=%d)", plan.BrokerSession, session, heartbeat, retry, registration, ms)
	}
	for _, c := range p.ClientVersions() {
		key := "group.max.size"
		switch {
		case c.Role == workload.Sharer:
			key = "group.share.max.size"
		case c.Role != workload.Worker:
			continue
		case c.Protocol == client.ConsumerProtocol:
			key = "group.consumer.max.size"
		}
		if n := xslices.Count(p.Clients, func(o plan.Client) bool { return o.Role == c.Role && o.Group == c.Group }); n > pinnedOr(p, key, n) {
			return fmt.Errorf("%s=%s: brokers respond with GROUP_MAX_SIZE_REACHED to a generated group of %d members", key, p.Setting(key), n)
		}
	}
	return checkInternalTopics(p)
}

// checkInternalTopics returns the controller's error if the user's settings keep it from creating a topic that the clients need.
func checkInternalTopics(p *plan.Plan) error {
	for _, topic := range []struct {
		prefix string
		isUsed bool
	}{{"offsets.topic.", usesCoordinators(p)}, {"transaction.state.log.", p.Transacts()}, {"share.coordinator.state.topic.", p.Shares()}} {
		replicas, size := topic.prefix+"replication.factor", topic.prefix+"segment.bytes"
		if n := pinnedOr(p, replicas, 0); topic.isUsed && n > len(p.Hosts()) {
			return fmt.Errorf("%s=%d: brokers can't create the topic: INVALID_REPLICATION_FACTOR, because only %d brokers are registered", replicas, n, len(p.Hosts()))
		}
		if topic.isUsed && p.Engine == nil && p.IsPinned("", size) {
			if err := configs.Topic("segment.bytes").Check(p.Setting(size)); err != nil {
				return fmt.Errorf("%s: brokers can't create the topic: %w", size, err)
			}
		}
	}
	return nil
}
