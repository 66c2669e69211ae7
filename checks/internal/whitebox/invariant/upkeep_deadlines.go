package invariant

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/timers"
	"trial/internal/xslices"
)

// upkeep is the state for the deadlines of periodic work: preferred leaders, retention and compaction.
type upkeep struct {
	elections []overdueElection

	next       int // counts the scans; each checks one replica, because it lists the files of that log
	brokers    map[int]*logWorker
	logs       map[logOn]*logWork
	configured clock.Instant // when a node last applied a config
	// sizesUnknown: files may be preallocated, or configs of the log cleaner have changed.
	sizesUnknown bool
}

// overdueElection is an election of a preferred leader that the records of a controller below an offset must contain.
type overdueElection struct {
	p         *partition
	by        int
	epoch     int32 // of the controller
	end       int64
	regOffset int64
	since     clock.Instant
}

// logWorker is a broker that has started its periodic tasks.
type logWorker struct {
	incarnation engine.Incarnation
	since       clock.Instant
	cleanedAt   clock.Instant // when it last completed a compaction
}

type logOn struct {
	p    *partition
	node int
}

// logWork is the work that a replica waits for. A time is when the checker first found it due; 0: it is not.
type logWork struct {
	start     int64 // log start offset at that time
	oldest    int64 // base offset of the first segment file at that time
	expired   clock.Instant
	dirty     clock.Instant
	cleanedTo int64 // the highest offset up to which the log was compacted
}

func (u *upkeep) log(p *partition, n int) *logWork {
	w := u.logs[logOn{p, n}]
	if w == nil {
		if u.logs == nil {
			u.logs = map[logOn]*logWork{}
		}
		w = &logWork{}
		u.logs[logOn{p, n}] = w
	}
	return w
}

func (c *Checker) onBrokerServes(n int) {
	if c.upkeep.brokers == nil {
		c.upkeep.brokers = map[int]*logWorker{}
	}
	c.upkeep.brokers[n] = &logWorker{incarnation: c.nodes[n].incarnation, since: c.now}
}

func (c *Checker) onLogCleaned(n int, f *view.LogCleaned) {
	w := c.upkeep.log(c.part(&f.TP), n)
	w.cleanedTo = max(w.cleanedTo, f.To)
	if b := c.upkeep.brokers[n]; b != nil {
		b.cleanedAt = c.now
	}
}

func (u *upkeep) onConfigSet(now clock.Instant, f *view.ConfigSet) {
	u.configured = now
	u.sizesUnknown = u.sizesUnknown || strings.HasSuffix(f.Name, "preallocate") || strings.HasPrefix(f.Name, "log.cleaner.")
}

// notePreferred notes which preferred leaders the active controller must have elected when it appends other records
// (QuorumController, electPreferred).
func (c *Checker) notePreferred(n int, f *view.ControllerImage) {
	node := &c.nodes[n]
	if c.active.epoch != f.Epoch || node.halted() || strings.EqualFold(node.static["auto.leader.rebalance.enable"], "false") {
		return
	}
	limit := clock.Ms(c.staticMs(n, "leader.imbalance.check.interval.seconds", 1000, 300_000)) + deadlineSlack
	if limit <= deadlineSlack || c.now < c.active.since.Add(limit) || len(c.parts) > maxElections {
		return
	}
	for _, p := range c.parts {
		g := &p.reg
		if !g.known || g.leader < 0 || g.leader == g.replicas[0] || !has(g.isr, g.replicas[0]) || !c.mayLead(p, g.replicas[0]) {
			continue
		}
		c.r.v12.Evaluated++
		since := max(p.changedAt, c.active.since, node.since)
		known := slices.ContainsFunc(c.upkeep.elections, func(o overdueElection) bool { return o.p == p && o.epoch == f.Epoch })
		if !known && c.now > c.late.Deadline(node.id, timers.LeaderBalance, since.Add(limit), deadlineSlack) {
			c.upkeep.elections = append(c.upkeep.elections, overdueElection{p, n, f.Epoch, f.Offset, g.offset, since})
		}
	}
}

// maxElections is the number of preferred leaders that a controller elects at a time (MAX_ELECTIONS_PER_IMBALANCE).
const maxElections = 1000

// checkPreferred checks V12 when the metadata below an offset is committed and applied.
func (c *Checker) checkPreferred(applied int64) {
	c.upkeep.elections = slices.DeleteFunc(c.upkeep.elections, func(o overdueElection) bool {
		if o.end > applied {
			return false
		}
		if i := c.meta.committedAt(o.end - 1); i < c.meta.committed.Len() && c.meta.committed.At(i).LeaderEpoch == o.epoch && o.p.reg.offset == o.regOffset {
			c.r.v12.Fail(-1, c.now, []string{o.p.name}, "n%d, active controller of epoch %d, has not made n%d the leader of %s, although this preferred replica has been in the ISR since %v",
				c.id(o.by), o.epoch, o.p.reg.replicas[0], o.p.name, o.since)
			o.p.changedAt = c.now
		}
		return true
	})
}

