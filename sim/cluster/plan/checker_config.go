package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"trial/checks"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/internal/data/xslices"
)

// setCompaction sets which records compaction may delete from a topic.
func (p *Plan) setCompaction(t *Topic, c *checks.Topic) {
	ms := func(key, broker string, def int64) clock.Duration {
		if p.Config(t, key) == "" {
			return clock.Ms(p.number(&Topic{}, broker, def))
		}
		return clock.Ms(p.number(t, key, def))
	}
	c.Compacted = slices.Contains(p.policy(t), "compact")
	if i := slices.IndexFunc(p.Clients, func(c Client) bool { return c.Role == workload.Compacter }); i >= 0 && t.Name != "" && !c.Compacted {
		c.Compacted, c.CompactedFrom = true, clock.Instant(clock.Ms(int64(p.Clients[i].StartMs)))
	}
	c.MinLag = ms(MinCompactionLag, "log.cleaner.min.compaction.lag.ms", 0)
	c.DeleteRetention = ms(DeleteRetention, "log.cleaner.delete.retention.ms", 86_400_000)
}

// VotersChange reports whether the set of voters can change during the run.
func (p *Plan) VotersChange() bool {
	return p.KRaft > 0 || slices.ContainsFunc(p.Clients, func(c Client) bool { return c.Voters != 0 })
}

// addAdminChanges adds the changes that an admin workload may make to a topic during the run. deletes
// means that the topic has cleanup.policy=delete.
func (p *Plan) addAdminChanges(t *checks.Topic, deletes bool) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Operator && c.Upkeep != 0 {
			t.MinISR, t.MinISRChanges = min(t.MinISR, int32(c.MinISR)), true
			t.Unclean = t.Unclean || c.Unclean != 0
		}
		if c := &p.Clients[i]; c.Role == workload.Operator && c.Configs != 0 {
			if t.TimeTypeChanges = true; deletes || c.Policies != 0 && p.topic(t.Name) >= 0 {
				t.Retention = combineRetention(t.Retention, checks.Retention{ByTime: true, Time: clock.Ms(workload.LeastRetentionMs), BySize: true, Bytes: workload.LeastRetentionBytes})
				// If it removes the topic's own limits, those of the brokers apply.
				t.Retention = combineRetention(t.Retention, p.retention(&Topic{Configs: []Setting{{CleanupPolicy, "delete"}}}))
			}
			t.MinLag, t.DeleteRetention, t.FlushEach, t.CompressionChanges = 0, 0, false, true
		}
	}
}

// SyncsEachBatch reports whether brokers sync each batch of some topic.
func (p *Plan) SyncsEachBatch() bool {
	return p.Setting("log.flush.interval.messages") == "1" || slices.ContainsFunc(p.Topics, func(t Topic) bool { return p.Config(&t, "flush.messages") == "1" })
}

// CheckAdminChanges returns an error if an admin workload makes changes after which Kafka does not guarantee
// acknowledged records. Only mode unbounded may have them. recreate=1 is the opposite.
func (p *Plan) CheckAdminChanges(c *Client) error {
	if p.Mode != Budget && c.Role == workload.Operator && c.Recreate != 0 {
		return fmt.Errorf("recreate=1 needs mode %s: the losses that mode %s allows cannot be computed for deleted topics", Budget, p.Mode)
	}
	if c.Policies != 0 && slices.ContainsFunc(p.Topics, func(t Topic) bool { return !p.Compacts(&t) }) {
		return fmt.Errorf("policies=1 needs cleanup.policy=compact for all topics at the start, because compacted topics reject records without a key")
	}
	if p.Mode != Budget || c.Role != workload.Operator {
		return nil
	}
	if c.Configs != 0 && p.SyncsEachBatch() {
		return fmt.Errorf("configs=1: it changes flush.messages=1, after which less is guaranteed, so it needs mode %s", Unbounded)
	}
	if c.Upkeep == 0 {
		return nil
	}
	if c.Unclean != 0 {
		return fmt.Errorf("unclean=1: unclean elections lose records, so they need mode %s", Unbounded)
	}
	for i := range p.Topics {
		if n := p.MinISR(p.Topics[i].Name); c.MinISR < n {
			return fmt.Errorf("min.isr=%d: topic %s has min.insync.replicas=%d, and a lower value needs mode %s", c.MinISR, p.Topics[i].Name, n, Unbounded)
		}
	}
	return nil
}

