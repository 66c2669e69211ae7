package kafka

import (
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// env gives partitions access to their broker.
type env struct{ b *Broker }

var _ replica.Env = env{}

func (b *Broker) env() replica.Env { return env{b} }

// partitionEnv is the env of one partition. It knows the configs without a look-up.
type partitionEnv struct {
	env
	p *hosted
}

// Settings implements replica.Env.
func (e partitionEnv) Settings(view.TP) replica.Settings { return e.p.conf.replica }

// Host implements replica.Env.
func (e env) Host() engine.Host { return e.b.h }

// Host implements replica.Env. A partition measures only the lag of its followers.
func (e partitionEnv) Host() engine.Host { return e.b.peers }

// Settings implements replica.Env.
func (e env) Settings(tp view.TP) replica.Settings { return e.b.topicConfig(tp.Topic).replica }

// Eligible implements replica.Env.
func (e env) Eligible(tp view.TP, broker int32) (epoch int64, ok bool) {
	br, p := e.b.image.Broker(broker), e.b.image.TopicByID(tp.ID).Partition(tp.Partition)
	if br == nil {
		return -1, false
	}
	if br.Active() && p != nil && !br.DirOnline(p) { // Partition.isReplicaIsrEligible ignores log directories
		return br.Epoch, e.b.imitates(view.Weakness{Kind: weakness.OfflineFollower, TP: tp, Replica: broker})
	}
	return br.Epoch, br.Active()
}

// Rack implements replica.Env.
func (e env) Rack(broker int32) string {
	if br := e.b.image.Broker(broker); br != nil && br.Rack != nil && !br.Fenced {
		return *br.Rack
	}
	return ""
}

// BrokerEpoch implements replica.Env.
func (e env) BrokerEpoch() int64 { return e.b.lifecycle.epoch }

// Damaged implements replica.Env.
func (e env) Damaged(tp view.TP, offset int64, err error) {
	if p := e.b.parts.get(tp.ID, tp.Partition); p != nil {
		e.b.onCorruption(p, offset, err)
	}
}

// LowerCheckpoint implements replica.Env.
func (e env) LowerCheckpoint(tp view.TP, _ int64, done func()) bool {
	p := e.b.parts.get(tp.ID, tp.Partition)
	return p != nil && e.b.lowerCheckpoint(p, done)
}

// StoreStart implements replica.Env.
func (e env) StoreStart(tp view.TP, done func()) {
	p := e.b.parts.get(tp.ID, tp.Partition)
	if p == nil {
		done()
		return
	}
	p.log.WhenStartSaved(func() { e.b.storeStart(&e.b.volumes[p.vol], done) })
}

// StoredStart implements replica.Env.
func (e env) StoredStart(tp view.TP) int64 {
	p := e.b.parts.get(tp.ID, tp.Partition)
	if p == nil {
		return -1
	}
	return max(p.log.StartOnDisk(), min(e.b.volumes[p.vol].checkpoints.start.get(p.dir), p.log.Start()))
}
