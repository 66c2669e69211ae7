package interop

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	"trial/internal/kafka/wire"
)

// answerLimit is the time limit for a response before a probe is sent. Generated requests
// have much shorter timeouts.
const answerLimit = 10 * time.Second

// probeLimit is the time limit for the response to the probe, on a loaded machine.
const probeLimit = time.Minute

// Descriptions of what a side does instead of sending a response.
const (
	closedConn = "closes the connection"
	noAnswer   = "does not answer"
	badAnswer  = "answers with bytes that are no response: "
)

// link is a connection to one listener of a cluster.
type link struct {
	addr    string
	secure  bool   // the listener needs SASL
	account string // logs in on each new connection; empty: nobody
	conn    net.Conn
	in      *bufio.Reader
	corr    int32
	frame   []byte
}

// side is one of the two clusters from the point of view of one lane. It holds the
// connections to the broker and controller listeners, and the ids and epochs that the cluster
// returned in the current sequence.
type side struct {
	link
	control link

	user, userControl link // with security: the same for a user who is no super user
	fresh             link // with security: a connection that generated requests authenticate

	known  given
	topics map[string][16]byte // last known topic id, by name
	logDir string
}

// at returns the connection for a step.
func (s *side) at(st *step) *link {
	switch {
	case st.sender == asNewcomer:
		return &s.fresh
	case st.sender == asUser && st.control:
		return &s.userControl
	case st.sender == asUser:
		return &s.user
	case st.control:
		return &s.control
	}
	return &s.link
}

// given holds the latest values from the responses of this side.
type given struct {
	requests.Known
	members  map[string]bool // member ids of all groups
	assigned bool            // a coordinator made the assignment, not a member
	tokens   []token
	login    exchange
}

// anyOrder reports whether a coordinator has assigned partitions to several members, one of
// which has an id that the coordinator generated.
func (k *given) anyOrder() bool {
	made := false
	for id := range k.members { // unordered: any match is enough
		made = made || !namespace.MatchString(id)
	}
	return k.assigned && made && len(k.members) > 1
}

// begin resets the state before a new sequence.
func (s *side) begin() {
	s.known = given{Known: requests.NewKnown(s.topicID, s.anyID), members: map[string]bool{}}
	s.known.LogDir = s.logDir
	s.topics = map[string][16]byte{}
	s.fresh.hangUp()
}

func (l *link) dial() error {
	if l.conn != nil {
		return nil
	}
	c, err := net.DialTimeout("tcp", l.addr, answerLimit)
	if err != nil {
		return err
	}
	l.conn, l.in = c, bufio.NewReader(c)
	if l.account != "" {
		return l.logIn()
	}
	return nil
}

func (l *link) hangUp() {
	if l.conn != nil {
		_ = l.conn.Close()
		l.conn = nil
	}
}

// send writes a frame with its length prefix. frame does not contain the prefix.
func (l *link) send(frame []byte) error {
	if err := l.dial(); err != nil {
		return err
	}
	l.frame = binary.BigEndian.AppendUint32(l.frame[:0], uint32(len(frame)))
	l.frame = append(l.frame, frame...)
	_, err := l.conn.Write(l.frame)
	return err
}

// receive reads a frame. If there is none, it describes what the side did instead.
func (l *link) receive() (frame []byte, instead string) { return l.receiveWithin(answerLimit) }

// limitOf returns the time limit for the response to a request. Both brokers ask the share coordinator five times for a
// partition that does not exist, with pauses of about 15 s in all.
func limitOf(req kmsg.Request) time.Duration {
	if req.Key() == kmsg.DescribeShareGroupOffsets.Int16() {
		return probeLimit
	}
	return answerLimit
}

func (l *link) receiveWithin(limit time.Duration) (frame []byte, instead string) {
	if l.conn == nil {
		return nil, closedConn
	}
	err := l.await(limit)
	if errors.Is(err, os.ErrDeadlineExceeded) && l.probe() {
		err = l.await(answerLimit / 20)
	}
	if err == nil {
		_ = l.conn.SetReadDeadline(time.Now().Add(probeLimit))
		var size [4]byte
		_, _ = io.ReadFull(l.in, size[:]) // available, because await has seen it
		frame = make([]byte, binary.BigEndian.Uint32(size[:]))
		_, err = io.ReadFull(l.in, frame)
	}
	if err == nil {
		return frame, ""
	}
	l.hangUp()
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, noAnswer
	}
	return nil, closedConn
}

// await waits for the first bytes of a response.
func (l *link) await(limit time.Duration) error {
	_ = l.conn.SetReadDeadline(time.Now().Add(limit))
	_, err := l.in.Peek(4)
	return err
}

// probe sends a later request on another connection and waits for its response. A broker
// forwards such requests to the controller in order. A response therefore shows that the
// earlier request has no response, and is not only slow.
func (l *link) probe() bool {
	other := link{addr: l.addr}
	if l.secure {
		other.account = admin
	}
	defer other.hangUp()
	req := kmsg.NewPtrListPartitionReassignmentsRequest()
	req.TimeoutMillis = int32(probeLimit.Milliseconds())
	other.corr++
	if other.send(wire.AppendRequest(nil, req, other.corr, nil)) != nil {
		return false
	}
	return other.await(probeLimit) == nil
}

// ask sends a request that is not compared. It returns nil if there is no response.
func (l *link) ask(req kmsg.Request) kmsg.Response {
	l.corr++
	if err := l.send(wire.AppendRequest(nil, req, l.corr, nil)); err != nil {
		l.hangUp()
		return nil
	}
	frame, _ := l.receive()
	resp := req.ResponseKind()
	if frame == nil {
		return nil
	}
	if _, err := wire.ParseResponse(frame, resp); err != nil {
		return nil
	}
	return resp
}

// topicID returns the id of a topic. If the topic does not exist, it returns its last known
// id.
func (s *side) topicID(name string) [16]byte {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	t := kmsg.NewMetadataRequestTopic()
	t.Topic = &name
	req.Topics = append(req.Topics, t)
	if resp, ok := s.ask(req).(*kmsg.MetadataResponse); ok && len(resp.Topics) == 1 && resp.Topics[0].TopicID != ([16]byte{}) {
		s.topics[name] = resp.Topics[0].TopicID
	}
	return s.topics[name]
}

// learn stores the ids and epochs of a response.
func (s *side) learn(resp kmsg.Response) {
	k := &s.known
	k.Learn(resp)
	switch r := resp.(type) {
	case *kmsg.JoinGroupResponse:
		if r.ErrorCode == 0 {
			k.members[r.MemberID] = true
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		if r.ErrorCode == 0 {
			k.members[k.Member], k.assigned = true, true
		}
	case *kmsg.CreateDelegationTokenResponse:
		if r.ErrorCode == 0 {
			k.tokens = append(k.tokens, token{r.TokenID, r.HMAC})
		}
	case *kmsg.SASLHandshakeResponse:
		if r.ErrorCode == 0 {
			k.login = exchange{mechanism: k.Request.(*kmsg.SASLHandshakeRequest).Mechanism}
		}
	case *kmsg.SASLAuthenticateResponse:
		k.login.receive(r)
	}
}

func (s *side) anyID() [16]byte {
	for _, name := range []string{"a", "b"} {
		for full, id := range s.topics { // unordered: at most one name has the prefix
			if strings.HasPrefix(full, name+"-") {
				return id
			}
		}
	}
	return [16]byte{15: 77}
}
