package linux

import (
	"net"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/internal/kafka/wire"
	"trial/sim/internal/tlsend"
	"trial/sim/linux/clientlink"
)

// kafkaLink is the part of a link that only connections to brokers have. The simulated network carries whole frames.
type kafkaLink struct {
	broker  string
	written bool
	tls     *tlsend.Server // nil if the client does not speak TLS
	frames  clientlink.Splitter
	pairs   wiretap.Pairs[struct{}, struct{}]
	ending  bool   // the client writes no more
	holds   int    // the number of the latest hold
	held    func() // delivers the empty response to a fetch; see hold
	beforeJump

	login    *login // nil unless one is in progress
	rejected bool   // a login has failed
}

// largestRequest is Kafka's socket.request.max.bytes. A broker closes the connection after a larger size.
const largestRequest = 100 << 20

// clusterTime returns the time of the cluster as the programs count it.
func (w *World) clusterTime() time.Duration {
	if w.host != nil {
		return time.Duration(w.cluster.Now()) + w.host.lead
	}
	return time.Duration(w.cluster.Now())
}

func (w *World) openedKafka(l *link) {
	w.tap.Opened(l.number, int32(l.n.id), l.n.name, l.kafka.broker)
}

func (k *kafkaLink) close(l *link) {
	l.n.w.tap.Closed(l.n.w.clusterTime(), l.number)
	if k.tls != nil {
		k.tls.Close()
	}
}

func (l *link) writeKafka(b []byte) {
	k := l.kafka
	if !k.written && tlsend.Begins(b) {
		k.tls = l.n.w.authority.Accept(uint64(l.number))
	}
	k.written = true
	if k.tls != nil {
		b = k.tls.Decrypt(b)
		l.n.later(func() { l.deliver(nil) })
	}
	ok := k.frames.Split(b, largestRequest, l.request)
	if !ok {
		l.n.later(func() { l.end(0) })
	}
}

func (l *link) request(frame []byte) {
	if l.kafka.rejected {
		return
	}
	answered := l.logIn(frame)
	if answered {
		return
	}
	l.noteHeartbeat(frame)
	x, _ := l.kafka.pairs.Request(struct{}{}, frame, func(kmsg.Key) bool { return true }) // the broker handles a broken one
	if m := l.n.machine; m != nil && x != nil {
		m.pace.noteRequest(x.Request, l.n.w.Now())
		l.sendsRequest(x)
	}
	l.n.later(l.release)
	l.send(clientlink.Message{Data: frame})
}

func (l *link) response(frame []byte) {
	w := l.n.w
	seen := clientlink.TapResponse(w.tap, w.clusterTime(), l.number, frame)
	l.n.later(func() {
		l.release()
		alive := l.n.survives(func() { l.wire.Arriving(seen) })
		if !alive {
			return
		}
		x, _ := l.kafka.pairs.Response(struct{}{}, frame)
		alive = x == nil || l.n.survives(func() { l.getsResponse(x) })
		if !alive {
			return
		}
		frame = w.withoutEarlyCoordinator(l.n.name, x, frame)
		if x != nil && l.n.translate != nil {
			frame = translated(x, frame, l.n.translate)
		}
		l.kafka.held = func() {
			l.deliver(clientlink.Sized(frame))
			l.endIfAnswered()
		}
		if m := l.n.machine; m != nil && x != nil {
			m.noteResponse(x.Response, seen.Moved)
		}
		if d := l.holdFor(x); d > 0 {
			l.hold(d)
		} else {
			l.release()
		}
	})
}

// translated returns the frame of a response with other addresses of brokers.
func translated(x *wiretap.Exchange[struct{}], frame []byte, address func(string) string) []byte {
	changed := translate(reflect.ValueOf(x.Response).Elem(), address)
	if !changed {
		return frame
	}
	return wire.AppendResponse(nil, x.Header.CorrelationID, x.Response)
}

// deliver passes bytes of the broker to the client. With TLS it encrypts them, and adds those of the handshake.
func (l *link) deliver(b []byte) {
	server := l.kafka.tls
	if server != nil {
		out := server.Encrypt(b)
		b = slices.Clone(out.Next(out.Len()))
	}
	if w := l.n.w; w.jumping && !w.frozen && l.n.machine != nil {
		l.kafka.kept = append(l.kafka.kept, b...)
	} else if len(b) > 0 {
		l.peer.Data(b)
	}
	if server != nil && server.Err() != nil {
		l.end(0)
	}
}

// endIfAnswered closes a connection whose client writes no more, as a broker does after its last response.
func (l *link) endIfAnswered() {
	if l.kafka.ending && l.kafka.pairs.Open() == 0 {
		l.end(0)
	}
}

// translate changes each pair of the fields Host and Port in a response. It reports whether there is one.
func translate(v reflect.Value, address func(string) string) (found bool) {
	switch {
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		for i := range v.Len() {
			found = translate(v.Index(i), address) || found
		}
	case v.Kind() == reflect.Struct:
		if host, port := v.FieldByName("Host"), v.FieldByName("Port"); host.Kind() == reflect.String && port.CanInt() && port.Int() > 0 {
			h, p, _ := net.SplitHostPort(address(net.JoinHostPort(host.String(), strconv.FormatInt(port.Int(), 10))))
			number, _ := strconv.ParseInt(p, 10, 32)
			host.SetString(h)
			port.SetInt(number)
			found = true
		}
		for i := range v.NumField() {
			found = v.Field(i).CanSet() && translate(v.Field(i), address) || found
		}
	}
	return found
}
