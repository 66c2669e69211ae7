package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
)

// hosted is a partition with a replica on this broker, according to the committed
// image.
type hosted struct {
	tp           view.TP
	dir          string
	vol          engine.VolumeID // nowhere: its volume was offline at the start, or its name is taken
	phase        phase
	created      bool             // this incarnation created the directory
	lacksRecords bool             // the log ends below an offset in the checkpoints
	openingCost  int              // while it is being opened, see maxOpening
	reg          *image.Partition // the newest registration

	cleaned     int64 // the log is compacted up to this offset, -1 never
	uncleanable bool  // the log is corrupt: it is not compacted
	corruption  corruption
	log         *plog.Log // nil until the directory is ready
	part        *replica.Partition
	conf        *topicConf // set when part is
	traffic     *Traffic   // set when part is

	rename      string     // current name of a directory that must be renamed to dir
	kept        []foundAt  // directories of a replica that is nowhere: they may be outdated, and stay for the next start
	early       *foundDir  // the directory, if openEarly has opened it
	stray       bool       // at the end the directory is renamed as stray, not removed
	resume      foundAt    // a future log whose move was interrupted; v nil for none
	future      *futureLog // the log that is to replace this one, nil for none
	reportedDir image.UUID // the directory that the controller was informed of last

	shard *coord.Shard // coordinator of a partition of an internal topic, nil for none

	fetcher      *leaderFetcher // fetcher of the partition, nil for none
	fetcherEpoch int32          // the leader epoch in which it was added
}

type phase uint8

const (
	opening   phase = iota // directory and log are being created or recovered
	recovered              // openEarly has opened the log; part is nil until it has a role
	online                 // part serves requests
	failed                 // the volume is offline, or the name is taken: KAFKA_STORAGE_ERROR
	deleting               // no longer a replica; the directory is being removed
)

func (p phase) String() string {
	return [...]string{"opening", "recovered", "online", "failed", "deleting"}[p]
}

type topicIDPartition struct {
	id        image.UUID
	partition int32
}

// hostedSet contains the partitions of this broker in the order in which they were
// added, with an index by topic id.
type hostedSet struct {
	list    []*hosted
	byKey   map[topicIDPartition]*hosted
	blocked blockedDirs
	refused map[dirAt][]*hosted // replicas whose directory has a twin, by folded name
}

func newHostedSet() hostedSet {
	return hostedSet{byKey: map[topicIDPartition]*hosted{}, blocked: blockedDirs{}, refused: map[dirAt][]*hosted{}}
}

func (s *hostedSet) get(id image.UUID, partition int32) *hosted {
	return s.byKey[topicIDPartition{id, partition}]
}

func (s *hostedSet) add(p *hosted) {
	s.list = append(s.list, p)
	s.byKey[topicIDPartition{p.tp.ID, p.tp.Partition}] = p
}

func (s *hostedSet) remove(p *hosted) {
	delete(s.byKey, topicIDPartition{p.tp.ID, p.tp.Partition})
	if i := slices.Index(s.list, p); i >= 0 {
		s.list = slices.Delete(s.list, i, i+1)
	}
}

// host starts the replica of a partition. It uses an existing directory with the right
// topic id, or creates a new one, and opens the log.
func (b *Broker) host(tp view.TP, reg *image.Partition) {
	p := &hosted{tp: tp, dir: partitionDir(tp.Topic, tp.Partition), reg: reg, cleaned: -1}
	b.placeLog(p)
	b.parts.add(p)
	if p.vol == nowhere {
		p.phase = failed
		b.assignments.check(p)
		return
	}
	b.opening++
	b.whenFree(p.at(), func() { b.openHosted(p) })
}

// maxOpening limits the cost of the logs that are opened at the same time. A log that
// needs recovery costs more, because each recovery reads with a buffer of 1 MiB. The
// others mostly wait for syncs, which the disk handles for many logs at once.
const (
	maxOpening   = 128 * plainCost
	batchedCost  = 1 // trial.log.creation.batched
	plainCost    = 8
	recoveryCost = 4 * plainCost
)

func (b *Broker) createsInBatches() bool { return b.settings.bool(configs.BatchedLogCreation) }

func (b *Broker) openingCost(p *hosted) int {
	if p.created && b.createsInBatches() {
		return batchedCost
	}
	if p.created || p.vol != nowhere && b.volumes[p.vol].clean >= 0 {
		return plainCost
	}
	return recoveryCost
}

