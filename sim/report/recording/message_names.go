package recording

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/cluster/plan"
)

// MessageName returns Kafka's name for a message class of the fault syntax: "Metadata response" for metadata-answer.
func MessageName(class string) string {
	name, isResponse := strings.CutSuffix(class, plan.AnswerSuffix)
	i := slices.IndexFunc(plan.RequestClasses, func(c plan.HoldClass) bool { return c.Name == name })
	switch {
	case name == plan.ReplicationClass:
		name = "replica Fetch"
	case name == plan.QuorumFetchClass:
		name = "metadata Fetch"
	case i >= 0 && name != plan.HeartbeatClass: // that class spans several APIs
		name = kmsg.NameForKey(plan.RequestClasses[i].Key)
	}
	if isResponse {
		return name + " response"
	}
	return name + " request"
}
