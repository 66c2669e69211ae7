package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/internal/session"
)

// findSession finds the session of a request (FetchManager.newContext). A full request ends
// the session that it names.
func (f *delayedFetch) findSession(req *kmsg.FetchRequest) (code int16) {
	f.session, f.opensSession = nil, false
	if req.Version < 7 {
		return 0
	}
	if req.SessionEpoch == session.Initial || req.SessionEpoch == session.Final {
		f.b.sessions.Remove(req.SessionID)
		f.opensSession = req.SessionEpoch == session.Initial
		return 0
	}
	if f.session, code = f.b.sessions.Resume(f.b.h.Now(), req); f.session != nil {
		f.epoch = f.session.Epoch
	}
	return code
}

// sessionIsCurrent reports whether the session still has the epoch of this request. While the
// request waited, another connection may have used the session
// (IncrementalFetchContext.updateAndGenerateResponseData).
func (f *delayedFetch) sessionIsCurrent() bool {
	if f.session == nil {
		return true
	}
	f.resp.SessionID = f.session.ID
	if f.session.Epoch != f.epoch {
		f.b.h.Probe("broker.fetch-session.overtaken")
		f.resp.ErrorCode = kerr.InvalidFetchSessionEpoch.Code
		return false
	}
	return true
}

// hasChanged reports whether the response contains a partition. A partition with records
// moves to the end of its session.
func (f *delayedFetch) hasChanged(s *fetchSlot) bool {
	if s.cached == nil {
		return true
	}
	news := s.cached.UpdateResponse(s.sessionValues())
	if s.res.Bytes > 0 {
		f.session.MoveToEnd(s.cached)
	}
	return news
}

// sessionValues returns the values in the response that a session stores for a partition.
func (s *fetchSlot) sessionValues() (hw, logStart int64, notable bool) {
	if s.res.Code != 0 {
		return -1, -1, true
	}
	return s.res.HW, s.res.LogStart, s.res.Bytes > 0 || s.res.Diverging != nil || s.res.Preferred >= 0
}

// openSession creates a session for a full request. The session stores the values of the
// response.
func (f *delayedFetch) openSession() {
	if !f.opensSession {
		return
	}
	s := f.b.sessions.Open(f.b.h.Now(), f.follower >= 0, f.resp.Version >= 13, len(f.slots))
	if s == nil {
		f.b.h.Probe("broker.fetch-session.refused")
		return
	}
	for _, slot := range f.slots {
		s.Add(slot.key, slot.params).UpdateResponse(slot.sessionValues())
	}
	f.resp.SessionID = f.b.sessions.CheckSize(s)
}