// mixedProtocolGroups returns the groups that have members of both protocols.
func (p *Plan) mixedProtocolGroups() (groups []int32) {
	all := p.ClientVersions()
	for i := range all {
		a := &all[i]
		other := slices.ContainsFunc(all, func(b Client) bool {
			return b.Role == workload.Worker && b.Group == a.Group && b.Protocol != a.Protocol
		})
		if a.Role == workload.Worker && other && !slices.Contains(groups, int32(a.Group)) {
			groups = append(groups, int32(a.Group))
		}
	}
	return groups
}

// groupSettleTime returns the longest time until a group is stable. The coordinator may have to remove a
// member, and other members may have to revoke partitions. A member that waits for these partitions
// gets them with its next heartbeat.
func (p *Plan) groupSettleTime(c *Client) clock.Duration {
	ms := func(key string, def int64) clock.Duration { return clock.Ms(p.SettingOr(key, def)) }
	session, beat := clock.Ms(int64(c.GroupSessionMs)), clock.Duration(0)
	if c.Protocol == client.ConsumerProtocol {
		session = max(session, ms("group.consumer.session.timeout.ms", 45_000))
		beat = ms("group.consumer.heartbeat.interval.ms", 5000) + ms("group.consumer.assignment.interval.ms", 1000) + p.clockSkew()
	}
	learn := clock.Duration(0) // until the group leader has added partitions in its metadata
	if p.Recreates() || slices.ContainsFunc(p.Faults, func(f faults.Fault) bool { return f.After.Kind == faults.PartitionsAdded }) {
		learn = cmp.Or(clock.Ms(int64(c.MetadataAgeMs)), client.DefaultConsumerConfig().MetadataMaxAge)
	}
	return learn + 2*session + clock.Ms(int64(c.MaxPollMs+c.SlowMs)) + 4*beat + p.extraTime(groupWaits)
}

// Transacts reports whether clients of the plan use transactions or groups.
func (p *Plan) Transacts() bool {
	return xslices.Find(p.Clients, func(c *Client) bool { return c.Role == workload.Worker || c.Role == workload.Transactor }) != nil
}

// Shares reports whether clients of the plan use share groups.
func (p *Plan) Shares() bool { return p.hasRole(workload.Sharer, workload.ShareAdmin) }

// Release returns the release whose protocol and features Trial's engine offers, see Plan.Kafka.
func (p *Plan) Release() string { return cmp.Or(p.Kafka, kafka.Release44) }

// LetterTopics returns the dead-letter topics that the admins of share groups create.
func (p *Plan) LetterTopics() (list []Topic) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.ShareAdmin && c.Letters != 0 {
			list = append(list, Topic{Name: workload.LetterTopic(c.Group), Partitions: 1, Replicas: int32(c.Replicas), Configs: []Setting{{MinISR, strconv.Itoa(c.MinISR)}}})
		}
	}
	return list
}

// IsInternal reports whether this is the topic of the group or transaction coordinators. A plan declares it to place them.
func (t Topic) IsInternal() bool { return t.Name == checks.GroupTopic || t.Name == checks.TxnTopic }

// InternalTopics returns the internal topics of the coordinators for the checkers. They may be
// created by clients of the plan or by external clients.
func (p *Plan) InternalTopics() []Topic {
	of := func(name, partitions, replicas, minISR string) Topic {
		t := Topic{Name: name, Partitions: int32(p.SettingOr(partitions, 50)), Replicas: int32(p.SettingOr(replicas, 3)), Configs: []Setting{{"cleanup.policy", "compact"}}}
		if minISR != "" {
			t.Configs = append(t.Configs, Setting{"min.insync.replicas", strconv.FormatInt(p.SettingOr(minISR, 2), 10)}, Setting{"unclean.leader.election.enable", "false"})
		}
		return t
	}
	return []Topic{
		of(checks.GroupTopic, "offsets.topic.num.partitions", "offsets.topic.replication.factor", ""),
		of(checks.TxnTopic, "transaction.state.log.num.partitions", "transaction.state.log.replication.factor", "transaction.state.log.min.isr"),
	}
}

// ShareTopic returns the topic of the share coordinators.
func (p *Plan) ShareTopic() *Topic {
	const prefix = "share.coordinator.state.topic."
	return &Topic{
		Name: checks.ShareTopic, Partitions: int32(p.SettingOr(prefix+"num.partitions", 50)), Replicas: int32(p.SettingOr(prefix+"replication.factor", 3)),
		Configs: []Setting{{"cleanup.policy", "delete"}, {"retention.ms", "-1"}, {MinISR, strconv.FormatInt(p.SettingOr(prefix+"min.isr", 2), 10)}},
	}
}

