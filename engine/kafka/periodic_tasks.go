package kafka

import (
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// periodicTask is a periodic task of a running broker.
type periodicTask struct {
	setting  string // setting with the interval in milliseconds
	do       func(b *Broker)
	class    engine.TimerClass
	timer    engine.Timer
	interval clock.Duration // the interval with which it was armed
	delayed  bool           // its first run waits for log.initial.task.delay.ms, as all tasks of Kafka's LogManager do
}

func newPeriodicTasks() []*periodicTask {
	return []*periodicTask{
		{setting: "replica.high.watermark.checkpoint.interval.ms", class: timers.HighWatermarkCheckpoint, do: func(b *Broker) { b.writeEach(highWatermarks, func() {}) }},
		{setting: "log.flush.offset.checkpoint.interval.ms", class: timers.RecoveryPointCheckpoint, delayed: true, do: func(b *Broker) { b.writeEach(recoveryPoints, func() {}) }},
		{setting: "log.flush.start.offset.checkpoint.interval.ms", class: timers.LogStartOffsetCheckpoint, delayed: true, do: func(b *Broker) { b.writeEach(startOffsets, func() {}) }},
		{setting: "log.retention.check.interval.ms", class: timers.LogRetention, delayed: true, do: (*Broker).expireSegments},
		{setting: "log.cleaner.backoff.ms", class: timers.LogCleaner, do: func(b *Broker) { b.cleaner.start() }},
		{setting: "producer.id.expiration.check.interval.ms", class: timers.ProducerIDExpiration, do: (*Broker).expireProducers},
	}
}

func (b *Broker) startPeriodicTasks() {
	for _, c := range b.periodicTasks {
		if c.timer.Fire == nil {
			c.timer.Class, c.timer.Fire = c.class, func() { c.delayed = false; c.do(b); b.arm(c) }
			b.arm(c)
		}
	}
}

func (b *Broker) arm(c *periodicTask) {
	c.interval = b.pause(c)
	b.h.SetTimer(&c.timer, b.h.Now().Add(b.untilNextRun(c)))
}

const initialTaskDelay = "log.initial.task.delay.ms"

// untilNextRun returns how long a task waits. Kafka's first run is always after the initial delay, 30 s by default. If
// only a shorter interval is set, this engine starts after that interval, so that a short run reaches the task.
func (b *Broker) untilNextRun(c *periodicTask) clock.Duration {
	if !c.delayed {
		return b.pause(c)
	}
	if _, isSet := b.settings.set[initialTaskDelay]; isSet {
		return b.settings.ms(initialTaskDelay)
	}
	return min(b.pause(c), b.settings.ms(initialTaskDelay))
}

// taskWaitMs returns how long the work of the periodic task with an interval setting may still wait.
func (b *Broker) taskWaitMs(setting string) int64 {
	for _, c := range b.periodicTasks {
		if c.setting == setting && c.delayed {
			return max(b.number(setting), b.untilNextRun(c).Ms())
		}
	}
	return b.number(setting)
}

func (b *Broker) pause(c *periodicTask) clock.Duration {
	return max(clock.Ms(b.number(c.setting)), clock.Millisecond)
}

// rearmPeriodicTasks applies a changed interval immediately, not after the old one has
// passed.
func (b *Broker) rearmPeriodicTasks() {
	for _, c := range b.periodicTasks {
		if c.timer.Armed() && c.interval != b.pause(c) {
			b.arm(c)
		}
	}
}

func (b *Broker) stopPeriodicTasks() {
	for _, c := range b.periodicTasks {
		b.h.StopTimer(&c.timer)
	}
}

// expireSegments applies retention on every replica, leader or not
// (LogManager.cleanupLogs).
func (b *Broker) expireSegments() {
	for _, p := range b.parts.list {
		if p.phase == online {
			p.log.Expire(p.part.HW)
			b.forgetDeletedCorruption(p)
			if p.future != nil {
				p.future.log.Expire(p.part.HW)
			}
		}
	}
}

func (b *Broker) expireProducers() {
	after := b.number("producer.id.expiration.ms")
	for _, p := range b.parts.list {
		if p.phase != online {
			continue
		}
		if gone := p.log.ExpireProducers(after); len(gone) > 0 && b.h.Observed() {
			b.h.Emit(view.ProducersExpired{TP: p.tp, IDs: gone, NowMs: b.h.WallMs(), AfterMs: after, Appending: p.log.Next() != p.log.End()})
		}
	}
}
