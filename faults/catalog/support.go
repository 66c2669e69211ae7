package catalog

// Place is a way to run services or brokers. The first four are the executors of services.
type Place int

// The places.
const (
	VirtualTime Place = iota // programs under the supervisor
	RealTime                 // programs as ordinary processes
	Live                     // the functions of simtest.Live
	Simulated                // the simulated clients of simtest.Run
	Brokers                  // Trial's own
	Engines                  // other brokers; a certain one may have what a fault needs
	Stores                   // the backing services of other brokers
	OwnSystem                // the nodes of a trialrun.System
	places
)

var placeNames = [places]string{"VirtualTime", "RealTime", "Live", "Simulated", "Brokers", "Engines", "Stores", "OwnSystem"}

// String returns the name of the constant.
func (p Place) String() string { return placeNames[p] }

// Support says in which places a fault can hit a node.
type Support struct {
	Name  string // of such faults, for a verdict that lacks them
	needs [places]Need
}

// everywhere claims all places. Their tests check the claim.
func everywhere(name string) Support { return Support{Name: name} }

// but returns the support without some places.
func (s Support) but(need Need, without ...Place) Support {
	for _, p := range without {
		s.needs[p] = need
	}
	return s
}

// Need returns what a place lacks for the fault.
func (s Support) Need(p Place) Need { return s.needs[p] }

// Has reports whether the fault can occur in a place, if only with a weaker effect.
func (s Support) Has(p Place) bool {
	return s.Name != "" && (s.needs[p] == Nothing || s.needs[p] == LostData)
}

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
	OwnTimers
	Recovery
	Refusing
	Clocks
	Repair
	KRaft
	Controller
	Proposals
	Admin
	Logs
	Kafka
	UnderTest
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
	OwnTimers:      "the timers inside another engine are not visible",
	Recovery:       "neither the network nor the disk shows when another engine begins to load a log",
	Refusing:       "only Trial's own engine can be told to refuse requests",
	Clocks:         "only Trial's own brokers and those with a description can have wrong clocks",
	Repair:         "the rules for corrupt logs need the facts of Trial's own engine",
	KRaft:          "this exists only with KRaft",
	Controller:     "the engine has no controller and no replication that the run can follow",
	Proposals:      "leaders propose ISR changes only from Kafka 2.7 on",
	Admin:          "this change needs a controller and the admin requests of Kafka 2.4",
	Logs:           "the files of the engine are not in Kafka's format",
	Kafka:          "only a Kafka cluster knows when a node is ready, which errors it may return, and which losses and delays are allowed",
	UnderTest:      "a backing service is not under test",
}

// String returns the reason for a user, or "" for Nothing.
func (n Need) String() string { return reasons[n] }