// openHosted creates the directory with its topic id, unless it exists, and opens the
// log in it. If too many logs are being opened, it waits.
func (b *Broker) openHosted(p *hosted) {
	if b.closing { // its records would not be synced before the clean-shutdown marker is written
		return
	}
	needsName := p.phase == opening && (p.created || p.rename != "")
	if at := p.at(); needsName && b.parts.blocked.await(at, at.isTwinOf, func() { b.openHosted(p) }) {
		return
	}
	if b.openingNow >= maxOpening || b.removingMarkers {
		b.openQueue = append(b.openQueue, func() { b.openHosted(p) })
		return
	}
	p.openingCost = b.openingCost(p)
	b.openingNow += p.openingCost
	if p.phase != opening {
		b.onOpened(p)
		return
	}
	if b.volumes[p.vol].offline {
		b.h.Probe("broker.dir.failed-before-open")
		b.onOpened(p) // it reports the replica as lost
		return
	}
	open := func(err error) {
		switch {
		case err == nil:
			b.openLog(p)
			return
		case errors.Is(err, engine.ErrExist):
			b.refuse(p)
		default:
			b.volumeOffline(p.vol, err)
		}
		b.onOpened(p)
	}
	switch {
	case p.created && b.hasCheckpoints(p.vol, p.dir):
		// The broker ended after it had deleted a log of the same name, and before it had changed the files.
		b.removeFromCheckpoints(p.vol, p.dir, func() { b.makeDir(p.vol, p.dir, p.tp.ID, open) })
	case p.created && b.createsInBatches():
		b.prepareDir(p.vol, p.dir, p.tp.ID, open)
	case p.created:
		b.makeDir(p.vol, p.dir, p.tp.ID, open)
	case p.rename != "":
		// An old high watermark must not apply to this log.
		b.removeFromCheckpoints(p.vol, p.dir, func() { b.files.rename(p.vol, p.rename, p.dir, open) })
	default:
		open(nil)
	}
}

// makeDir durably creates a partition directory with its topic id. It fails with engine.ErrExist, and changes
// nothing, if the name belongs to a twin.
func (b *Broker) makeDir(vol engine.VolumeID, dir string, id image.UUID, done func(error)) {
	b.files.mkdir(vol, dir, func(err error) {
		if err != nil {
			done(err)
			return
		}
		b.files.replace(vol, dir+"/"+partitionMetaFile, encodePartitionMeta(id), done)
	})
}

// prepareDir is like makeDir, but it syncs no directory. The log syncs both of them when it is opened, before it gets
// records. After a crash before that, the directory or its topic id may be missing, which is no error without records.
func (b *Broker) prepareDir(vol engine.VolumeID, dir string, id image.UUID, done func(error)) {
	b.files.do(engine.DiskOp{Kind: engine.OpMkdir, Volume: vol, Path: dir}, func(op *engine.DiskOp) {
		if op.Err != nil {
			done(op.Err)
			return
		}
		b.files.create(vol, dir+"/"+partitionMetaFile, encodePartitionMeta(id), done)
	})
}

func (b *Broker) openLog(p *hosted) {
	if b.closing { // the next start opens the log
		return
	}
	p.log = b.newLog(p, p.vol, p.dir)
	if b.h.Observed() {
		b.observe(p)
		b.h.Emit(view.LogOpening{TP: p.tp})
	}
	v := &b.volumes[p.vol]
	known := plog.Known{Rewrite: v.rewrite}
	if !p.created && p.rename == "" {
		p.cleaned = v.checkpoints.cleaned.get(p.dir)
		known.Clean, known.Cleaned = v.clean >= 0, p.cleaned
		known.Recovery, known.Start = max(v.checkpoints.recovery.get(p.dir), 0), max(v.checkpoints.start.get(p.dir), 0)
	}
	p.log.Open(known, func(err error) {
		if err != nil {
			b.volumeOffline(p.vol, fmt.Errorf("opening %s: %w", p.dir, err))
		} else {
			p.cleaned = min(p.cleaned, p.log.End())
		}
		b.capCheckpoint(p, func() { b.onOpened(p) })
	})
}

// newLog returns a log of a partition. If the log fails, its volume goes offline.
func (b *Broker) newLog(p *hosted, vol engine.VolumeID, dir string) *plog.Log {
	l := plog.New(b.h, vol, dir, b.topicConfig(p.tp.Topic).log)
	l.OnOffline(func(err error) { b.volumeOffline(vol, fmt.Errorf("%s: %w", dir, err)) })
	return l
}

// observe reports to the checkers how far the log is durable.
func (b *Broker) observe(p *hosted) {
	log := p.log
	log.OnSynced(func(end int64) {
		// Another volume may already have a new replica of the partition, or the copy that has replaced this log.
		if p.log != log {
			b.h.Probe("broker.replica.old-log-synced")
		} else if p.phase != deleting {
			b.h.Emit(view.LogSynced{TP: p.tp, End: end})
		}
	})
}

