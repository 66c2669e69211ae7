package check

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/checks/history"
	"trial/client/ask"
	"trial/client/workload"
	"trial/clock"
	"trial/host/clients"
)

// readBack reads all partitions and committed offsets. It repeats that until the result is certainly up to date, or --wait
// has passed: the user's last fault may not have ended, and a deposed leader responds with a short log.
func (s *session) readBack(ctx context.Context) error {
	waiting, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	for _, id := range s.transactionalIDs() {
		_ = s.initProducer(waiting, id) // otherwise the read waits for the timeout of the transaction
	}
	for pause := 100 * time.Millisecond; ; pause *= 2 {
		if s.saved.Unreachable = s.reach(waiting); s.saved.Unreachable != "" {
			return nil
		}
		doubt, err := s.readOnce(ctx)
		if err != nil || doubt == "" {
			return err
		}
		select {
		case <-waiting.Done():
		case <-time.After(pause):
			_ = s.probe(waiting) // the next read shows whether it has helped
		}
		if waiting.Err() != nil {
			s.saved.Unreachable = s.reach(waiting)
			return nil
		}
	}
}

func (s *session) transactionalIDs() (ids []string) {
	if s.saved.has(transactions) {
		ids = append(ids, s.saved.Prefix+"x1")
	}
	if ids != nil && s.saved.has(groups) {
		ids = append(ids, s.saved.Prefix+"x2", s.saved.Prefix+"x3")
	}
	return ids
}

// reach waits until a broker knows the topics, and returns why none does. It tries even if --wait has passed.
func (s *session) reach(ctx context.Context) string {
	try := func(ctx context.Context) error {
		return clients.Retry(ctx, func() error {
			m, err := clients.Metadata(ctx, s.admin, false, s.topicNames()...)
			for i := 0; err == nil && i < len(m.Topics); i++ {
				err = ask.Refusal(m.Topics[i].ErrorCode, nil)
			}
			return err
		})
	}
	err := try(ctx)
	if errors.Is(err, clients.ErrSilent) {
		last, cancel := s.patience(s.reading, 2*time.Second)
		defer cancel()
		err = try(last)
	}
	switch {
	case err == nil:
		return ""
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return "topics of the check no longer exist: somebody has deleted them, or the cluster has lost its metadata"
	}
	return "the cluster is unreachable at the end: " + err.Error()
}

// readOnce returns finalRead.doubt.
func (s *session) readOnce(ctx context.Context) (doubt string, err error) {
	if err := s.pool.Do(func(clock.Instant) { s.tally.unread = false }); err != nil {
		return "", err
	}
	giveUp := s.Wait + time.Duration(s.records())*time.Millisecond/10 // for each partition
	committed := 0
	if s.saved.has(groups) || s.saved.has(transactions) {
		committed = workload.Both
	}
	c, err := s.start(readerName, fmt.Sprintf("dumper committed=%d give.up.ms=%d", committed, giveUp.Milliseconds()))
	if err != nil {
		return "", err
	}
	if err := s.pool.Await(ctx, func() bool { return c.Finished() || s.tally.unread }); err != nil && ctx.Err() == nil {
		return "", err
	}
	s.stop(0)
	err = s.pool.Do(func(clock.Instant) { doubt = s.saved.finalRead().doubt })
	return doubt, err
}

// finalRead is the last attempt to read everything.
type finalRead struct {
	client int32
	doubt  string // why it does not count; "" if it does
	parts  map[checks.Part]*partRead
}

// partRead is what the history knows of the end of a partition.
type partRead struct {
	known     int64          // the highest end that any response has shown before the read
	probed    *history.Event // the last record that was acknowledged after the workloads had ended, with its offset
	log       []history.RecordID
	ends      [2]*history.Event // of the reads with read_uncommitted and read_committed
	committed map[int32]int64   // by group: the last acknowledged offset
	final     map[int32]int64   // by group: the offset that was read
}

func (p *partRead) has(offset int64, id history.RecordID) bool {
	return offset >= 0 && offset < int64(len(p.log)) && p.log[offset] == id
}

func (f *finalRead) part(k checks.Part) *partRead {
	if f.parts[k] == nil {
		f.parts[k] = &partRead{committed: map[int32]int64{}, final: map[int32]int64{}}
	}
	return f.parts[k]
}

