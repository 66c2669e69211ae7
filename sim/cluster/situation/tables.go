package situation

import (
	"trial/faults"
	"trial/sim/cluster/plan"
)

// row is a part of a situation. Its fault is text, with the placeholders of builder.setWords.
type row struct {
	// rank orders the rows of a table. It is 0 for those that change most at the lowest cost. The start of a JVM costs as much as
	// several other situations, and a power failure does all that a kill does.
	rank   int
	name   string
	faults string
	traits traits
}

type traits uint16

const (
	restarts        traits = 1 << iota // a process ends
	onVoter                            // the victim is a controller or a ZooKeeper server, and not a broker
	onNonVoter                         // only for a victim without a vote: Raft guarantees nothing after a voter has lost its disk
	untargeted                         // the row has no TARGET
	onMessage                          // only at a step that is a message
	onRequest                          // only at a request, and not at its response
	lastEligible                       // the victim is first made the only eligible replica, see addInterruptedStart
	handsOver                          // other servers of an ensemble fail as this cause ends
	needsCalls                         // only at a service that speaks HTTP
	needsStatements                    // only at a database
)

func (r *row) is(t traits) bool { return r.traits&t != 0 }

// causes start a recovery. Each lasts until the cluster has reacted.
var causes = []row{
	{0, "a broker is paused", "pause VICTIM for OUTAGE", 0},
	{0, "the followers of a broker lag", "hold replication-answer from VICTIM for OUTAGE", 0},
	{0, "a broker reaches only clients", "cut VICTIM | rest for OUTAGE", 0},
	{1, "a broker lags", "hold replication from VICTIM for OUTAGE", 0},
	{1, "a broker loses the quorum", "cut VICTIM | VOTERS for OUTAGE", 0},
	{1, "the controller is paused", "pause controller for OUTAGE", 0},
	{1, "a broker is stopped", "stop VICTIM for OUTAGE", restarts},
	{1, "a broker loses power", "power VICTIM for OUTAGE", restarts},
	{1, "a voter is cut off", "cut VICTIM | rest for OUTAGE", onVoter},
	{2, "a broker is killed", "kill VICTIM for OUTAGE", restarts},
	{2, "a broker hears no other node", "cut rest > VICTIM for OUTAGE", 0},
	{2, "a voter loses power", "power VICTIM for OUTAGE", restarts | onVoter},
	{2, "a broker loses its disk", "losedisk VICTIM for OUTAGE", restarts | onNonVoter},
	{3, "the disk of a broker is slow", "slowdisk VICTIM by 0.2s for OUTAGE", 0},
	{3, "the disk of a broker is full", "fulldisk VICTIM for OUTAGE", restarts},
	{3, "a broker loses power after another was stopped during its start", "power VICTIM for OUTAGE", restarts | lastEligible},
	{4, "all nodes lose power", "power rest for OUTAGE", restarts},
}

// strikes are the faults at a step.
var strikes = []row{
	{0, "replication stalls", "hold replication from BROKERS for 0.8s", untargeted},
	{0, "TARGET is paused", "pause TARGET for OUTAGE", 0},
	{0, "TARGET is cut off", "cut TARGET | rest for OUTAGE", 0},
	{1, "the connection breaks", "reset sender | receiver", untargeted | onMessage},
	{1, "a burst of records", burst, untargeted},
	{2, "the syncs of TARGET are slow", "slowsync TARGET by 0.3s for OUTAGE", 0},
	{0, "TARGET loses power", "power TARGET for DOWN", restarts},
	{1, "TARGET loses its disk", "losedisk TARGET for DOWN", restarts | onNonVoter},
	{1, "TARGET is killed", "kill TARGET for DOWN", restarts},
	{2, "TARGET is stopped", "stop TARGET for DOWN", restarts},
	{2, "TARGET loses power and is back at once", "power TARGET for 0.1s", restarts},
}

// BurstClient is the name of a producer that sends many records at each start, and then no more.
const BurstClient = "burst"

const burst = "kill " + BurstClient + " for 0.001s"

