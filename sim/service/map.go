package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Map has what runs have shown of the services on trial, and what their load allows.
type Map struct {
	Services []Service `json:"services"`
	// WithoutKafka says that the run tests a cluster or a linearizable store, and that no program or workload uses the brokers.
	WithoutKafka bool `json:"withoutKafka,omitempty"`
	// Events are those that the load can have without breaking a correct service.
	Events []faults.Action `json:"-"`
	// Inputs are the variations of records that the load allows.
	Inputs []Input `json:"-"`
	// Behaviour is that of the run that has drawn the map.
	Behaviour `json:"-"`
}

// Service is what the machines of one service have done.
type Service struct {
	Name          string               `json:"name"`
	Machines      []string             `json:"machines"`
	Alone         bool                 `json:"-"` // it may not work beside a second replica
	Reads         []string             `json:"reads,omitempty"`
	Writes        []string             `json:"writes,omitempty"`
	Groups        []string             `json:"groups,omitempty"`
	Transactional bool                 `json:"transactional,omitempty"`
	Steps         []faults.RequestKind `json:"steps,omitempty"`    // to brokers
	Requests      []string             `json:"requests,omitempty"` // their classes, as in faults
	Peers         []Peer               `json:"peers,omitempty"`
	Volumes       []string             `json:"volumes,omitempty"`
	WritesFiles   bool                 `json:"writesFiles,omitempty"` // there, during its work
	Library       string               `json:"library,omitempty"`     // as it names itself to brokers
	Coordinator   string               `json:"coordinator,omitempty"` // before the faults
	Leaders       []string             `json:"leaders,omitempty"`     // the brokers that get its records then
	WeakAcks      []string             `json:"weakAcks,omitempty"`    // the topics that it writes without acks=all
	LogsIn        bool                 `json:"logsIn,omitempty"`      // with SASL
	MemoryLimit   int64                `json:"memoryLimit,omitempty"` // in bytes
	// StartPeers are the servers that it calls only when it starts, as it would to load a snapshot.
	StartPeers []string `json:"startPeers,omitempty"`
	// Cluster says that its instances connect to one another and don't use Kafka.
	Cluster bool `json:"cluster,omitempty"`
	// Watchers are the machines outside a cluster that may decide on its failover, as Redis Sentinel does.
	Watchers []string `json:"watchers,omitempty"`
	// OnlyClient says that it is the client of the guarantee linearizable, and not under test itself.
	OnlyClient bool `json:"onlyClient,omitempty"`
	// RenamesAtWork and RenamesInRecovery say that a cluster renames files on its volumes without faults, and after them.
	RenamesAtWork     bool `json:"renamesAtWork,omitempty"`
	RenamesInRecovery bool `json:"renamesInRecovery,omitempty"`
	// Transactions is the number of calls for a record to the database of a Go test, which is no node.
	Transactions int `json:"transactions,omitempty"`
	// TxnCoordinator is that of the first replica with transactions, before the faults.
	TxnCoordinator string `json:"transactionCoordinator,omitempty"`
	// InitsEarly says that it asks for a producer id before it has a record to send.
	InitsEarly bool `json:"initsEarly,omitempty"`
	// SharesGroups says that all replicas are members of the same groups.
	SharesGroups bool `json:"sharesGroups,omitempty"`
	// CommitsSeldom says that the first seconds had no commit.
	CommitsSeldom bool `json:"commitsSeldom,omitempty"`
	// LeavesUncommitted says that some records got no commit in half an hour without faults.
	LeavesUncommitted bool `json:"-"`
	// ListsOffsets says that it asks for the ends of partitions at each start, and not only without a committed offset.
	ListsOffsets bool `json:"listsOffsets,omitempty"`
	// Discovers says that it may subscribe to a pattern. ReadsNewTopics says that it has read a topic of the event AddTopics.
	Discovers      bool `json:"discovers,omitempty"`
	ReadsNewTopics bool `json:"readsNewTopics,omitempty"`
	// Immune has the retriable errors that the versions and fields of its requests rule out.
	Immune []KafkaError `json:"immune,omitempty"`
	Timeouts
	Pace  Pace     `json:"-"`
	Lines []string `json:"-"` // of its own code that its records reach, as in moments
	// Reactions are what it has done only under faults, in the words of moments.
	Reactions []string `json:"reactions,omitempty"`
}

