package kafka

import (
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// With a write for each caller, the queue of a slow disk would grow without a limit.
func TestCallersThatWaitForACheckpointShareOneWrite(t *testing.T) {
	const callers = 20
	c := single(t)
	c.createTopic("t", 1, 1)
	b := c.broker(1)
	v := &b.volumes[0]
	offset, writes, served := int64(0), 0, 0
	v.checkpoints.hw.offsetOf = func(*hosted) int64 { offset++; return offset }
	c.refuse(1, func(op *engine.DiskOp) error {
		if op.NewPath == format.HighWatermarks {
			writes++
		}
		return nil
	})
	for range callers {
		b.writeCheckpoint(v, &v.checkpoints.hw, func() { served++ })
	}
	c.Until("all callers are served", clock.Second, func() bool { return served == callers })
	if writes != 2 {
		t.Errorf("%d writes, want one for the first caller and one for the others", writes)
	}
}

// A broker may end after it has deleted a log, and before it has changed its checkpoints.
func TestANewLogDoesNotInheritTheRecoveryPointOfADeletedOne(t *testing.T) {
	c := single(t)
	c.restartAfter(func() {
		c.Volume(1, 0).WriteFile(format.RecoveryPoints, encodeCheckpoint(map[string]int64{"t-0": 50}))
	})
	c.up()
	c.createTopic("t", 1, 1)
	if got := checkpointIn(c.file(1, 0, format.RecoveryPoints))["t-0"]; got != 0 {
		t.Errorf("the empty log has the recovery point %d", got)
	}
}
