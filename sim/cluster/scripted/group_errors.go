package scripted

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
)

// pollFailure is an error that waits for a poll. The consumer can poll again after it.
type pollFailure struct {
	err     error
	overdue bool   // a poll has returned records in its place
	answers uint64 // see client.Cluster.Denied
}

// failsPoll reports whether Java's poll throws an error of a partition (FetchCollector.handleInitializeErrors).
func failsPoll(err error) bool {
	_, corrupt := errors.AsType[*client.CorruptError](err)
	thrown := []error{kerr.TopicAuthorizationFailed, kerr.CorruptMessage, kerr.OffsetOutOfRange}
	return corrupt || slices.ContainsFunc(thrown, func(e error) bool { return errors.Is(err, e) })
}

func (l *groupProgram) failPoll(err error) {
	l.failure.err = err
	if l.g.inService {
		l.awaitRecords()
	}
}

// positionErr returns the error of the first partition that has no position, because auto.offset.reset is none.
func (l *groupProgram) positionErr() error {
	if l.g.cfg.Consumer.AutoOffsetReset != client.ResetNone {
		return nil
	}
	for _, p := range l.parts {
		if err := l.k.PositionErr(p.Topic, p.Partition); err != nil && !errors.Is(err, client.ErrNotAssigned) {
			return err
		}
	}
	return nil
}

// noteDeniedTopics fails a poll if the consumer could not log in, or may not see one of its topics.
func (l *groupProgram) noteDeniedTopics() {
	for _, topic := range l.g.cfg.Topics {
		err := l.k.Cluster().Denied(topic, l.failure.answers)
		if err != nil {
			l.failPoll(err)
		}
	}
	l.failure.answers = l.k.Cluster().Answers()
}

// takeFailure returns the error of the poll that ends now, or nil. Records come first. A service gets the error with its next
// poll then, so that a busy partition cannot hide it.
func (l *groupProgram) takeFailure(hasRecords bool) (err error) {
	l.noteDeniedTopics()
	switch f := &l.failure; {
	case f.err == nil:
	case !hasRecords:
		err, f.err, f.overdue = f.err, nil, false
	case l.g.inService:
		f.overdue = true
	default:
		f.err = nil
	}
	return err
}
