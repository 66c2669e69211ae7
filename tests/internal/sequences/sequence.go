package sequences

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
	"trial/sim/brokers/oracle"
)

// sequence has the connections of some clients that share topics and groups.
type sequence struct {
	*recorder
	*rand.Rand
	number  int
	left    int      // ticks
	first   []func() // steps before the next call of step
	step    func()
	waiting map[string]bool // connections whose request has no outcome yet
}

// The connections that belong to no member or producer.
const admin, controller = "admin", "controller"

func (s *sequence) tick() {
	s.left--
	switch {
	case s.left < 0:
	case len(s.first) > 0:
		next := s.first[0]
		s.first = s.first[1:]
		next()
	default:
		s.step()
	}
}

// then adds steps for the next ticks.
func (s *sequence) then(steps ...func()) { s.first = append(s.first, steps...) }

func (s *sequence) pause(ticks int) { s.then(slices.Repeat([]func(){func() {}}, ticks)...) }

// sendFrame sends a frame, unless the connection waits for a response. done gets the response, if there is one.
func (s *sequence) sendFrame(conn string, frame []byte, done func(kmsg.Response)) {
	if s.waiting[conn] {
		return
	}
	x := &oracle.Exchange{Conn: oracle.Conn{Sequence: s.number, Name: conn, Controller: conn == controller}, At: s.world.Now(), Request: frame}
	if frame != nil {
		binary.BigEndian.PutUint32(frame[4:], uint32(len(s.Exchanges)))
		s.waiting[conn] = true
	}
	s.Exchanges = append(s.Exchanges, x)
	s.node.Call(func() {
		s.client.Send(x.Conn, frame, func(o oracle.Outcome) {
			x.Outcome = o
			delete(s.waiting, conn)
			if resp := x.Decode(o); resp != nil {
				done(resp)
			}
		})
	})
}

func (s *sequence) disconnect(conn string) { s.sendFrame(conn, nil, nil) }

func (s *sequence) send(conn string, req kmsg.Request) { ask(s, conn, req, func(kmsg.Response) {}) }

func ask[R kmsg.Response](s *sequence, conn string, req kmsg.Request, done func(R)) {
	s.sendFrame(conn, wire.AppendRequest(nil, req, 0, new("c")), func(resp kmsg.Response) { done(resp.(R)) })
}

// name returns the name for one of some letters.
func (s *sequence) name(letters string) string {
	return string(letters[s.IntN(len(letters))]) + oracle.Suffix(s.number)
}

// topic returns the name and the latest id for one of some letters.
func (s *sequence) topic(letters string) (string, [16]byte) {
	name := s.name(letters)
	return name, s.topicID(name)
}

func (s *sequence) topicID(name string) [16]byte {
	if id, ok := s.topicIDs[name]; ok {
		return id
	}
	return [16]byte{15: 77}
}

func (s *sequence) oneIn(n int) bool { return s.IntN(n) == 0 }

// version returns a version from a range, and the newest one in at least half of the calls.
func (s *sequence) version(oldest, newest int) int16 {
	return int16(oneOf(s, newest, oldest+s.IntN(newest-oldest+1)))
}

// nearly returns an epoch, or sometimes one beside it.
func (s *sequence) nearly(epoch int32) int32 {
	if s.oneIn(12) {
		return epoch + oneOf[int32](s, -1, -1, 1)
	}
	return epoch
}

func oneOf[T any](s *sequence, from ...T) T { return from[s.IntN(len(from))] }

// add appends an element with its defaults to a list of a request, and returns it.
func add[T any, P interface {
	*T
	Default()
}](list *[]T) P {
	*list = append(*list, *new(T))
	p := P(&(*list)[len(*list)-1])
	p.Default()
	return p
}