// closedSegment is a segment that is not the active one, and that has only records below the high watermark.
type closedSegment struct {
	base, end int64
	file      checks.FileRef
}

// checkLogUpkeep checks V12 for retention and compaction, for the next replica.
func (c *Checker) checkLogUpkeep() {
	u := &c.upkeep
	if c.disk == nil || len(c.parts) == 0 {
		return
	}
	u.next++
	p := c.parts[u.next%len(c.parts)]
	if !p.reg.known {
		return
	}
	n := c.node(p.reg.replicas[u.next/len(c.parts)%len(p.reg.replicas)])
	r, node, b := p.rep(n), &c.nodes[n], u.brokers[n]
	retains := p.cleaned == nil && (p.topic.Retention.BySize || p.topic.Retention.ByTime && p.topic.Retention.Time < clock.Duration(c.now))
	if !retains && p.cleaned == nil {
		return
	}
	w := u.log(p, n)
	if w.start != r.start || !r.open || b == nil || b.incarnation != node.incarnation || node.halted() || node.writesSlowly(c.now) || r.damaged() || r.wiped || !p.lossless() {
		w.start, w.expired, w.dirty = r.start, 0, 0
		return
	}
	from := max(b.since, node.since, node.slowUntil.Add(slowOperation), u.configured, r.copiedAt)
	if retains {
		c.checkRetention(n, p, w, from)
	} else {
		c.checkCompaction(n, p, w, max(from, b.cleanedAt))
	}
}

// segmentFiles describes the files of a replica.
type segmentFiles struct {
	closed  []closedSegment // without those below the log start offset
	size    int64           // of the log
	deleted int64           // size of the segments below the log start offset that still exist
	oldest  int64           // base offset of the first file
}

func (c *Checker) segmentFiles(n int, p *partition) (s segmentFiles) {
	r, last := p.rep(n), closedSegment{base: -1}
	for _, f := range c.disk.FilesIn(c.id(n), p.name) {
		_, base, ok := bytes.SplitPath(f.Path)
		if !ok || r.volume != 0 && f.Volume+1 != r.volume {
			continue
		}
		if last.base < 0 {
			s.oldest = base
		}
		if last.end = base; base <= r.start {
			s.deleted, s.size = s.deleted+s.size, 0
		} else if last.base >= 0 && base <= r.hw {
			s.closed = append(s.closed, last)
		}
		last, s.size = closedSegment{base: base, file: f}, s.size+f.Size
	}
	return s
}

// olderThan reports whether all records of a segment are certainly older than so many milliseconds, by every clock.
// Facts have timestamps only for the batches of idempotent producers. One of these often saves reading the file.
func (c *Checker) olderThan(n int, p *partition, s closedSegment, ms int64) bool {
	latest := c.cfg.EpochMs + c.now.Ms() - c.cfg.ClockSkew.Ms() - ms
	if b, there := batchAt(p.rep(n).log, s.end-1); there {
		if o := p.origin(b); o != nil && o.producer.ID >= 0 && o.producer.TimestampMs >= latest {
			return false
		}
	}
	old := false
	bytes.Headers(c.disk.Read(c.id(n), s.file), func(h bytes.Header) bool {
		old = h.MaxTimestamp >= 0 && h.MaxTimestamp < latest // without timestamps the age of the file counts
		return old
	})
	return old
}

// config returns a topic config of topicConfigs, as a broker must use it now; missing if it is not valid.
func (c *Checker) config(n int, p *partition, name string, missing int64) int64 {
	i := slices.Index(view.TopicConfigNames[:], name)
	if v, known := c.effective(n, p.topic.Name, c.nodes[n].applied, &topicConfigs[i]); known {
		return v
	}
	return missing
}

// overdueSince sets since to the time at which work became due, and reports whether the work is late.
func (c *Checker) overdueSince(since *clock.Instant, due bool, n int, class engine.TimerClass, from clock.Instant, limit clock.Duration) bool {
	c.r.v12.Evaluated++
	if !due {
		*since = 0
		return false
	}
	if *since == 0 || *since < from {
		*since = c.now
	}
	return c.now > c.late.Deadline(c.id(n), class, since.Add(limit), limit)
}

