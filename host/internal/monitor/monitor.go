package monitor

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	"trial/engine/kafka"
	"trial/engine/kafka/ondemand"
)

// Cluster is a running cluster.
type Cluster interface {
	Describe() Description
	// Do runs f in the event loop of a broker. It fails if the broker is paused or has ended.
	Do(id int32, f func(*kafka.Broker)) error
	// Look is like Do, but also calls f with a broker that is paused or has ended. f must change nothing.
	Look(id int32, f func(*kafka.Broker))
}

// Description is what the host knows of a cluster.
type Description struct {
	ID        string
	Separate  bool
	Nodes     []Node // of this process
	Faults    []Fault
	Scheduled int
}

// Node is a node of this process.
type Node struct {
	ID      int32
	Address string
	Running bool
}

// Monitor answers the queries of the page. It is safe for concurrent use.
type Monitor struct {
	cluster Cluster
	looking sync.Mutex    // a broker that has ended has no event loop that orders the calls
	readers chan struct{} // limits the memory for records
}

// maxReaders is the number of queries that read records at the same time.
const maxReaders = 2

// New returns the monitor of a cluster.
func New(c Cluster) *Monitor { return &Monitor{cluster: c, readers: make(chan struct{}, maxReaders)} }

// look calls f with a broker. The state of a broker that has crashed may be invalid, so a panic only ends f.
func (m *Monitor) look(id int32, f func(*kafka.Broker)) {
	m.looking.Lock()
	defer m.looking.Unlock()
	m.cluster.Look(id, func(b *kafka.Broker) {
		defer func() { _ = recover() }()
		f(b)
	})
}

// The sizes of pages.
const (
	listPage   = 20 // topics and groups
	detailPage = 16 // partitions and members
)

// State returns the state of the cluster. The parameters are:
//
//   - filter: a part of the names in the lists of topics and groups
//   - internal: if it is present, the list of topics has the internal ones
//   - topics, groups: index of the first entry of these lists
//   - topic, partition, group: the topic or the group whose details are needed
//   - partitions, members: index of the first entry of the lists in these details
func (m *Monitor) State(values url.Values) (State, error) {
	q := query{values: values}
	topics, groups, partitions, members := q.index("topics"), q.index("groups"), q.index("partitions"), q.index("members")
	chosen := q.number("partition", -1, 0, 1<<31-1)
	if q.err != nil {
		return State{}, q.err
	}
	filter := strings.ToLower(values.Get("filter"))
	matches := func(name string) bool { return strings.Contains(strings.ToLower(name), filter) }
	s := m.snapshot()
	out := State{Cluster: s.ID, Separate: s.Separate, Faults: orEmpty(s.Faults), Scheduled: s.Scheduled, GroupCount: len(s.groups)}
	out.Brokers = s.brokers()
	for _, t := range s.image.Topics() {
		summary := s.topic(t)
		out.Health.add(summary.Health)
		if !summary.Internal {
			out.TopicCount++
		}
		if matches(t.Name) && (!summary.Internal || values.Has("internal")) {
			out.Topics = append(out.Topics, summary)
		}
	}
	out.Topics, out.TopicsPage = paged(out.Topics, topics, listPage)
	if t := s.image.Topic(values.Get("topic")); t != nil {
		out.Topic = s.topicDetail(t, partitions, int32(chosen))
	}
	listed := slices.DeleteFunc(slices.Clone(s.groups), func(g coordinated) bool { return !matches(g.ID) })
	listed, out.GroupsPage = paged(listed, groups, listPage)
	out.Groups = []Group{}
	for _, g := range listed {
		out.Groups = append(out.Groups, m.group(s, g).Summary)
	}
	if i := slices.IndexFunc(s.groups, func(g coordinated) bool { return g.ID == values.Get("group") }); i >= 0 && values.Has("group") {
		g := m.group(s, s.groups[i])
		g.Members, g.MembersPage = paged(g.Members, members, detailPage)
		g.Positions, g.Page = paged(g.Positions, partitions, detailPage)
		out.Group = &g
	}
	return out, nil
}

// APIs returns the names of the APIs and errors that a rule may have.
func APIs() Names {
	names := Names{Errors: ondemand.ErrorNames()}
	slices.Sort(names.Errors)
	for _, key := range kafka.DisturbedAPIs() {
		names.APIs = append(names.APIs, API{Name: ondemand.APIName(key), Errors: ondemand.Possible(key)})
	}
	return names
}

// paged returns the page of a list that begins at an index, or the last page if the list has become shorter.
func paged[T any](list []T, from, size int) ([]T, Page) {
	if from >= len(list) {
		from = max(len(list)-1, 0) / size * size
	}
	return orEmpty(list[from:min(from+size, len(list))]), Page{From: from, Size: size, Total: len(list)}
}

// orEmpty returns a list that is not null in JSON.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// query reads the parameters of a request. It keeps the first error.
type query struct {
	values url.Values
	err    error
}

func (q *query) number(name string, missing, least, most int64) int64 {
	if !q.values.Has(name) {
		return missing
	}
	n, err := strconv.ParseInt(q.values.Get(name), 10, 64)
	if (err != nil || n < least || n > most) && q.err == nil {
		q.err = fmt.Errorf("%s = %q: write a number from %d to %d", name, q.values.Get(name), least, most)
	}
	return n
}

func (q *query) index(name string) int { return int(q.number(name, 0, 0, 1<<30)) }