// targets are the nodes that a strike hits.
var targets = []row{
	{0, "the same node", theVictim, 0},
	{1, "the sender", faults.Sender, onMessage},
	{1, "the receiver", faults.Receiver, onMessage},
	{1, "another node", "OTHER", 0},
	{2, "the controller", faults.Controller, 0},
}

const theVictim = "VICTIM"

// delays keep a message between nodes in flight while roles change.
var delays = []row{
	{0, "it arrives after its retry", "late CLASS from SENDERS after retry by WHILE for OUTAGE", onRequest},
	{0, "it arrives after the sender has lost its leaderships", "late CLASS from SENDERS after election of sender by WHILE for OUTAGE", 0},
	{0, "it arrives after the receiver has lost its leaderships", "late CLASS from SENDERS after election of receiver by WHILE for OUTAGE", 0},
	{0, "it arrives when the receiver leads again", "late CLASS from SENDERS after reelection of receiver for OUTAGE", 0},
	{1, "it arrives when the sender leads again", "late CLASS from SENDERS after reelection of sender for OUTAGE", 0},
	{1, "it arrives after the sender is fenced", "late CLASS from SENDERS after fencing of sender for OUTAGE", 0},
	{1, "it arrives after the receiver is fenced", "late CLASS from SENDERS after fencing of receiver for OUTAGE", 0},
	{1, "it arrives after the sender has lost replicas", "late CLASS from SENDERS after reassignment of sender for OUTAGE", 0},
	{1, "it arrives after the receiver has lost replicas", "late CLASS from SENDERS after reassignment of receiver for OUTAGE", 0},
	{1, "it arrives after a controller election", "late CLASS from SENDERS after resignation of controller for OUTAGE", 0},
	{1, "it arrives after a session timeout", "late CLASS from SENDERS for OUTAGE", 0},
}

// clientFaults are the faults at a request of a client, which is their VICTIM.
var clientFaults = []row{
	{0, "it arrives after its retry", "late CLASS from VICTIM after retry by WHILE for OUTAGE", 0},
	{0, "it arrives after the client has given up", "hold CLASS from VICTIM for TIMEOUT", 0},
	{0, "it arrives after a restart of the client", "late CLASS from VICTIM after kill of sender by WHILE for OUTAGE", 0},
	{1, "the response is lost", "cut receiver > VICTIM for 1.2s", onMessage},
	{1, "the client is paused beyond its timeouts", "pause VICTIM for ABSENCE", onMessage},
	{1, "the client is killed", "kill VICTIM for WHILE", onMessage},
	{2, "the client is away beyond its timeouts", "kill VICTIM for ABSENCE", onMessage},
	{2, "it arrives after the broker has lost its leaderships", "late CLASS from VICTIM after election of receiver for OUTAGE", 0},
	{2, "it arrives when the broker leads again", "late CLASS from VICTIM after reelection of receiver for OUTAGE", 0},
}

// fileFaults are the faults at an operation on a file.
var fileFaults = []row{
	{0, "the power fails after it", "power VICTIM after OPERATION for DOWN", restarts},
	{1, "the node is killed before it", "kill VICTIM before OPERATION for DOWN", restarts},
}

// fileOperations are the operations of plan.FileKinds that are steps. The others are too frequent or change nothing.
var fileOperations = [...]faults.Operation{faults.ToRename, faults.ToTruncate, faults.ToDelete, faults.ToCreate}

// classRanks are the ranks of requests that change little or nothing at their receiver. All others have rank 0.
var classRanks = map[string]int{
	"api-versions": 4, "metadata": 3, "find-coordinator": 3, "describe-log-dirs": 4, "describe-quorum": 4, "list-offsets": 2, "fetch": 2,
	"offset-fetch": 1, "group-heartbeat": 1, "allocate-producer-ids": 1, "update-metadata": 1, plan.QuorumFetchClass: 1,
}

// forwarded are the requests of administrators, which brokers pass on to the controller. They are steps of their clients.
var forwarded = [...]string{"envelope", "create-topics", "delete-topics", "create-partitions", "alter-configs", "elect-leaders", "reassign"}

// writes are the requests of clients that decide what consumers get. They come before the other requests of clients.
var writes = [...]string{"produce", "end-txn", "offset-commit", "txn-offsets", "delete-records"}
