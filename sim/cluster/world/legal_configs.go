package world

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/workload"
	"trial/engine/kafka/control/configs"
)

// legalTopicConfigs are the topic configs with an effect, each with its whole legal range, for the topics of requesters.
var legalTopicConfigs = func() (list []workload.LegalConfig) {
	for _, d := range configs.Topics() {
		if d.Name != configs.InternalSegmentBytes && (len(d.Synonyms) == 0 || configs.Broker(d.Synonyms[0].Name).Inert) {
			continue
		}
		c := workload.LegalConfig{Name: d.Name, Words: d.Words()}
		c.Least, c.Most = d.UsedRange()
		switch {
		case d.Name == "min.insync.replicas", d.Name == "unclean.leader.election.enable":
			continue // the fault budget depends on them
		case d.Name == "max.message.bytes", d.Name == configs.InternalSegmentBytes:
			c.Least = markerBytes // with less a transaction never ends, also in Kafka
		case d.Name == "compression.gzip.level":
			c.Least, c.Most = -1, 9
		case d.Type == kmsg.ConfigTypeDouble:
			c.Words = []string{"0", "0.01", "0.5", "1"}
		case d.Name == "retention.bytes": // all negative values mean the same
			c.Least = -2
		}
		list = append(list, c)
	}
	return list
}()

// markerBytes is the size of the batch of a transaction marker.
const markerBytes = 78
