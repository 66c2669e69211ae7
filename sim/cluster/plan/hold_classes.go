package plan

import (
	"slices"

	"trial/client/workload"
)

// HoldClasses are the requests that a fault can delay, with their API keys: all that brokers, controllers,
// coordinators and clients send in a simulated run. Names that are not Kafka's are older than the rest of the table.
var HoldClasses = []HoldClass{
	{"produce", 0, FromClients, false}, {"fetch", 1, FromAll, false}, {"vote", 52, FromBrokers, true}, {"alter-partition", 56, FromBrokers, true},
	{"registration", 62, FromBrokers, true}, {"heartbeat", 63, FromBrokers, false},
	{"add-to-txn", 24, FromAll, false}, {"end-txn", 26, FromClients, false}, {"markers", 27, FromBrokers, false}, {"txn-offsets", 28, FromClients, false},
	// The classes above are frequent: a hold fault that starts at any time finds some of their messages.
	{"list-offsets", 2, FromAll, false}, {"metadata", 3, FromClients, false}, {"offset-commit", 8, FromClients, false}, {"offset-fetch", 9, FromClients, true},
	{"find-coordinator", 10, FromClients, true}, {"join-group", 11, FromClients, true}, {"group-heartbeat", 12, FromClients, false},
	{"leave-group", 13, FromClients, true}, {"sync-group", 14, FromClients, true}, {"api-versions", 18, FromAll, false}, {"create-topics", 19, FromAll, true},
	{"delete-topics", 20, FromAll, true}, {"delete-records", 21, FromClients, false}, {"init-producer-id", 22, FromClients, true},
	{"offset-for-leader-epoch", 23, FromAll, true}, {"add-offsets-to-txn", 25, FromClients, true}, {"alter-replica-log-dirs", 34, FromClients, false},
	{"describe-log-dirs", 35, FromClients, false}, {"create-partitions", 37, FromAll, true}, {"delete-groups", 42, FromClients, true},
	{"elect-leaders", 43, FromAll, true}, {"alter-configs", 44, FromAll, true}, {"reassign", 45, FromAll, true}, {"offset-delete", 47, FromClients, true},
	{"begin-quorum-epoch", 53, FromBrokers, true}, {"end-quorum-epoch", 54, FromBrokers, true}, {"describe-quorum", 55, FromAll, true},
	{"update-features", 57, FromAll, true}, {"fetch-snapshot", 59, FromBrokers, true}, {"allocate-producer-ids", 67, FromBrokers, true},
	{"consumer-group-heartbeat", 68, FromClients, false}, {"controller-registration", 70, FromBrokers, true}, {"assign-replicas-to-dirs", 73, FromBrokers, true},
	{"add-voter", 80, FromAll, true}, {"remove-voter", 81, FromAll, true}, {"update-voter", 82, FromBrokers, true},
	{"sasl-handshake", 17, FromAll, false}, {"sasl-authenticate", 36, FromAll, false}, {"create-acls", 30, FromAll, false}, {"delete-acls", 31, FromAll, false},
	{"alter-quotas", 49, FromAll, true}, {"alter-credentials", 51, FromAll, true}, {"envelope", 58, FromBrokers, false},
	{"share-group-heartbeat", 76, FromClients, false}, {"share-group-describe", 77, FromClients, false}, {"share-fetch", 78, FromClients, false},
	{"share-acknowledge", 79, FromClients, false}, {"initialize-share-state", 83, FromBrokers, true}, {"read-share-state", 84, FromBrokers, true},
	{"write-share-state", 85, FromBrokers, false}, {"delete-share-state", 86, FromBrokers, true}, {"read-share-summary", 87, FromBrokers, false},
	{"describe-share-offsets", 90, FromClients, false}, {"alter-share-offsets", 91, FromClients, false}, {"delete-share-offsets", 92, FromClients, false},
}

// FrequentClasses is the number of classes at the start of HoldClasses that the default fault mix uses for hold faults.
const FrequentClasses = 10

// HoldClass is a kind of request. Its responses are of the class NAME-answer.
type HoldClass struct {
	Name string
	Key  int16
	From Senders
	Rare bool // a run has few of them, most of them at its start
}

// Senders are the nodes that send a kind of request.
type Senders uint8

// The senders. Brokers include controllers. They send the requests of a client, too, when they forward them.
const (
	FromClients Senders = 1 << iota
	FromBrokers
	FromAll = FromClients | FromBrokers
)

// Classes of fetch requests of brokers. Both contain fewer requests than the class "fetch".
const (
	ReplicationClass = "replication"  // of followers, for partitions
	QuorumFetchClass = "quorum-fetch" // of controllers and brokers, for the metadata log
)

// HeartbeatClass has the heartbeats of a node: those of a broker to the controller, or those of a client in any kind of group.
const HeartbeatClass = "heartbeat"

// MemberHeartbeats are the API keys of the heartbeats in classic, consumer, share and streams groups.
var MemberHeartbeats = []int16{12, 68, 76, 88}

// Classes of the heartbeats of group members.
const (
	GroupHeartbeatClass    = "group-heartbeat"          // with the classic protocol
	ConsumerHeartbeatClass = "consumer-group-heartbeat" // with that of KIP-848
)

// OfTransactions reports whether only clients with transactions send this kind of request.
func (c HoldClass) OfTransactions() bool { return c.Key >= 24 && c.Key <= 28 }

// Sends reports whether the clients and brokers of the plan send this kind of request during the fault phase.
func (p *Plan) Sends(c HoldClass) bool {
	role := func(roles ...workload.Role) bool {
		return slices.ContainsFunc(p.Clients, func(x Client) bool { return slices.Contains(roles, x.Role) })
	}
	switch c.Name {
	case "offset-commit", "join-group", "group-heartbeat", "leave-group", "sync-group", "consumer-group-heartbeat":
		return role(workload.Worker)
	case "offset-fetch":
		return role(workload.Worker, workload.Keeper)
	case "find-coordinator":
		return role(workload.Worker, workload.Transactor, workload.Keeper) || p.Shares()
	case "delete-groups", "offset-delete":
		return role(workload.Keeper)
	case "share-group-heartbeat", "share-fetch", "share-acknowledge", "initialize-share-state", "read-share-state", "write-share-state":
		return role(workload.Sharer)
	case "share-group-describe", "describe-share-offsets", "read-share-summary":
		return role(workload.ShareAdmin)
	case "alter-share-offsets", "delete-share-offsets", "delete-share-state":
		return slices.ContainsFunc(p.Clients, func(x Client) bool { return x.Resets != 0 })
	case "create-topics", "delete-topics":
		return role(workload.Admin) || p.TopicsChange() || p.Recreates()
	case "create-partitions", "alter-configs":
		return role(workload.Admin, workload.Operator, workload.Compacter) || len(p.Updates) > 0
	case "elect-leaders", "reassign":
		return role(workload.Operator)
	case "delete-records":
		return role(workload.Deleter)
	case "alter-replica-log-dirs", "describe-log-dirs":
		return role(workload.Mover)
	case "assign-replicas-to-dirs":
		return slices.ContainsFunc(p.Nodes, func(n Node) bool { return n.NumVolumes() > 1 })
	case "describe-quorum", "add-voter", "remove-voter", "update-features":
		return p.VotersChange()
	case "sasl-handshake", "sasl-authenticate", "create-acls", "delete-acls", "alter-quotas", "alter-credentials", "envelope":
		return p.Secured()
	case "fetch-snapshot":
		return p.Setting("metadata.log.max.record.bytes.between.snapshots") != ""
	}
	return !c.OfTransactions() || p.Transacts()
}
