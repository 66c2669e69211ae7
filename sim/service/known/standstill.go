package known

import (
	"iter"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/kafka/xkerr"
)

// Standstill is a run that waits in vain for work of its services.
type Standstill struct {
	Tap      *wiretap.Tap
	Now      time.Duration
	Replicas []Replica // that run, and may owe the work
	// Partition and Offset are those of the first record without an effect. The topic is "" if there is none.
	Partition wiretap.Partition
	Offset    int64
}

// Replica is a machine, with the time at which its program has last started.
type Replica struct {
	Name    string
	Started time.Duration
}

// Problem returns the known problem that explains the standstill, or nil.
func (s *Standstill) Problem() *Problem {
	for _, replica := range s.Replicas {
		x := suspect{s, replica, s.Tap.UseOf(replica.Name)}
		if !x.mayOweRecord() {
			continue
		}
		for _, r := range table {
			if r.symptom == nil || !r.concerns(x.use) {
				continue
			}
			if evidence := r.symptom(x); evidence != "" {
				return &Problem{r.id, r.name, evidence}
			}
		}
	}
	return nil
}

// suspect is a replica in a standstill.
type suspect struct {
	*Standstill
	Replica
	use wiretap.Use
}

// readsRecord is false for a later stage of a pipeline, which gets the record in another topic.
func (s suspect) readsRecord() bool { return slices.Contains(s.use.Reads, s.Partition.Topic) }

// mayOweRecord is false if another member owns the record, or if the group has committed it. It is lost then, and not late.
func (s suspect) mayOweRecord() bool {
	owner, committed := s.Name, s.Tap.Committed(s.Partition)
	for e := range s.groupEvents(history.Assigned) {
		if s.Tap.Partition(e) == s.Partition {
			owner = s.Tap.Machine(e)
		}
	}
	return owner == s.Name && !slices.ContainsFunc(s.use.Groups, func(group string) bool { return committed[group] > s.Offset })
}

// groupEvents yields the events of a kind in the groups of the replica.
func (s suspect) groupEvents(kind history.Kind) iter.Seq[*history.Event] {
	return func(yield func(*history.Event) bool) {
		for e := range s.Tap.History.All() {
			if e.Kind != kind || !slices.Contains(s.use.Groups, s.Tap.Group(e)) {
				continue
			}
			more := yield(e)
			if !more {
				return
			}
		}
	}
}

// lastEvent returns the time of the replica's last event of some kinds, in the partition of the record if it reads that topic.
func (s suspect) lastEvent(kinds ...history.Kind) (at time.Duration) {
	for e := range s.Tap.History.All() {
		if slices.Contains(kinds, e.Kind) && s.Tap.Machine(e) == s.Name && (!s.readsRecord() || s.Tap.Partition(e) == s.Partition) {
			at = time.Duration(e.At)
		}
	}
	return at
}

// lastError returns the last error that the replica has got for one of some APIs. Its time is 0 if there is none.
func (s suspect) lastError(apis ...kmsg.Key) (at time.Duration, err *kerr.Error) {
	for _, e := range slices.Concat(s.Tap.Errors(), s.Tap.HeartbeatErrors()) {
		last := e.Times[len(e.Times)-1]
		if e.Machine == s.Name && last > at && slices.ContainsFunc(apis, func(api kmsg.Key) bool { return api.Name() == e.API }) {
			at, err = last, xkerr.TypedErrorForCode(e.Code)
		}
	}
	return at, err
}
