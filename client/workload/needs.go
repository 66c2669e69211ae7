package workload

import "trial/client"

// Need is something that a client needs of the brokers, and that Kafka 2.1 lacks.
type Need struct {
	Major, Minor int           // the oldest release that has it
	KRaft        bool          // clusters with ZooKeeper lack it in every release
	What         string        // the setting or the role
	Drop         func(*Config) // switches it off; nil if the client is impossible without it
}

// Needs returns what the client needs beyond Kafka 2.1. A Drop never adds a need. Requests that only describe the
// cluster need nothing: no rule reads their results, and they fail cleanly.
func (c Config) Needs() (list []Need) {
	worker, keeper := c.Role == Worker, c.Role == Keeper
	reads := worker || c.Role == Consumer || c.Role == Dumper
	// An operator has one kind of work, in the order of operator.begin.
	operator := c.Role == Operator
	upkeep := operator && c.Recreate|c.Voters == 0 && c.Upkeep != 0
	for _, row := range []struct {
		has bool
		Need
	}{
		// KIP-339: IncrementalAlterConfigs.
		{c.Role == Admin, Need{2, 3, false, "an admin, which changes single configs", nil}},
		{operator && c.Recreate|c.Voters == 0 && c.Upkeep|c.Configs != 0, Need{2, 3, false, "an operator that changes single configs", nil}},
		{operator && c.Throttle != 0, Need{2, 3, false, "throttle", func(c *Config) { c.Throttle = 0 }}},
		// KIP-467: before it, producers retry records without a key until their delivery timeout.
		{c.Role == Compacter, Need{2, 4, false, "a compacter", nil}},
		// KIP-455 and KIP-460.
		{operator && c.Recreate|c.Voters|c.Upkeep|c.Configs == 0, Need{2, 4, false, "an operator that reassigns partitions", nil}},
		{c.Role == Deleter && c.Anew != 0, Need{2, 4, false, "anew (reassignments)", func(c *Config) { c.Anew = 0 }}},
		{upkeep && c.Unclean != 0, Need{2, 4, false, "unclean (elections on request)", func(c *Config) { c.Unclean = 0 }}},
		// KIP-392.
		{reads && c.Rack != 0, Need{2, 4, false, "rack (client.rack)", func(c *Config) { c.Rack = 0 }}},
		// KIP-496 and KIP-345.
		{keeper && c.Members != 0, Need{2, 4, false, "a keeper that removes offsets and members", nil}},
		// KIP-360: older brokers accept only 0 as the first sequence number, and cannot raise an epoch.
		{c.Role == Producer && c.Numbers() && c.FirstSequence != 0, Need{2, 5, false, "first.sequence", func(c *Config) { c.FirstSequence = 0 }}},
		{c.Transacts() && c.Renewal != 0, Need{2, 5, false, "renewal (of the producer epoch)", func(c *Config) { c.Renewal = 0 }}},
		// KIP-447: older coordinators neither fence a member's transaction nor wait for its offsets.
		{worker && c.Transacts(), Need{2, 5, false, "promise=exactly-once", func(c *Config) { c.Promise = AtLeastOnce }}},
		{keeper && c.Transacts(), Need{2, 5, false, "txn.id (offsets in transactions)", func(c *Config) { c.TxnID = 0 }}},
		// KIP-734.
		{c.Role == Lister && c.ByTime != 0, Need{3, 0, false, "by.time (the largest timestamp)", func(c *Config) { c.ByTime = 0 }}},
		// KIP-814: static members exist from 2.3, but a returning group leader did not learn that it leads.
		{worker && c.Static != 0, Need{3, 2, false, "static (group.instance.id)", func(c *Config) { c.Static = 0 }}},
		// KIP-554 is from 2.7, but KRaft has SCRAM only since KIP-900.
		{c.Role == AccessAdmin, Need{3, 5, false, "an access admin", nil}},
		// KIP-848.
		{worker && c.Protocol == client.ConsumerProtocol, Need{4, 0, true, "group.protocol=consumer", func(c *Config) { c.Protocol, c.Pattern = client.ClassicProtocol, 0 }}},
		// They use both protocols in one group.
		{c.Role == Requester, Need{4, 0, true, "a requester", nil}},
		{c.Role == Zombie, Need{4, 0, true, "a zombie", nil}},
		// KIP-853 is from 3.9, but the operator may have to raise kraft.version first.
		{operator && c.Recreate == 0 && c.Voters != 0, Need{4, 1, true, "an operator that changes voters", nil}},
		// KIP-516: without topic ids in Produce, a producer cannot know which topic of a name has its record.
		{operator && c.Recreate != 0, Need{4, 1, true, "an operator that creates topics again", nil}},
		// KIP-932, with KIP-1206 and KIP-1222.
		{c.Role == Sharer || c.Role == ShareAdmin, Need{4, 2, true, "a client of a share group", nil}},
		{c.Role == ShareAdmin && c.Changes != 0, Need{4, 3, true, "changes (of the limits of a share group)", func(c *Config) { c.Changes = 0 }}},
		// KIP-1191.
		{c.Role == ShareAdmin && c.Letters != 0, Need{4, 4, true, "letters (a dead-letter topic)", func(c *Config) { c.Letters = 0 }}},
	} {
		if row.has {
			list = append(list, row.Need)
		}
	}
	return list
}