// KafkaError is an error for a class of requests.
type KafkaError struct {
	Class string `json:"class"`
	Name  string `json:"error"`
}

// Peer is a node other than a broker that a service calls.
type Peer struct {
	Name    string `json:"name"`
	Calls   int    `json:"calls"` // for a record or a batch
	Refuses bool   `json:"-"`     // it is Trial's endpoint, which can respond with errors
	// Requests are the kinds of statements or calls that a program gets. Unread says that Trial cannot read its connections.
	Requests []Request `json:"-"`
	Unread   bool      `json:"unread,omitempty"`
}

// batchCalls stands for the calls of a service that stores many records at once: it begins a transaction, writes, and commits.
const batchCalls = 3

// NewPeer returns a peer that has got a number of calls for a number of records.
func NewPeer(name string, calls, records int) Peer {
	if 2*calls < records {
		return Peer{Name: name, Calls: batchCalls}
	}
	return Peer{Name: name, Calls: (calls + records/2) / max(records, 1)}
}

// Join adds what another run of the same services has shown, such as an abort or a dead letter that only faults cause.
func (m *Map) Join(other *Map) {
	for i := range m.Services {
		s := &m.Services[i]
		o := xslices.Find(other.Services, func(o *Service) bool { return o.Name == s.Name })
		if o == nil {
			continue
		}
		if slices.ContainsFunc(o.Reads, s.isNewTopic) { // other runs lack that topic, and those that the service has written for it
			s.ReadsNewTopics = true
			continue
		}
		s.Reads, s.Writes, s.Groups = xslices.Union(s.Reads, o.Reads), xslices.Union(s.Writes, o.Writes), xslices.Union(s.Groups, o.Groups)
		s.Requests, s.Transactional = xslices.Union(s.Requests, o.Requests), s.Transactional || o.Transactional
		s.CommitsSeldom = s.CommitsSeldom || o.has(faults.CommitRequest) && !s.has(faults.CommitRequest)
		s.ListsOffsets, s.RenamesInRecovery = s.ListsOffsets || o.ListsOffsets, s.RenamesInRecovery || o.RenamesInRecovery
		s.Steps = xslices.Union(s.Steps, o.Steps)
		for _, p := range o.Peers {
			xslices.FindOrAdd(&s.Peers, p, func(known *Peer) bool { return known.Name == p.Name })
		}
	}
}

func (s *Service) has(step faults.RequestKind) bool { return slices.Contains(s.Steps, step) }

// mayWait reports whether the records of the service outlast a long fault. A share group archives them after a few attempts.
func (s *Service) mayWait() bool { return !slices.Contains(s.Requests, "share-fetch") }

// String describes the service in one sentence.
func (s Service) String() string {
	var parts []string
	add := func(verb string, names []string) {
		if len(names) > 0 {
			parts = append(parts, verb+" "+phrase.List(names, "and"))
		}
	}
	if s.Cluster {
		parts = append(parts, "is a cluster of "+phrase.Count(len(s.Machines), "instance"))
	}
	add("reads", s.Reads)
	add("is in group", s.Groups)
	if s.Transactional {
		add("writes in transactions to", s.Writes)
	} else {
		add("writes", s.Writes)
	}
	add("calls", xslices.Map(s.Peers, func(p Peer) string { return p.Name }))
	add("stores files in", s.Volumes)
	if len(parts) == 0 {
		return s.Name + " made no Kafka request or call"
	}
	return fmt.Sprint(s.Name, " ", strings.Join(parts, "; "))
}

// Reactions returns the number of different reactions of all services.
func (m *Map) Reactions() (n int) {
	for _, s := range m.Services {
		n += len(s.Reactions)
	}
	return n
}
