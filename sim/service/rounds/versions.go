package rounds

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/run"
	"trial/sim/verdict"
)

// OldRequests names the requests for which Trial's brokers closed the connections of a service, or returns false. The client gets no
// error code, and a pass proves little: a service whose commits never arrive cannot commit too early. Callers add the remedy.
func OldRequests(stage *run.Stage, name string, machines []string) (gap verdict.Shortfall, has bool) {
	var old []string
	for _, machine := range machines {
		old = xslices.Union(old, RemovedVersions(run.TapOf(stage).UseOf(machine).Oldest))
	}
	if len(old) == 0 || run.EngineOf(stage) != nil {
		return gap, false
	}
	return verdict.Shortfall{Code: "client-too-old", Subject: "old requests of " + name,
		Text: fmt.Sprintf("%s sent %s, which Kafka 4 rejects by closing the connection (KIP-896)", name, phrase.List(old, "and"))}, true
}

// RemovedVersions returns those of the sent requests that are too old for Trial's brokers.
func RemovedVersions(sent map[kmsg.Key]int16) (list []string) {
	for _, key := range slices.Sorted(maps.Keys(sent)) {
		if version := sent[key]; version >= 0 && version < kafka.OldestVersion(int16(key)) {
			list = append(list, fmt.Sprintf("%s v%d", key.Name(), version))
		}
	}
	return list
}