func (s *Saved) finalRead() *finalRead {
	f := &finalRead{parts: map[checks.Part]*partRead{}}
	for _, c := range s.Clients {
		if c.Name == readerName {
			f.client = c.ID
		}
	}
	open, offsets := map[int64]history.Event{}, map[int64][]history.Event{} // by operation, and by transaction
	for e := range s.History.All() {
		switch ok := e.Outcome == history.OK; e.Kind {
		case history.SendInvoked, history.ListInvoked, history.CommitInvoked:
			open[e.Op] = *e
		case history.SendDone, history.ListDone, history.CommitDone:
			if begun, found := open[e.Op]; found && ok {
				f.part(partOf(&begun)).acknowledged(begun, e, s.Ended)
			}
			delete(open, e.Op)
		case history.TxnOffsets:
			offsets[e.Txn] = append(offsets[e.Txn], *e)
		case history.TxnEndDone:
			for _, o := range offsets[e.Txn] {
				if ok && e.Commit {
					f.part(partOf(&o)).committed[o.Group] = o.Offset
				}
			}
			delete(offsets, e.Txn)
		case history.Delivered:
			p := f.part(partOf(e))
			p.known = max(p.known, e.Offset+1)
		case history.Fetched:
			p := f.part(partOf(e))
			p.known = max(p.known, e.Query)
		case history.Dumped, history.DumpEnd, history.CommittedDumpEnd, history.GroupOffset:
			if e.Client == f.client {
				f.part(partOf(e)).read(*e, 16*s.History.Len()+1<<20)
			}
		}
	}
	f.doubt = f.firstDoubt(s)
	return f
}

// firstDoubt goes through the partitions in the order of the read, which ends at the first one that fails.
func (f *finalRead) firstDoubt(s *Saved) string {
	steps := []func(*partRead, string) string{(*partRead).doubtOfLog}
	if s.has(groups) || s.has(transactions) {
		steps = append(steps, (*partRead).doubtOfCommitted, (*partRead).doubtOfOffsets)
	}
	for _, step := range steps {
		for _, t := range s.Topics {
			for n := range t.Partitions {
				if doubt := step(f.part(t.part(n)), fmt.Sprintf("%s-%d", t.Name, n)); doubt != "" {
					return doubt
				}
			}
		}
	}
	return ""
}

func (p *partRead) acknowledged(begun history.Event, done *history.Event, ended clock.Instant) {
	switch done.Kind {
	case history.CommitDone:
		p.committed[begun.Group] = begun.Offset
	case history.ListDone:
		p.known = max(p.known, done.Offset)
	case history.SendDone:
		if p.known = max(p.known, done.Offset+1); begun.At >= ended && begun.Acks == -1 && done.Offset >= 0 {
			probed := begun
			probed.Offset, p.probed = done.Offset, &probed
		}
	}
}

// read notes an event of the final read. The checkers report offsets that are not below limit.
func (p *partRead) read(e history.Event, limit int64) {
	switch e.Kind {
	case history.Dumped:
		if more := e.Offset - int64(len(p.log)); more >= 0 && e.Offset < limit {
			p.log = append(append(p.log, make([]history.RecordID, more)...), e.Record)
		}
	case history.DumpEnd:
		p.ends[0] = new(e)
	case history.CommittedDumpEnd:
		p.ends[1] = new(e)
	case history.GroupOffset:
		p.final[e.Group] = e.Offset
	}
}

// doubtOfLog accepts a log that ends too early only if it has a record that was acknowledged with acks=all after all others.
// A deposed leader cannot have that.
func (p *partRead) doubtOfLog(name string) string {
	switch end := p.ends[0]; {
	case end == nil:
		return name + " was not read"
	case end.Why != "":
		return fmt.Sprintf("%s cannot be read: %s", name, end.Why)
	case end.Offset < p.known && (p.probed == nil || !p.has(p.probed.Offset, p.probed.Record)):
		return fmt.Sprintf("%s ends at offset %d instead of %d, but it accepts no new records, so its leader may be out of date", name, end.Offset, p.known)
	}
	return ""
}

func (p *partRead) doubtOfCommitted(name string) string {
	switch end := p.ends[1]; {
	case end == nil:
		return name + " was not read with read_committed"
	case end.Why != "":
		return fmt.Sprintf("%s cannot be read with read_committed: %s", name, end.Why)
	case end.Offset < p.ends[0].Offset:
		return fmt.Sprintf("read_committed consumers of %s stop at offset %d of %d: a transaction is still open, and may hang", name, end.Offset, p.ends[0].Offset)
	}
	return ""
}

func (p *partRead) doubtOfOffsets(name string) string {
	for _, g := range slices.Sorted(maps.Keys(p.committed)) {
		if final, read := p.final[g]; !read {
			return fmt.Sprintf("the offsets of group g%d cannot be read", g)
		} else if final < p.committed[g] {
			return fmt.Sprintf("group g%d has offset %d of %s, but had committed %d: its coordinator is out of date, or has lost the last commits", g, final, name, p.committed[g])
		}
	}
	return ""
}
