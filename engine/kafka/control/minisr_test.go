package control

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

// A leader that has not applied a larger min.insync.replicas may still advance its high
// watermark without a replica that it removes from the ISR. Until the leader has the new value,
// that replica must not enter the ELR.
func TestALargerMinISRCountsAfterTheLeaderHasAppliedIt(t *testing.T) {
	for _, c := range []struct {
		name  string
		kafka bool // the setting is off
		knows bool
		want  []int32 // the ELR
	}{{"not yet", false, false, nil}, {"it knows", false, true, ints(3)}, {"as Kafka", true, false, ints(3)}} {
		t.Run(c.name, func(t *testing.T) {
			w, ctl := office(t, func(cfg *Config) {
				cfg.ELR = true
				if !c.kafka {
					cfg.Settings = map[string]string{configs.AwaitedMinISR: "true"}
				}
			})
			cluster(ctl, 3)
			partition(ctl, image.Partition{Replicas: ints(1, 2, 3), ISR: ints(1, 2, 3), Leader: 1}, minISRConfig, "2")
			three := "3"
			w.ask(ctl, alterConf(image.ResourceTopic, "t", entry(minISRConfig, 0, &three)))
			ctl.sess.open(1)
			if c.knows {
				ctl.sess.of(1).metadataOffset = ctl.workingImage.Offset()
			}
			answered := false
			ctl.onAlterPartition(respondFunc(func(kmsg.Response) { answered = true }), alterReq(1, ctl.workingImage.Broker(1).Epoch, 0, 0, 1, 2))
			w.Reaches(clock.Second, func() bool { return answered })
			if p := ctl.workingImage.Partition("t", 0); !cmp.Equal(p.ISR, ints(1, 2)) || !cmp.Equal(nilIfEmpty(p.ELR), c.want) {
				t.Errorf("ISR %v, ELR %v; want an ELR of %v", p.ISR, p.ELR, c.want)
			}
		})
	}
}
