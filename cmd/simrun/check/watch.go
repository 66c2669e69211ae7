package check

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/host/clients"
	"trial/internal/data/xslices"
	"trial/sim/report/timeline"
)

const watchEvery = 200 * time.Millisecond

// watch notes the changes of the metadata until stop is called. They are all that the check learns of the user's faults.
func (s *session) watch() (stop func(), err error) {
	k, err := s.pool.Caller(s.Prefix+"watch", s.requestTimeout())
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	w, names := watcher{Observed: &s.saved.Observed, prefix: s.saved.Prefix, last: map[partName]int{}}, s.topicNames()
	var done sync.WaitGroup
	done.Go(func() {
		for failing := false; ; {
			asked := s.now()
			m, err := clients.Metadata(ctx, k, false, names...)
			switch {
			case ctx.Err() != nil:
				return
			case err == nil:
				w.note(s.now(), m)
			case failing:
				w.Outages[len(w.Outages)-1].To = s.now()
			default:
				w.Outages = append(w.Outages, timeline.Outage{From: asked, To: s.now()})
			}
			failing = err != nil
			select {
			case <-ctx.Done():
			case <-time.After(watchEvery):
			}
		}
	})
	return func() { cancel(); done.Wait() }, nil
}

func (s *session) topicNames() []string {
	return xslices.Map(s.saved.Topics, func(t Topic) string { return s.saved.Prefix + t.Name })
}

type partName struct {
	topic     string
	partition int32
}

type watcher struct {
	*Observed
	prefix string
	last   map[partName]int // index in Leaders
}

func (w *watcher) note(now clock.Instant, m *kmsg.MetadataResponse) {
	ids := slices.Sorted(slices.Values(xslices.Map(m.Brokers, func(b kmsg.MetadataResponseBroker) int32 { return b.NodeID })))
	if n := len(w.Listed); n == 0 || !slices.Equal(w.Listed[n-1].IDs, ids) {
		w.Listed = append(w.Listed, timeline.Brokers{At: now, IDs: ids})
	}
	for _, t := range m.Topics {
		if t.Topic == nil {
			continue
		}
		for _, p := range t.Partitions {
			key := partName{strings.TrimPrefix(*t.Topic, w.prefix), p.Partition}
			l := timeline.Leader{At: now, Topic: key.topic, Partition: p.Partition, Leader: p.Leader, Epoch: p.LeaderEpoch, ISR: slices.Sorted(slices.Values(p.ISR)), Replicas: p.Replicas}
			if i, known := w.last[key]; known {
				was := &w.Leaders[i]
				if l.Epoch < was.Epoch || l.Epoch == was.Epoch && l.Leader == was.Leader && slices.Equal(l.ISR, was.ISR) && slices.Equal(l.Replicas, was.Replicas) {
					continue // a broker with old metadata has responded, or nothing has changed
				}
			} else if p.Leader < 0 {
				continue // the topic is still being created
			}
			w.last[key], w.Leaders = len(w.Leaders), append(w.Leaders, l)
		}
	}
}

// Signs is what the metadata has shown of faults.
type Signs struct {
	any        bool
	elections  int             // changes of the leader of a partition
	failovers  []clock.Instant // when those were seen; one fault changes several leaders at once
	leaderless bool            // a partition may have been without a leader
}

// Signs looks for faults in the metadata.
func (o *Observed) Signs() Signs {
	s := Signs{any: len(o.Outages) > 0 || len(o.Listed) > 1}
	last := map[partName]timeline.Leader{}
	for _, l := range o.Leaders {
		key := partName{l.Topic, l.Partition}
		was, known := last[key]
		if last[key] = l; !known {
			continue
		}
		if s.any = true; l.Leader >= 0 && (l.Leader != was.Leader || l.Epoch > was.Epoch+1) {
			s.elections, s.failovers = s.elections+1, xslices.AppendNew(s.failovers, l.At)
		}
		s.leaderless = s.leaderless || l.Leader < 0 || l.Epoch > was.Epoch+1 || l.Epoch < 0 // a change may lie between two requests
	}
	return s
}