// onOpened is called when the log of a partition is open, or could not be opened.
func (b *Broker) onOpened(p *hosted) {
	b.opening--
	b.openingNow -= p.openingCost
	if b.stopped {
		return
	}
	switch {
	case p.phase == deleting:
		b.deleteHosted(p)
	case p.phase == opening && b.volumes[p.vol].offline:
		p.phase = failed
		b.assignments.check(p)
	case p.phase == opening && (!b.caughtUp || b.closing):
		p.phase = recovered
	case p.phase == opening:
		b.startServing(p)
	}
	b.openNext()
}

// openNext continues with whatever has waited for a log to be opened.
func (b *Broker) openNext() {
	if b.mayClose {
		b.closeLogs()
		return
	}
	if b.opening == 0 {
		b.takeRolesEarly()
		b.logRoles()
	}
	b.maybeReady()
	for len(b.openQueue) > 0 && b.openingNow < maxOpening {
		next := b.openQueue[0]
		b.openQueue = b.openQueue[1:]
		next()
	}
}

// startServing starts to serve a partition whose log is open, in the role that its
// registration contains.
func (b *Broker) startServing(p *hosted) {
	p.phase = online
	p.conf, p.traffic = b.topicConfig(p.tp.Topic), b.traffic.of(p)
	p.part = replica.New(partitionEnv{env{b}, p}, p.tp, b.cfg.NodeID, p.log)
	p.part.SetMutant(b.cfg.Mutant)
	p.log.OnStart(p.part.StartMoved)
	b.emitConfigsUsed(p)
	if v := &b.volumes[p.vol]; p.created || p.rename != "" {
		p.part.Opened(false, -1)
	} else {
		p.part.Opened(v.clean >= 0, v.checkpoints.hw.get(p.dir))
	}
	if p.log.Doubted() { // after a clean shutdown the controller assumes that the log is complete
		p.corruption = corruption{found: true, truncated: true, offset: p.log.End()}
	}
	if !b.mayClose {
		b.applyRegistration(p)
		b.newPartitions.add(p)
		b.resumeMove(p)
	}
}

// unhost ends the replica of a partition and removes its directory.
func (b *Broker) unhost(p *hosted) {
	was := p.phase
	b.removeFromFetcher(p)
	if p.part != nil {
		p.part.Remove()
	}
	p.stopCoordinator()
	b.parts.remove(p)
	p.phase = deleting
	if p.future != nil {
		p.future.cancel()
	}
	if at := p.resume; at.foundDir != nil && !at.v.offline { // the interrupted move has not continued yet
		b.discardDir(at.v.id, at.name)
	}
	switch was {
	case failed: // the next start handles the directories on the failed volume
		for _, f := range p.kept {
			if !f.v.offline {
				b.discardDir(f.v.id, f.name)
			}
		}
	case opening:
		b.blockDir(p.at())
	default:
		b.deleteHosted(p)
	}
}

func (b *Broker) deleteHosted(p *hosted) {
	switch {
	case p.log == nil && p.stray:
		b.renameAsStray(p.vol, p.early)
		return
	case p.log == nil: // the log was never opened
		if !p.created && !b.volumes[p.vol].offline { // a new topic with the same name would take over its records
			b.discardDir(p.vol, cmp.Or(p.rename, p.dir))
			if p.rename == "" {
				return // discardDir frees the name
			}
		}
		b.freeDir(p.at())
		return
	case p.stray:
		b.closeAsStray(p)
		return
	}
	b.deleteLog(p.log)
}

// deleteLog deletes a log with its directory and its checkpoint entries. Afterwards the
// name of the directory is free, or the volume is offline.
func (b *Broker) deleteLog(l *plog.Log) {
	at := dirAt{l.Volume(), l.Dir()}
	b.blockDir(at)
	l.Delete(func(err error) {
		if err != nil {
			b.volumeOffline(at.vol, fmt.Errorf("deleting %s: %w", at.name, err))
		}
		b.removeFromCheckpoints(at.vol, at.name, func() { b.freeDir(at) })
	})
}

// partitionsOffline marks every partition on a failed volume as failed, and ends every
// move to this volume.
func (b *Broker) partitionsOffline(vol engine.VolumeID) {
	for _, p := range b.parts.list {
		if p.vol == vol && p.phase != failed {
			b.removeFromFetcher(p)
			if p.log != nil {
				p.log.Fail(plog.ErrOffline)
			}
			if p.phase == online || p.phase == recovered {
				p.phase = failed
				if p.part != nil {
					p.part.MarkOffline()
				}
				p.stopCoordinator()
				b.assignments.check(p)
			}
		}
		if p.future != nil {
			p.future.volumeOffline(vol)
		}
	}
}
