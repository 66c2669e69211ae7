package firstrun

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/clock"
	"trial/sim/cluster/plan"
)

// probe tries a feature that the broker announces.
type probe struct {
	code string // see plan.BrokenFeature
	try  func(*session) error
	// off has the errors of Kafka when a config or a feature level turns the feature off. Kafka still announces it then.
	off []error
}

// isAbsent reports whether an error says that the broker does not offer the feature.
func (p *probe) isAbsent(err error) bool {
	return errors.Is(err, client.ErrNoVersion) || slices.ContainsFunc(p.off, func(off error) bool { return errors.Is(err, off) })
}

// examine returns why plans must leave out an announced feature, or "".
func (s *session) examine(feature string, p *probe) (why string) {
	begun := s.w.Now()
	err := s.retry(worksWithin, func() error { return p.try(s) })
	if err == nil || p.isAbsent(err) {
		return s.reason(err)
	}
	why = s.confirm(feature, p)
	if why == "" { // the feature may need this time after each start, so plans allow for it
		s.Start += s.w.Now().Sub(begun)
	}
	return why
}

// confirm tries a failed feature again, and notes it as broken if it still fails. The cause may have been a slow start, or the
// short timeouts of the first attempts. So it waits after any error, and has the timeouts of an ordinary client.
func (s *session) confirm(feature string, p *probe) (why string) {
	var err error
	_ = s.insist(startsWithin, func() error { // err keeps the result
		s.attempt++
		err = p.try(s)
		if p.isAbsent(err) || errors.Is(err, kerr.UnsupportedVersion) { // no wait changes these
			return nil
		}
		return err
	})
	s.attempt, why = 0, s.reason(err)
	if err != nil && !p.isAbsent(err) {
		s.noteBroken(p.code, feature, why)
	}
	return why
}

func (s *session) noteBroken(code, feature, why string) {
	s.Broken = append(s.Broken, plan.BrokenFeature{Code: code, Lack: plan.Lack{What: feature, Why: why}})
}

func (s *session) confirms() bool { return s.attempt > 0 }

// unused returns another name in each attempt of confirm. The members that earlier attempts have left in a group could delay it.
func (s *session) unused(name string) string {
	if s.confirms() {
		return fmt.Sprint(name, "-", s.attempt)
	}
	return name
}

// requestTimeout returns how long a request waits for its response.
func (s *session) requestTimeout() clock.Duration {
	if s.confirms() {
		return 30 * clock.Second // the default of request.timeout.ms
	}
	return respondsWithin
}
