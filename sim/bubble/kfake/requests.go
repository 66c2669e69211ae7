package kfake

import (
	"errors"
	"fmt"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// read reads the requests of the client.
func (s *session) read() error {
	for {
		frame, err := wire.ReadFrame(s.client, maxFrame)
		if err != nil {
			return err
		}
		if !s.c.cfg.outOfOrder {
			if err := s.handle(frame, func() {}); err != nil {
				return err
			}
			continue
		}
		next := make(chan struct{})
		var once sync.Once
		resume := func() { once.Do(func() { close(next) }) }
		go func() {
			defer resume()
			if s.handle(frame, resume) != nil {
				s.close()
			}
		}()
		<-next
	}
}

// handle passes a request to the control functions, and then to the broker.
func (s *session) handle(frame []byte, slept func()) error {
	h, body, err := wire.ParseRequest(frame)
	if errors.Is(err, wire.ErrShort) {
		return err
	}
	if !s.c.cfg.allows(h.Key, h.Version) {
		return fmt.Errorf("%s v%d is above MaxVersions", kmsg.NameForKey(h.Key), h.Version)
	}
	r := &reply{Header: h, frame: make(chan []byte, 1)}
	req, err := wire.DecodeRequest(h, body)
	if p, ok := req.(*kmsg.ProduceRequest); ok && p.Acks == 0 {
		r = nil // no response
	} else {
		select {
		case s.replies <- r:
		case <-s.ended:
			return net.ErrClosed
		}
	}
	if err != nil { // the broker reports what is wrong
		return s.forward(frame, r)
	}
	s.c.cfg.logger.Logf(LogLevelDebug, "broker %d: %s v%d", s.node, kmsg.NameForKey(h.Key), h.Version)
	resp, handled, called, err := s.c.controls.handle(s.node, req, slept)
	switch {
	case handled && err != nil:
		return err
	case handled && resp != nil && r != nil:
		r.frame <- wire.AppendResponse(nil, h.CorrelationID, resp)
		return nil
	case handled:
		return nil
	}
	faults, rest := s.c.fault(s.node, req)
	switch {
	case r == nil && !rest:
		return nil
	case !rest:
		r.frame <- wire.AppendResponse(nil, h.CorrelationID, faults.resp)
		return nil
	case r != nil:
		r.faults, r.all = faults, aboutAllTopics(req)
	}
	if fetch, ok := req.(*kmsg.ShareFetchRequest); ok && s.share.fault(fetch, faults) {
		called = true
	}
	if inward(req) || called || faults != nil {
		frame = wire.AppendRequest(nil, req, h.CorrelationID, h.ClientID)
	}
	return s.forward(frame, r)
}

// forward sends a request to the broker. r is nil if there is no response.
func (s *session) forward(frame []byte, r *reply) error {
	if r != nil {
		s.mu.Lock()
		s.waiting[r.CorrelationID] = r
		s.mu.Unlock()
	}
	select {
	case s.sending <- struct{}{}:
	case <-s.ended:
		return net.ErrClosed
	}
	defer func() { <-s.sending }()
	return wire.WriteFrame(s.broker, frame)
}

// receive reads the responses of the broker.
func (s *session) receive() error {
	for {
		frame, err := wire.ReadFrame(s.broker, maxFrame)
		if err != nil {
			return err
		}
		id, err := wire.ResponseCorrelation(frame)
		if err != nil {
			return err
		}
		s.mu.Lock()
		r := s.waiting[id]
		delete(s.waiting, id)
		s.mu.Unlock()
		if r == nil {
			continue
		}
		frame = s.c.outward(r, frame)
		if r.faults != nil {
			frame = r.faults.merge(r.Header, frame)
		}
		r.frame <- frame
	}
}

// write sends the responses to the client.
func (s *session) write() error {
	for {
		r, ok := next(s.replies, s.brokerEnded)
		if !ok {
			return nil
		}
		frame, ok := next(r.frame, s.brokerEnded)
		if !ok {
			return nil
		}
		if err := wire.WriteFrame(s.client, frame); err != nil {
			return err
		}
	}
}

// next waits for a value. When ended is closed, it returns only a value that is there.
func next[T any](values <-chan T, ended <-chan struct{}) (v T, ok bool) {
	select {
	case v = <-values:
		return v, true
	case <-ended:
	}
	select {
	case v = <-values:
		return v, true
	default:
		return v, false
	}
}