// CheckerConfig returns the configuration of the checkers for this plan.
func (p *Plan) CheckerConfig() checks.Config {
	c := checks.Config{Timeouts: p.timeouts(), ELR: p.ELR, StoredDeletions: p.Setting(configs.StoredDeletions) == "true",
		AwaitedMinISR: p.Setting(configs.AwaitedMinISR) == "true", AwaitedMarkers: p.Setting(configs.AwaitedMarkers) == "true",
		Repaired: p.Setting(configs.WeaknessesRepaired) == "true"}
	if all := p.allUpdates(); len(all) > 0 {
		q := p.with(all)
		c.Timeouts = c.Timeouts.Longer(q.timeouts())
	}
	if p.Engine != nil { // a broker may end at its start because its old session still exists, and starts again after that
		c.Timeouts.FetchTimeout = c.Timeouts.WithDefaults().FetchTimeout + 3*Outage(p) + p.Engine.Delay() + 30*clock.Second // all deadlines include it
	}
	c.Brokers = p.NodesWhere(func(int32) bool { return true })
	c.FirstOffset, c.ClockSkew = p.Start.Offset, p.clockSkew()
	c.Voters, c.VotersChange, c.StaticVoters = p.Voters(), p.VotersChange(), p.KRaft == 0
	c.FirstAlone = p.firstAlone()
	for _, k := range p.Clients {
		if k.Role == workload.Producer && k.FirstSequence != 0 {
			c.FirstSequences = append(c.FirstSequences, int32(k.FirstSequence))
		}
	}
	c.ConsumerSession, c.Migrating = clock.Ms(p.SettingOr("group.consumer.session.timeout.ms", 45_000)), p.mixedProtocolGroups()
	for _, k := range p.Clients {
		if k.Role == workload.Keeper && k.Members != 0 { // it may delete the group, whose generations then start again
			c.Migrating = append(c.Migrating, int32(k.Group))
		}
	}
	for i := range p.Topics {
		t := p.mergeUpdated(&p.Topics[i], p.CheckerTopic(&p.Topics[i]))
		if p.Topics[i].From == 0 {
			t.FirstOffset = p.Start.Offset
		}
		c.Topics = append(c.Topics, t)
	}
	for _, t := range append(p.InternalTopics(), p.LetterTopics()...) {
		c.Topics = append(c.Topics, p.CheckerTopic(&t))
	}
	if p.Release() == kafka.Release44 {
		c.Topics = append(c.Topics, p.CheckerTopic(p.ShareTopic()))
	}
	c.Default = p.CheckerTopic(&Topic{Partitions: 1, Replicas: 1})
	c.Topics = append(c.Topics, p.requesterTopics(c.Default)...)
	c.Topics = append(c.Topics, p.zombieTopics()...)
	c.OffsetsKept = p.offsetsKept
	return c
}

func (p *Plan) zombieTopics() (list []checks.Topic) {
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Zombie {
			configs := []Setting{{MinISR, strconv.Itoa(c.MinISR)}}
			list = append(list, p.CheckerTopic(&Topic{Name: workload.ZombieName(FirstClient + i), Partitions: 1, Replicas: int32(c.Replicas), Configs: configs}))
		}
	}
	return list
}

// requesterTopics returns the topics of requesters, which change their configs and delete their records at random.
func (p *Plan) requesterTopics(t checks.Topic) (list []checks.Topic) {
	t.Retention, t.MinLag, t.DeleteRetention, t.MinISR, t.FlushEach = checks.Retention{ByTime: true, BySize: true}, 0, 0, 1, false
	t.Compacted, t.Unclean, t.MinISRChanges, t.CompressionChanges, t.TimeTypeChanges = true, true, true, true, true
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Requester {
			for _, t.Name = range workload.RequesterTopics(FirstClient + i) {
				list = append(list, t)
			}
		}
	}
	return list
}

// PartitionAdded reports whether a partition was added to a topic of the plan. Consumers of the
// plan do not read such a partition, but producers without a fixed partition write to it.
func (p *Plan) PartitionAdded(topic string, partition int) bool {
	i := p.topic(topic)
	return i >= 0 && partition >= int(p.Topics[i].Partitions)
}

// firstAlone reports whether all idempotent producers send their second batch only after the
// response to the first one.
func (p *Plan) firstAlone() bool {
	return len(p.Clients) > 0 && !slices.ContainsFunc(p.Clients, func(c Client) bool {
		return c.Numbers() && !c.FirstAlone() || c.Role == workload.Requester
	})
}

