package requests

import (
	"math"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// tame changes requests that would stop a broker or affect the state of other clients.
// Requests that change brokers are sent with ValidateOnly.
func tame(req kmsg.Request) {
	switch r := req.(type) {
	case *kmsg.AlterConfigsRequest:
		for i := range r.Resources {
			r.ValidateOnly = r.ValidateOnly || wide(r.Resources[i].ResourceType, r.Resources[i].ResourceName)
		}
	case *kmsg.IncrementalAlterConfigsRequest:
		for i := range r.Resources {
			r.ValidateOnly = r.ValidateOnly || wide(r.Resources[i].ResourceType, r.Resources[i].ResourceName)
		}
	case *kmsg.FetchRequest: // kmsg encodes tagged fields in every version
		if r.Version < 15 {
			r.ReplicaState.Default()
		}
		if r.Version < 12 {
			r.ClusterID = nil
		}
		for i := range r.Topics {
			for j := range r.Topics[i].Partitions {
				if r.Version < 18 {
					r.Topics[i].Partitions[j].HighWatermark = math.MaxInt64
				}
			}
		}
	case *kmsg.JoinGroupRequest: // the rebalance must not end between two requests
		r.RebalanceTimeoutMillis = RebalanceMs
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if r.RebalanceTimeoutMillis > 0 {
			r.RebalanceTimeoutMillis = RebalanceMs
		}
	case *kmsg.UpdateFeaturesRequest:
		r.ValidateOnly = true
		if r.Version == 0 { // this version has no ValidateOnly
			r.FeatureUpdates = nil
		}
	case *kmsg.AlterClientQuotasRequest:
		for _, e := range r.Entries {
			for i, c := range e.Entity {
				if c.Type == "ip" && c.Name != nil && *c.Name != "" { // Kafka would resolve a name
					e.Entity[i].Name = new("127.0.0.2")
				}
				r.ValidateOnly = r.ValidateOnly || c.Name == nil || c.Type == "ip"
			}
		}
	}
}

// RebalanceMs is the rebalance timeout of groups, and the session timeout of their members. In
// a slower sequence, differences may be caused by timing.
const RebalanceMs = 3000

// wide reports whether a config resource is shared by several clients.
func wide(t kmsg.ConfigResourceType, name string) bool {
	return t != kmsg.ConfigResourceTypeTopic || name == ""
}
