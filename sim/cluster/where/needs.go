package where

// Need is something that a place lacks for a fault.
type Need int

// The needs. A fault that lacks only LostData occurs, with a weaker effect.
const (
	Nothing Need = iota
	Broker
	Service
	Program
	RealClient
	Threads
	OwnMemory
	OwnLoad
	LostData
	VirtualFiles
	VirtualClocks
	VirtualLines
	VirtualThreads
	Jumps
	Removals
	Timers
	Recovery
	Refusals
	Clocks
	Repair
	KRaft
	Controller
	Proposals
	Admin
	Logs
)

var reasons = [...]string{
	Broker:         "it needs a broker",
	Service:        "only a service can lose a permission",
	Program:        "it needs a program in simrun try",
	RealClient:     "it needs a real client, in simtest.Live or simrun try",
	Threads:        "only a program has threads that can be delayed one by one",
	OwnMemory:      "replicas share the memory of the test, so a paused one may hold a lock of the others",
	OwnLoad:        "the test decides about its records, topics and replicas",
	LostData:       "a power failure is only a kill, and loses no data",
	VirtualFiles:   "Trial sees the writes and syncs of a service only in virtual time",
	VirtualClocks:  "clocks can be changed only in virtual time",
	VirtualLines:   "Trial sees the lines of a program only in virtual time",
	VirtualThreads: "a single thread can be delayed only in virtual time; write pause, which stops the whole machine",
	Jumps:          "the clocks of other brokers cannot jump; write silence, which takes its whole time",
	Removals:       "Trial does not see which records other brokers remove",
	Timers:         "the timers inside another engine are not visible",
	Recovery:       "neither the network nor the disk shows when another engine begins to load a log",
	Refusals:       "only Trial's own engine can be told to refuse requests",
	Clocks:         "only Trial's own brokers and those with a description can have wrong clocks",
	Repair:         "the rules for corrupt logs need the facts of Trial's own engine",
	KRaft:          "this exists only with KRaft",
	Controller:     "the engine has no controller and no replication that the run can follow",
	Proposals:      "leaders propose ISR changes only from Kafka 2.7 on",
	Admin:          "this change needs a controller and the admin requests of Kafka 2.4",
	Logs:           "the files of the engine are not in Kafka's format",
}

// String returns the reason for a user, or "" for Nothing.
func (n Need) String() string { return reasons[n] }
