package plan

// The node ids of a run. Brokers have their Kafka node ids, from 1. A node's id seeds its random choices, so moving a range
// would change every stored run. Manual clients and guests therefore continue in a second range when their first is full.
const (
	FirstClient  = 101 // the generated clients
	FirstManual  = 501 // the clients that actions or the caller of a run start
	FirstService = 701 // the machines of an engine's services
	firstGuest   = 801 // external clients
	SetupID      = 901 // creates the topics
	DumpID       = 902 // does the final read
	AskerID      = 999 // probes the features of another engine
	moreGuests   = 1001
	moreManual   = 2001
)

// How many nodes of each kind a run can have.
const (
	MaxClients  = FirstManual - FirstClient
	MaxManual   = 1000
	MaxServices = firstGuest - FirstService
	MaxGuests   = 250 // their addresses in Live differ only in the last byte
)

// idRange is the ids from first to before end, and then those from more, up to size ids in all.
type idRange struct{ first, end, more, size int }

func manualIDs() idRange { return idRange{FirstManual, FirstService, moreManual, MaxManual} }
func guestIDs() idRange  { return idRange{firstGuest, SetupID, moreGuests, MaxGuests} }

func (r idRange) id(index int) int32 {
	if beyond := r.first + index - r.end; beyond >= 0 {
		return int32(r.more + beyond)
	}
	return int32(r.first + index)
}

func (r idRange) index(node int32) int {
	id := int(node)
	if id >= r.first && id < r.end {
		return id - r.first
	}
	if i := r.end - r.first + id - r.more; id >= r.more && i < r.size {
		return i
	}
	return -1
}

// ManualID returns the node of the manual client with an index.
func ManualID(index int) int32 { return manualIDs().id(index) }

// ManualIndex is the inverse of ManualID. It returns -1 for other nodes.
func ManualIndex(node int32) int { return manualIDs().index(node) }

// GuestID returns the node of the guest with an index.
func GuestID(index int) int32 { return guestIDs().id(index) }

// GuestIndex is the inverse of GuestID. It returns -1 for other nodes.
func GuestIndex(node int32) int { return guestIDs().index(node) }
