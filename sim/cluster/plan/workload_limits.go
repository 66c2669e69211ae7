package plan

import (
	"cmp"
	"fmt"

	"trial/client/workload"
	"trial/clock"
)

// A run keeps the records of a test or of actions until its end, with about a kilobyte beside the bytes of each one.
const (
	maxRecords     = 10_000_000
	maxRecordBytes = 4 << 30
	// clientFactor multiplies both limits for "client" lines, whose records only the brokers and the checkers keep.
	clientFactor = 10
)

// CheckRecords refuses more records, or bytes in all of them, than a run can keep in memory.
func CheckRecords(records, bytes int64) error { return volume{records, bytes}.check(1) }

// volume is the size of a workload.
type volume struct{ records, bytes int64 }

func (v *volume) add(records, bytesOfEach int64) {
	v.records, v.bytes = v.records+records, v.bytes+records*bytesOfEach
}

func (v volume) check(factor int64) error {
	const advice = "send fewer: a short run with many seeds finds more bugs"
	if v.records > factor*maxRecords {
		return fmt.Errorf("%d records don't fit into the memory of a run, whose limit is %d; %s", v.records, factor*maxRecords, advice)
	} else if v.bytes > factor*maxRecordBytes {
		return fmt.Errorf("about %d MiB of records don't fit into the memory of a run, whose limit is %d MiB; %s", v.bytes>>20, factor*maxRecordBytes>>20, advice)
	}
	return nil
}

// CheckWorkload refuses a valid plan whose producers send too much before its fault phase ends. Validate leaves that out, because
// whoever drives a Stage may end it long before.
func (p *Plan) CheckWorkload() error {
	return cmp.Or(p.clientVolume().check(clientFactor), p.actionVolume().check(1))
}

// fastestSync is the shortest time between the records of a producer that waits for each result.
const fastestSync = clock.Millisecond

func (p *Plan) clientVolume() (v volume) {
	for _, c := range p.Clients {
		if c.Role != workload.Producer {
			continue
		}
		rate, end := int64(c.Rate), min(p.For.Ms(), cmp.Or(int64(c.UntilMs), p.For.Ms()))
		if c.Sync != 0 {
			rate = min(rate, int64(clock.Second/fastestSync))
		}
		records := rate * max(end-int64(c.StartMs), 0) / 1000
		v.add(min(records, cmp.Or(int64(c.Records), records)), int64(c.RecordBytes))
	}
	return v
}

// sender is a producer that an action has started.
type sender struct {
	Load
	since clock.Instant // of its latest action
	sent  int64
}

func (s *sender) runTo(at clock.Instant) {
	if every := s.Every; every > 0 {
		if s.Wait {
			every = max(every, fastestSync)
		}
		s.sent += int64(at.Sub(s.since) / every)
	}
	s.sent, s.since = min(s.sent, cmp.Or(int64(s.Records), s.sent)), at
}

// actionVolume ignores the errors of actions, which Validate has reported.
func (p *Plan) actionVolume() (v volume) {
	var senders []*sender
	byName := map[string]*sender{}
	for i := range p.Actions {
		switch a := &p.Actions[i]; a.Verb {
		case "producer":
			s := &sender{since: a.At}
			_ = a.SetLoad(&s.Load)
			senders, byName[a.Args[0]] = append(senders, s), s
		case "set", "close":
			if s := byName[a.Args[0]]; s != nil {
				s.runTo(a.At)
				if _ = a.SetLoad(&s.Load); a.Verb == "close" {
					s.Every = 0
				}
			}
		case "send":
			s, _ := a.Send()
			v.add(int64(s.Count), int64(len(s.Key)+len(s.Value)))
		}
	}
	for _, s := range senders {
		s.runTo(clock.Instant(p.For))
		v.add(s.sent, 0)
	}
	return v
}
