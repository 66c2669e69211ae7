package kafka

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/timers"
)

// Stop shuts the broker down cleanly: the controller moves its leaderships to other
// brokers, the logs are synced and closed, and the clean-shutdown marker is written
// (BrokerServer.shutdown).
//
// Until its start has ended, Kafka skips all of that and just exits. It has deleted the marker when it began to load its
// logs, so the next registration is unclean and removes the broker from every ELR.
func (b *Broker) Stop() {
	if b.stopping || b.stopped {
		return
	}
	b.stopping = true
	b.h.Logf(engine.Info, "broker %d is stopping", b.cfg.NodeID)
	if b.node == nil { // still reading the volumes: onVolumes ends the broker
		return
	}
	if !b.listening && !b.cfg.ControllerOnly && !b.settings.bool(configs.WeaknessesRepaired) {
		b.h.Probe("broker.stop.during-start")
		b.closing, b.openQueue = true, nil
		b.stopWork()
		b.leaveQuorum() // the controller of a combined node does shut down
		return
	}
	if b.settings.bool("controlled.shutdown.enable") && b.lifecycle.stop() {
		return // onMayStop follows
	}
	if b.lifecycle.awaitEpoch() {
		return // onMayStop follows
	}
	b.onMayStop("the broker served no partitions yet")
}

// onMayStop continues the shutdown when the broker is not needed any more, or when further
// waiting is useless.
func (b *Broker) onMayStop(why string) {
	if b.lifecycle.state == ShuttingDown {
		return
	}
	b.h.Logf(engine.Info, "controlled shutdown: %s", why)
	b.stopWork()
	b.closeMoves()
}

// stopWork ends the requests to other nodes and the periodic tasks.
func (b *Broker) stopWork() {
	b.lifecycle.end()
	b.heartbeats.Close()
	b.isrChanges.channel.Close()
	b.forwards.Close()
	for len(b.fetchers) > 0 {
		f := b.fetchers[0]
		f.fetcher.Close()
		f.link.close()
		b.fetchers = b.fetchers[1:]
	}
	b.h.StopTimer(&b.isrTimer)
	b.stopPeriodicTasks()
}

// closeMoves ends the moves to other log directories for this incarnation. It continues
// when no log is being exchanged.
func (b *Broker) closeMoves() {
	all := b.whenAll(b.closeLogs)
	for _, p := range b.parts.list {
		if p.future != nil {
			all.add()
			p.future.close(all.done)
		}
	}
	all.done()
}

// stillClean reports whether the log of a partition is not open yet, and needs no recovery: it is new, or its volume had
// a clean-shutdown marker at boot.
func (b *Broker) stillClean(p *hosted) bool {
	return p.phase == opening && p.vol != nowhere && (p.created || b.volumes[p.vol].clean >= 0)
}

// closeLogs syncs and closes all open logs at the same time, and continues when the last
// one is closed. If a log cannot be closed, its volume gets no clean-shutdown marker. If a
// log is just being opened on a clean volume, closeLogs is called again when it is open
// (onOpened). Logs that still wait to be opened are not changed.
func (b *Broker) closeLogs() {
	b.openQueue = nil
	b.mayClose = b.removingMarkers || slices.ContainsFunc(b.parts.list, func(p *hosted) bool { return b.stillClean(p) && p.log != nil })
	if b.mayClose {
		return
	}
	b.closing = true
	clean := make([]bool, len(b.volumes))
	all := b.whenAll(func() { b.closeVolumes(clean) })
	for i := range b.volumes {
		clean[i] = !b.volumes[i].offline
	}
	for _, p := range b.parts.list {
		for _, f := range p.kept {
			if f.v.clean < 0 { // this incarnation has not recovered it
				b.h.Probe("broker.stop.unrecovered-log")
				clean[f.v.id] = false
			}
		}
		if p.phase != online && p.phase != recovered {
			if p.vol != nowhere && !b.stillClean(p) { // still being recovered: the marker would be wrong
				clean[p.vol] = false
			}
			continue
		}
		if p.part != nil {
			p.part.Close()
		}
		all.add()
		vol := p.vol
		p.log.Close(func(err error) {
			if err != nil {
				clean[vol] = false
			}
			all.done()
		})
	}
	all.done()
}

// closeVolumes writes the checkpoints of the closed logs, then the clean-shutdown markers,
// and leaves the quorum.
func (b *Broker) closeVolumes(clean []bool) {
	if b.cfg.ControllerOnly { // no partitions
		b.markClean(clean)
		return
	}
	all := b.whenAll(func() { b.markClean(clean) })
	for i := range b.volumes {
		all.add()
		b.writeAll(&b.volumes[i], func(*checkpoint) bool { return true }, all.done)
	}
	all.done()
}

func (b *Broker) markClean(clean []bool) {
	all := b.whenAll(b.leaveQuorum)
	epoch := b.markerEpoch()
	for i := range b.volumes {
		if clean[i] && !b.volumes[i].offline && epoch >= 0 {
			all.add()
			b.files.replace(b.volumes[i].id, cleanShutdownFile, encodeCleanShutdown(epoch), func(error) { all.done() })
		}
	}
	all.done()
}

// markerEpoch returns the broker epoch for the clean-shutdown markers, -1 if there must be
// none. Logs that this incarnation has not opened are as clean as at boot.
func (b *Broker) markerEpoch() int64 {
	switch l := &b.lifecycle; {
	case !b.caughtUp && l.previous < 0:
		return -1
	case l.epoch < 0:
		return l.previous
	default:
		return l.epoch
	}
}

// leaveQuorum stops the quorum member and ends the incarnation. It waits only for a
// limited time, because the other voters can also elect a leader without a resignation.
func (b *Broker) leaveQuorum() {
	exit := func() {
		if !b.stopped {
			b.stopped = true
			b.h.Logf(engine.Info, "broker %d has stopped", b.cfg.NodeID)
			b.h.Exit(nil)
		}
	}
	b.stopTimer.Class, b.stopTimer.Fire = timers.ControlledShutdown, exit
	b.h.SetTimer(&b.stopTimer, b.h.Now().Add(leaveLimit))
	b.node.Stop(exit)
}

const leaveLimit = 5 * clock.Second
