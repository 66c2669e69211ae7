package sequences

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/brokers/oracle"
)

// offer is an API with the versions that a listener advertises.
type offer = kmsg.ApiVersionsResponseApiKey

// ofNodes are the requests to a controller that only nodes send. Random ones would stop the only node.
var ofNodes = []kmsg.Key{
	kmsg.Fetch, kmsg.FetchSnapshot, kmsg.Vote, kmsg.BeginQuorumEpoch, kmsg.EndQuorumEpoch, kmsg.UpdateRaftVoter, kmsg.BrokerRegistration,
	kmsg.BrokerHeartbeat, kmsg.ControllerRegistration, kmsg.AlterPartition, kmsg.AllocateProducerIDs, kmsg.AssignReplicasToDirs, kmsg.Envelope,
}

// prepare reads the APIs, creates the internal topics, and lets the broker fetch producer ids.
func prepare(s *sequence) func() {
	for _, conn := range []string{admin, controller} {
		s.then(func() {
			ask(s, conn, &kmsg.ApiVersionsRequest{}, func(r *kmsg.ApiVersionsResponse) {
				s.offers[conn == controller] = xslices.Filter(r.ApiKeys, func(o offer) bool { return conn == admin || !slices.Contains(ofNodes, kmsg.Key(o.ApiKey)) })
			})
		})
	}
	for kind := range int8(3) {
		s.then(func() {
			s.send(admin, &kmsg.FindCoordinatorRequest{Version: 6, CoordinatorType: kind, CoordinatorKeys: []string{"g:AAAAAAAAAAAAAAAAAAAAAQ:0"}})
		})
	}
	return func() { s.send(admin, &kmsg.InitProducerIDRequest{}) }
}

// randomRequests has requests of any API and version, whose fields are independent and often at their limits.
func randomRequests(s *sequence) func() {
	theme := requests.Choose(requests.Themes, s.IntN)
	known := requests.NewKnown(s.topicID, func() [16]byte { return s.topicID(s.name("a")) })
	known.LogDir = oracle.LogDir
	for _, key := range theme.First {
		s.then(func() { s.sendRandom(admin, key.Int16(), 0, &known) })
	}
	return func() {
		conn := admin
		if theme.Control && !s.oneIn(4) {
			conn = controller
		}
		key := oneOf(s, s.offers[conn == controller]...).ApiKey
		if theme.Then != nil {
			key = oneOf(s, theme.Then...).Int16()
		}
		s.sendRandom(conn, key, oneOf(s, 0, 0, 5, 10, 30), &known)
	}
}

// sendRandom sends a request in which about wild percent of the fields have unusual values.
func (s *sequence) sendRandom(conn string, key int16, wild int, known *requests.Known) {
	unusual := func(rarity int) bool { return s.IntN(100*rarity) < wild }
	o := xslices.Find(s.offers[conn == controller], func(o *offer) bool { return o.ApiKey == key })
	version := s.version(int(o.MinVersion), int(o.MaxVersion))
	if unusual(2) {
		version = oneOf(s, o.MinVersion-1, o.MaxVersion+1, -1, 99)
	}
	req := kmsg.RequestForKey(key)
	req.SetVersion(min(max(version, 0), req.MaxVersion()))
	g := requests.Generator{IntN: s.IntN, Name: s.name, Suffix: oracle.Suffix(s.number), Unusual: unusual, Override: s.ownValues}
	g.Fill(req)(known)
	if !s.oneIn(40) {
		requests.Distinct(req)
	}
	client := new("c")
	if s.oneIn(20) {
		client = nil
	}
	frame := wire.AppendRequest(nil, req, 0, client)
	binary.BigEndian.PutUint16(frame[2:], uint16(version))
	if unusual(2) {
		frame = append(frame, 0, 0)
	}
	if s.waiting[conn] {
		return
	}
	s.sendFrame(conn, frame, known.Learn)
	if p, ok := req.(*kmsg.ProduceRequest); ok && p.Acks == 0 {
		delete(s.waiting, conn)
	}
}

// ownValues replaces the values that would end two timeouts at once, or disturb other sequences.
func (s *sequence) ownValues(api, field string) (requests.Values, bool) {
	switch {
	case field == "SessionTimeoutMillis":
		return requests.Values{Usual: []any{sessionMs(6)}, Edge: []any{0, -1, 999, 1800001}}, true
	case field == "Op": // Kafka's controller resigns after an unknown operation, which would delay all sequences
		return requests.Values{Usual: []any{0, 1, 2, 3}}, true
	case field == "Group" && (api == "OffsetCommit" || api == "TxnOffsetCommit"):
		return requests.Values{Usual: []any{s.name("gggh")}}, true
	}
	return requests.Values{}, false
}
