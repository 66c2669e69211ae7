package interop

import (
	"cmp"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// prepare waits for the coordinators of both sides and reads the API versions that Kafka
// supports.
func (h *hunt) prepare() {
	for i := range h.lanes[0].sides() {
		h.awaitCoordinators(h.lanes[0].sides()[i])
		dir, control := h.logDir(h.lanes[0].sides()[i]), h.controller(h.lanes[0].sides()[i])
		for _, l := range h.lanes {
			s := l.sides()[i]
			s.logDir, s.control.addr, s.userControl.addr = dir, control, control
		}
	}
	h.apis, h.inner = offers(&h.lanes[0].kafka.link), offers(&h.lanes[0].kafka.control)
	h.inner = slices.DeleteFunc(h.inner, func(o offer) bool { return ofNodes[kmsg.Key(o.key)] })
	if len(h.apis) == 0 || len(h.inner) == 0 {
		h.t.Fatal("Kafka does not say what it serves")
	}
	if names := os.Getenv(diffAPIs); names != "" {
		h.only = h.keys(names)
	}
}

// ofNodes are requests that only brokers and controllers send. Generated ones would stop
// the only node or take away its leadership.
var ofNodes = map[kmsg.Key]bool{
	kmsg.Fetch: true, kmsg.FetchSnapshot: true, kmsg.Vote: true, kmsg.BeginQuorumEpoch: true, kmsg.EndQuorumEpoch: true, kmsg.UpdateRaftVoter: true,
	kmsg.BrokerRegistration: true, kmsg.BrokerHeartbeat: true, kmsg.ControllerRegistration: true, kmsg.AlterPartition: true,
	kmsg.AllocateProducerIDs: true, kmsg.AssignReplicasToDirs: true, kmsg.Envelope: true,
}

// offers returns the versions that a listener advertises, sorted by API key.
func offers(l *link) []offer {
	return slices.SortedFunc(maps.Values(ranges(l)), func(a, b offer) int { return cmp.Compare(a.key, b.key) })
}

// controller returns the address of the active controller.
func (h *hunt) controller(s *side) string {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Version = 2
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	r, ok := s.ask(req).(*kmsg.DescribeQuorumResponse)
	if !ok || len(r.Nodes) != 1 || len(r.Nodes[0].Listeners) != 1 {
		h.t.Fatalf("%s does not name the listener of its controller: %+v", s.addr, r)
	}
	at := r.Nodes[0].Listeners[0]
	return net.JoinHostPort(at.Host, strconv.Itoa(int(at.Port)))
}

// keys converts API names to keys.
func (h *hunt) keys(names string) (keys []int16) {
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(h.apis, func(o offer) bool { return strings.EqualFold(kmsg.NameForKey(o.key), name) })
		if i < 0 {
			h.t.Fatalf("Kafka has no API %q; names are those of kmsg, such as CreateTopics", name)
		}
		keys = append(keys, h.apis[i].key)
	}
	return keys
}

// coordinatorLimit is the time limit for creating the internal topics.
const coordinatorLimit = 20 * time.Second

// awaitCoordinators creates the internal topics. It tries enough groups and transactional
// ids to find a coordinator for every partition.
func (h *hunt) awaitCoordinators(s *side) {
	await := func(what string, ready func() bool) {
		for until := time.Now().Add(coordinatorLimit); !ready(); time.Sleep(5 * time.Millisecond) {
			if time.Now().After(until) {
				h.t.Fatalf("%s has no coordinator for %s after %v", s.addr, what, coordinatorLimit)
			}
		}
	}
	await("share partitions", func() bool {
		r, ok := s.ask(&kmsg.FindCoordinatorRequest{Version: 6, CoordinatorType: 2, CoordinatorKeys: []string{"g:AAAAAAAAAAAAAAAAAAAAAQ:0"}}).(*kmsg.FindCoordinatorResponse)
		return ok && r.Coordinators[0].ErrorCode == 0
	})
	for _, name := range strings.Split("abcdefghijkl", "") {
		await("group "+name, func() bool {
			req := kmsg.NewPtrOffsetFetchRequest()
			req.Version, req.Group = 5, name
			find := kmsg.NewPtrFindCoordinatorRequest()
			find.Version, find.CoordinatorKey = 2, name
			s.ask(find) // this request creates the topic
			r, ok := s.ask(req).(*kmsg.OffsetFetchResponse)
			return ok && r.ErrorCode == 0
		})
		await("transactional id "+name, func() bool {
			req := kmsg.NewPtrInitProducerIDRequest()
			req.TransactionalID, req.TransactionTimeoutMillis = &name, 1000
			find := kmsg.NewPtrFindCoordinatorRequest()
			find.Version, find.CoordinatorKey, find.CoordinatorType = 2, name, 1
			s.ask(find)
			r, ok := s.ask(req).(*kmsg.InitProducerIDResponse)
			return ok && r.ErrorCode == 0
		})
	}
}

func (h *hunt) logDir(s *side) string {
	req := kmsg.NewPtrDescribeLogDirsRequest()
	req.Version = 1
	r, ok := s.ask(req).(*kmsg.DescribeLogDirsResponse)
	if !ok || len(r.Dirs) != 1 {
		h.t.Fatalf("%s does not name its log directory", s.addr)
	}
	return r.Dirs[0].Dir
}
