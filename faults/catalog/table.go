package catalog

// The places of faults that several declarations share.
var (
	crashes       = everywhere("crashes")
	powerFailures = everywhere("power failures").but(LostData, RealTime, Live)
	links         = everywhere("faults of links")
	clocks        = everywhere("clock changes").but(VirtualClocks, RealTime).but(Program, Live, Simulated).but(Clocks, Engines)
	volumes       = everywhere("faults of volumes").but(VirtualFiles, RealTime).but(Program, Live, Simulated)
	brokerDisks   = onBrokers("faults of disks")
	corruption    = onBrokers("corrupt logs").but(Repair, Engines).but(Kafka, OwnSystem)
)

func onBrokers(name string) Support {
	return everywhere(name).but(Broker, VirtualTime, RealTime, Live, Simulated).but(UnderTest, Stores)
}

// The effects that several declarations share.
const (
	skews          = "clock skew: steps the wall clock, but not the monotonic clock"
	failsOperation = "fails the next such [file operation](#file-operations)"
)

// table has the order of faults.Actions, so a new fault goes at the end.
var table = []Fault{
	{
		Name: "kill", Example: "kill n1 for 3s", Effect: "a crash, then a restart. The page cache survives",
		Syntax: For | Until | AtOperation, Target: Process, Harm: Downs, Milder: None,
		Kind: CrashKind, Group: Crashes, Family: Ends, Clients: AsAbsence, Drawn: ByDefault, Support: crashes,
	},
	{
		Name: "power", Example: "power n1 for 3s", Effect: "a power failure: unsynced data may be lost or torn",
		Syntax: For | Until | AtOperation, Target: Process, Harm: Downs | Loses | Drops, Milder: "kill",
		Kind: PowerKind, Group: Crashes, Family: Ends, Clients: AsAbsence, Drawn: ByDefault, Support: powerFailures,
	},
	{
		Name: "stop", Example: "stop n1 for 3s", Effect: "a graceful shutdown, then a restart",
		Syntax: For | Until, Target: Process, Harm: Downs, Milder: None,
		Kind: CrashKind, Group: Deployments, Family: Ends, Clients: AsAbsence, Drawn: ByDefault, Support: crashes,
	},
	{
		Name: "pause", Example: "pause n1 for 20s", Effect: "freezes the process",
		Syntax: For | Until, Target: Process, Harm: Freezes, Milder: None,
		Kind: DelayKind, Group: Crashes, Family: Ends, Clients: AsAbsence, Drawn: ByDefault, Support: crashes,
	},
	{
		Name: "cut", Example: "cut n1 | rest for 2s", Effect: "a network partition; with `n1 > n2`, one-way",
		Syntax: For | Until | OneWay, Target: Link, Harm: Drops, Milder: None,
		Kind: DelayKind, Group: Network, Family: PeerFails, Clients: AsOutage, Drawn: ByDefault, Support: links,
	},
	{
		Name: "clog", Example: "clog n1 | n2 for 2s", Effect: "stalls traffic, but keeps connections open",
		Syntax: For | Until | OneWay, Target: Link, Harm: Delays, Milder: None,
		Kind: DelayKind, Group: Network, Family: PeerFails, Clients: AsOutage, Drawn: ByDefault, Support: links,
	},
	{
		Name: "slow", Example: "slow n1 | n2 by 20ms for 2s", Effect: "adds latency",
		Syntax: For | Until | By | OneWay, Target: Link, Harm: Delays, Milder: None,
		Kind: DelayKind, Group: Network, Family: PeerFails, Clients: AsOutage, Drawn: ByDefault, Support: links,
	},
	{
		Name: "reset", Example: "reset n1 | clients", Effect: "resets connections",
		Syntax: Instant, Target: Link, Harm: Fails, Milder: None,
		Kind: DelayKind, Group: Network, Family: PeerFails, Clients: AsOutage, Drawn: ByDefault, Support: links,
	},
	{
		Name: "slowdisk", Example: "slowdisk n1 by 20ms for 2s", Effect: "slows every disk operation",
		Syntax: For | By | FileKind, Target: Disk, Ops: []string{"append", "sync", "read", "create", "rename", "delete", "truncate", "dirsync"}, Harm: Delays, Milder: None,
		Kind: DelayKind, Group: OnlyAll, Family: PeerFails, Clients: MayGiveUp, Drawn: ByDefault, Support: brokerDisks,
	},
	{
		Name: "slowsync", Example: "slowsync n1 by 20ms for 2s", Effect: "slows every fsync",
		Syntax: For | By | FileKind, Target: Disk, Ops: []string{"sync", "dirsync"}, Harm: Delays, Milder: None,
		Kind: DelayKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "latetimer", Example: "latetimer broker-heartbeat of n1 by 0.8s for 5s", Effect: "delays one [class of timers](../../engine/timers/timers.go)",
		Syntax: For | By | TimerClass, Target: Timers, Harm: Delays, Milder: None,
		Kind: DelayKind, Group: Crashes, Family: Ends, Clients: MayGiveUp, Drawn: ByDefault,
		Support: everywhere("late timers").but(Broker, VirtualTime, RealTime, Live).but(OwnTimers, Engines).but(UnderTest, Stores).but(Kafka, OwnSystem),
	},
	{
		Name: "clockahead", Example: "clockahead n1 by 3s for 5s", Effect: skews,
		Syntax: For | By, Target: Clock, Harm: Skews, Milder: None,
		Kind: ClockKind, Group: Crashes, Family: Time, Clients: MayGiveUp, Drawn: OnRequest, Support: clocks,
	},
	{
		Name: "clockback", Example: "clockback n1 by 3s for 5s", Effect: skews,
		Syntax: For | By, Target: Clock, Harm: Skews, Milder: None,
		Kind: ClockKind, Group: Crashes, Family: Time, Clients: MayGiveUp, Drawn: OnRequest, Support: clocks,
	},
	{
		Name: "failappend", Example: "failappend n1 for 2s", Effect: "fails the next write",
		Syntax: For | FileKind, Target: Disk, Ops: []string{"append"}, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "shortappend", Example: "shortappend n1 for 2s", Effect: "cuts the next write short",
		Syntax: For | FileKind, Target: Disk, Ops: []string{"append"}, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "failsync", Example: "failsync n1 for 2s", Effect: "fails the next fsync",
		Syntax: For | FileKind, Target: Disk, Ops: []string{"sync"}, Harm: Fails | Downs | Loses, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "failread", Example: "failread n1 for 2s", Effect: "fails the next read",
		Syntax: For | FileKind, Target: Disk, Ops: []string{"read"}, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: PeerFails, Clients: MayGiveUp, Drawn: ByDefault, Support: brokerDisks,
	},
	{
		Name: "shortread", Example: "shortread n1 for 2s", Effect: "cuts the next read short",
		Syntax: For | FileKind, Target: Disk, Ops: []string{"read"}, Harm: Fails, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: PeerFails, Clients: MayGiveUp, Drawn: ByDefault, Support: brokerDisks,
	},
	{
		Name: "failcreate", Example: "failcreate n1 for 2s", Effect: failsOperation,
		Syntax: For | FileKind | NextOp, Target: Disk, Ops: []string{"create"}, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "failrename", Example: "failrename n1 for 2s", Effect: failsOperation,
		Syntax: For | FileKind | NextOp, Target: Disk, Ops: []string{"rename"}, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "faildelete", Example: "faildelete n1 for 2s", Effect: failsOperation,
		Syntax: For | FileKind | NextOp, Target: Disk, Ops: []string{"delete"}, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "failtruncate", Example: "failtruncate n1 for 2s", Effect: failsOperation,
		Syntax: For | FileKind | NextOp, Target: Disk, Ops: []string{"truncate"}, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "faildirsync", Example: "faildirsync n1 for 2s", Effect: failsOperation,
		Syntax: For | FileKind | NextOp, Target: Disk, Ops: []string{"dirsync"}, Harm: Fails | Downs | Loses, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: ByDefault, Support: volumes,
	},
	{
		Name: "fulldisk", Example: "fulldisk n1 for 5s", Effect: "fills the disk",
		Syntax: For, Target: Disk, Harm: Fails | Downs, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: OnRequest, Support: volumes.but(Kafka, OwnSystem),
	},
	{
		Name: "rot", Example: "rot n1", Effect: "permanently corrupts one synced byte in a log",
		Syntax: Instant, Target: Disk, Harm: Damages, Milder: None,
		Kind: DiskKind, Group: OnlyAll, Family: PeerFails, Clients: MayGiveUp, Drawn: OnRequest, Support: corruption,
	},
	{
		Name: "misdirect", Example: "misdirect n1 for 2s", Effect: "sends one log write to the wrong sectors",
		Syntax: For, Target: Disk, Harm: Damages, Milder: "rot",
		Kind: DiskKind, Group: OnlyAll, Family: PeerFails, Clients: MayGiveUp, Drawn: OnRequest, Support: corruption,
	},
	{
		Name: "losedisk", Example: "losedisk n1 for 4s", Effect: "destroys the disk; the node restarts with an empty one",
		Syntax: For, Target: Disk, Harm: Downs | Loses | Damages | Wipes, Milder: "power",
		Kind: PowerKind, Group: OnlyAll, Family: PeerFails, Clients: MayGiveUp, Drawn: OnRequest, Support: brokerDisks.but(Kafka, OwnSystem),
	},
	{
		Name: "flip", Example: "flip n1 > n2 for 2s", Effect: "corrupts the records in one network message",
		Syntax: For | OneWay, Target: Link, Harm: Garbles, Milder: None,
		Kind: ErrorKind, Group: Network, Family: PeerFails, Clients: MayGiveUp, Drawn: ByDefault, Support: links.but(UnderTest, Stores),
	},
	{
		Name: "replace", Example: "replace n1 for 5s", Effect: "recreates the pod with empty ephemeral volumes, after a graceful shutdown",
		Syntax: For, Target: Pod, Harm: Downs | Loses, Milder: "stop",
		Kind: CrashKind, Group: Crashes, Family: Ends, Clients: AsAbsence, Drawn: OnRequest, Support: crashes.but(UnderTest, Stores),
	},
	{
		Name: "lose", Example: "lose n1 for 5s", Effect: "the same after a host failure",
		Syntax: For, Target: Pod, Harm: Downs | Loses | Drops, Milder: "power",
		Kind: PowerKind, Group: Crashes, Family: Ends, Clients: AsAbsence, Drawn: OnRequest, Support: powerFailures.but(UnderTest, Stores),
	},
	{
		Name: "roll", Example: "roll n1, n2, n3 for 1s", Effect: "a rolling restart, with the safety checks of Strimzi's KafkaRoller",
		Syntax: For, Target: Rollout, Harm: Downs, Milder: "stop",
		Kind: CrashKind, Group: Crashes, Family: Ends, Clients: AsAbsence, Drawn: OnRequest,
		Support: everywhere("rolling updates").but(Broker, VirtualTime, RealTime).but(UnderTest, Stores).but(Kafka, OwnSystem),
	},
	{
		Name: "hold", Example: "hold heartbeat from n1 for 12s", Effect: "delays one [message class](#message-classes)",
		Syntax: For | Until | Class, Target: Messages, Harm: Delays, Milder: None,
		Kind: DelayKind, Group: Network, Family: PeerFails, Clients: AsDelay, Drawn: ByDefault, Support: links,
	},
	{
		Name: "late", Example: "late heartbeat from n1 for 2s", Effect: "[delays one message](#late-messages)",
		Syntax: For | By | Class | Change, Target: Messages, Harm: Delays, Milder: None,
		Kind: DelayKind, Group: Crashes, Family: Ends, Clients: MayGiveUp, Drawn: ByDefault, Support: links.but(Kafka, OwnSystem),
	},
	{
		Name: "refuse", Example: "refuse produce at n1 with any for 3s", Effect: "returns [Kafka errors](service-faults.md#kafka-errors)",
		Syntax: For | Until | Class | Error, Target: Requests, Harm: Fails, Milder: None,
		Kind: ErrorKind, Group: Crashes, Family: Refusals, Clients: AsRetryError, Drawn: OnRequest,
		Support: everywhere("refused requests").but(Refusing, Engines).but(UnderTest, Stores).but(Kafka, OwnSystem),
	},
	{
		Name: "stall", Example: "stall app-1 for 20s", Effect: "freezes one thread of your program; needs virtual time",
		Syntax: For, Target: Thread, Harm: Freezes, Milder: None,
		Kind: DelayKind, Group: Crashes, Family: Ends, Clients: AsAbsence, Drawn: OnRequest,
		Support: everywhere("thread stalls").but(VirtualThreads, RealTime).but(Threads, Live, Simulated, Brokers, OwnSystem),
	},
	{
		Name: "deny", Example: "deny write to app-1 for 60s", Effect: "revokes [a Kafka permission](service-faults.md#kafka-errors)",
		Syntax: For | Until | Permission, Target: Permissions, Harm: Fails, Milder: None,
		Kind: ErrorKind, Group: OnlyAll, Family: Refusals, Clients: MayGiveUp, Drawn: OnRequest,
		Support: everywhere("lost permissions").but(Service, Brokers).but(Refusing, Engines).but(UnderTest, Stores).but(Kafka, OwnSystem),
	},
}