// clockSkew returns the largest difference between two wall clocks during the run.
func (p *Plan) clockSkew() clock.Duration {
	ahead, back := p.Faults.ClockErrors()
	return ahead + back
}

// offsetsKept returns the shortest time for which the committed offsets of a group are kept; 0 for Kafka's default.
func (p *Plan) offsetsKept(group int32) clock.Duration {
	least := clock.Ms(p.SettingOr(configs.InternalOffsetsRetention, 60_000*p.SettingOr("offsets.retention.minutes", 0)))
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Group == int(group) && c.KeepMs > 0 && (least == 0 || clock.Ms(int64(c.KeepMs)) < least) {
			least = clock.Ms(int64(c.KeepMs))
		}
	}
	if least == 0 {
		return 0
	}
	return max(least-p.clockSkew(), 1)
}

// CheckerTopic returns the configuration of the checkers for a topic.
func (p *Plan) CheckerTopic(t *Topic) checks.Topic {
	c := checks.Topic{
		Retention: p.retention(t),
		Name:      t.Name, Partitions: t.Partitions, Replication: t.Replicas, MinISR: int32(p.number(t, "min.insync.replicas", 1)),
		Unclean:    p.Config(t, "unclean.leader.election.enable") == "true",
		AppendTime: cmp.Or(p.Config(t, "message.timestamp.type"), p.Setting("log.message.timestamp.type")) == "LogAppendTime",
		FlushEach:  cmp.Or(p.Config(t, "flush.messages"), p.Setting("log.flush.interval.messages")) == "1",
	}
	c.FreeTimes = slices.ContainsFunc(p.Clients, func(c Client) bool {
		return c.Difficult&(workload.DifficultTimes|workload.DifficultFarTimes) != 0
	})
	p.setCompaction(t, &c)
	p.addAdminChanges(&c, slices.Contains(p.policy(t), "delete"))
	p.addPromise(&c)
	skew := p.clockSkew() // a record may seem older by that much
	c.Retention.Time, c.MinLag, c.DeleteRetention = max(c.Retention.Time-skew, 0), max(c.MinLag-skew, 0), max(c.DeleteRetention-skew, 0)
	return c
}

// logOpeningTime is how long a broker with many logs may need to create or recover them. Its disk is busy
// during that time, so elections of the metadata quorum wait, too. The default deadlines cover the first 50 logs.
func (p *Plan) logOpeningTime() clock.Duration {
	const covered, syncsPerLog = 50, 8
	logs := int64(0)
	for i := range p.Topics {
		logs += int64(p.Topics[i].Partitions) * int64(p.Topics[i].Replicas)
	}
	return clock.Duration(max(logs/int64(max(p.Brokers, 1))-covered, 0)*syncsPerLog) * (p.Disk.Sync + p.Disk.Latency + p.Disk.Jitter)
}

func (p *Plan) timeouts() checks.Timeouts {
	none := &Topic{}
	ms := func(key string, def int64) clock.Duration { return clock.Ms(p.number(none, key, def)) }
	t := checks.Timeouts{
		ElectionMax:   2*ms("controller.quorum.election.timeout.ms", 1000) + p.extraTime(electionWaits),
		FetchTimeout:  ms("controller.quorum.fetch.timeout.ms", 2000),
		BrokerSession: ms("broker.session.timeout.ms", 9000),
		ReplicaLag:    ms("replica.lag.time.max.ms", 30_000),

		TransactionCheck: ms("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10_000),

		Retries: p.extraTime(retryWaits),
		Share:   p.extraTime(shareWaits),
	}
	t.Recovery = t.WithDefaults().Recovery + p.extraTime(registrationWaits)
	t.Slack = t.WithDefaults().Slack + p.logOpeningTime()
	for _, c := range p.Clients {
		t.Request = max(t.Request, clock.Ms(int64(c.RequestMs)))
		t.LongestClient = max(t.LongestClient, clock.Ms(int64(c.DeliveryMs)), 2*clock.Ms(int64(c.RequestMs)))
	}
	for _, c := range p.ClientVersions() {
		if c.Role == workload.Producer && c.DeliveryMs == 0 && t.LongestClient > 0 { // it retries for Kafka's default time
			t.LongestClient = max(t.LongestClient, checks.Timeouts{}.WithDefaults().LongestClient)
		}
		if c.TxnID != 0 {
			t.Transaction = max(t.Transaction, clock.Ms(int64(c.TxnTimeoutMs))+t.TransactionCheck+p.clockSkew())
		}
		if c.Role == workload.Worker {
			t.Group = max(t.Group, p.groupSettleTime(&c))
		}
	}
	return t
}
