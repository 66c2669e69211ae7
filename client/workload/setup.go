package workload

import (
	"strconv"

	"trial/client"
	"trial/clock"
)

const codeTopicExists = 36

// SetupSettings are the settings of the topics that a setup client creates. A config that is zero is not
// set.
type SetupSettings struct {
	Replicas      int
	MinISR        int  // min.insync.replicas
	Unclean       bool // unclean.leader.election.enable
	SegmentBytes  int  // segment.bytes
	SegmentMs     int  // segment.ms
	FlushMessages int  // flush.messages
	MaxMessage    int  // max.message.bytes
}

// topicSetup creates the main topics, one after the other. The other clients wait until their metadata
// has them.
type topicSetup struct {
	adminBase
	cfg  SetupSettings
	next int
}

func (w *topicSetup) begin() {
	if w.finished() {
		return
	}
	name := TopicName(w.next)
	done := w.invoke("create " + name)
	spec := client.TopicSpec{Name: name, Partitions: int32(w.common.Partitions), Replicas: int16(w.cfg.Replicas), Configs: w.settings()}
	w.a.CreateTopic(spec, func(r client.AdminReply) {
		done(r)
		if r.Err == nil || r.Code == codeTopicExists {
			w.next++
		}
		w.after(w.jittered(100*clock.Millisecond), w.begin)
	})
}

// settings returns the topic configs of the plan.
func (w *topicSetup) settings() (list []client.ConfigChange) {
	add := func(name string, value int) {
		if value > 0 {
			list = append(list, client.ConfigChange{Name: name, Value: strconv.Itoa(value)})
		}
	}
	add("min.insync.replicas", w.cfg.MinISR)
	add("segment.bytes", w.cfg.SegmentBytes)
	add("segment.ms", w.cfg.SegmentMs)
	add("flush.messages", w.cfg.FlushMessages)
	add("max.message.bytes", w.cfg.MaxMessage)
	if w.cfg.Unclean {
		list = append(list, client.ConfigChange{Name: "unclean.leader.election.enable", Value: "true"})
	}
	return list
}

func (w *topicSetup) finished() bool { return w.next >= w.common.Topics }