// checkRetention checks that the first segment is deleted when retention.ms or retention.bytes requires it
// (UnifiedLog.deleteOldSegments). One check of the broker may find the log in a truncation, so the limit is two.
func (c *Checker) checkRetention(n int, p *partition, w *logWork, from clock.Instant) {
	files := c.segmentFiles(n, p)
	list, size := files.closed, files.size
	if files.oldest != w.oldest { // the broker is still removing the files of segments that expired earlier; a truncation waits for that
		w.oldest, w.expired = files.oldest, 0
	}
	ms, most := c.config(n, p, "retention.ms", -1), c.config(n, p, "retention.bytes", -1)
	due := len(list) > 0 && c.config(n, p, "cleanup.policy", 0) == policyDelete &&
		(most >= 0 && size-list[0].file.Size >= most && c.sizesKnown(n, p) || ms >= 0 && ms < math.MaxInt32 && c.olderThan(n, p, list[0], ms))
	limit := 2*clock.Ms(c.staticMs(n, "log.retention.check.interval.ms", 1, 300_000)) + deadlineSlack
	if c.overdueSince(&w.expired, due, n, timers.LogRetention, from, limit) {
		c.subject = subject{node: c.id(n)}
		c.r.v12.Fail(-1, c.now, p.where(list[0].base), "n%d has not deleted the segment of %s with the offsets [%d,%d), although retention.ms=%d or retention.bytes=%d has required that since %v (limit: %v)",
			c.id(n), p.name, list[0].base, list[0].end, ms, most, w.expired, limit)
		c.subject, w.expired = subject{}, 0
	}
}

func (c *Checker) sizesKnown(n int, p *partition) bool {
	return !c.upkeep.sizesUnknown && c.config(n, p, "preallocate", 1) == 0
}

// compactionTime is the time limit for one unthrottled compaction of a log. It includes the preceding checkpoint.
// A broker with many segments gets segmentTime for each, because each needs several syncs.
const (
	compactionTime = 10 * clock.Second
	segmentTime    = 250 * clock.Millisecond
)

// checkCompaction checks that the log cleaner completes a compaction, of any log, while this one is dirty enough
// (LogCleanerManager.grabFilthiestCompactedLog). It skips logs with transactions, which limit the dirty part.
func (c *Checker) checkCompaction(n int, p *partition, w *logWork, from clock.Instant) {
	node := &c.nodes[n]
	ratio, set := c.configs.at(configKey{true, p.topic.Name, "min.cleanable.dirty.ratio"}, node.applied)
	if !set {
		if ratio, set = node.static["log.cleaner.min.cleanable.ratio"]; !set {
			ratio = "0.5"
		}
	}
	least, err := strconv.ParseFloat(ratio, 64)
	if err != nil || len(p.txns.open)+len(p.txns.marked) > 0 || !c.sizesKnown(n, p) || c.config(n, p, "cleanup.policy", 0)&policyCompact == 0 ||
		node.static["log.cleaner.io.max.bytes.per.second"] != "" || node.static["log.cleaner.threads"] == "0" || node.static["log.cleaner.enable"] == "false" {
		w.dirty = 0
		return
	}
	files := c.segmentFiles(n, p)
	lag := c.config(n, p, "min.compaction.lag.ms", math.MaxInt32)
	clean, dirty := files.deleted, int64(0) // Kafka counts all segments below the first dirty offset (LogToClean.cleanBytes)
	for _, s := range files.closed {
		if s.base < max(w.cleanedTo, p.rep(n).start) {
			clean += s.file.Size
		} else if lag == 0 || c.olderThan(n, p, s, lag) {
			dirty += s.file.Size
		} else {
			break
		}
	}
	percent := 100 * dirty / max(clean+dirty, 1)
	limit := 2*clock.Ms(c.staticMs(n, "log.cleaner.backoff.ms", 1, 15_000)) + compactionTime
	if !c.overdueSince(&w.dirty, percent > int64(100*least)+10, n, timers.LogCleaner, from, limit) {
		return
	}
	all := c.disk.Files(c.id(n))
	segments := clock.Duration(xslices.Count(all, func(f checks.FileRef) bool { return strings.HasSuffix(f.Path, ".log") }))
	if c.now.Sub(w.dirty) <= segments*segmentTime {
		return
	}
	moves := func(f checks.FileRef) bool { return strings.Contains(f.Path, "-future/") } // the cleaner skips a log that moves to another volume
	if !slices.ContainsFunc(all, moves) {
		c.subject = subject{node: c.id(n)}
		c.r.v12.Fail(-1, c.now, []string{p.name}, "n%d has compacted no log since %v, although %d %% of %s are dirty and min.cleanable.dirty.ratio is %s (limit: %v)",
			c.id(n), w.dirty, percent, p.name, ratio, limit)
		c.subject = subject{}
	}
	w.dirty = 0
}
