// Package ask (internal) has the requests that find out what a Kafka-compatible broker offers. simrun check sends them over sockets, and the
// first run of a described engine sends them in the simulator.
//
// # Invariants
//
//   - each function makes one attempt; the caller retries, by its own clock
//   - an error has the broker's own message, if there is one
//
// Not here: connections (host/clients, sim/brokers/firstrun), what is left out because of a response.
package ask

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/text/phrase"
)

// Versions has a version for each of some requests: the newest that a broker has, or the oldest that a feature needs.
type Versions map[kmsg.Key]int16

// Has reports whether the broker has this version of a request, or a later one.
func (v Versions) Has(key kmsg.Key, version int16) bool {
	most, known := v[key]
	return known && most >= version
}

// Lacks says which of the needed versions the brokers do not have; "" if they have all.
func (v Versions) Lacks(all ...Versions) string {
	needed := Versions{}
	for _, some := range all {
		for key, version := range some { // unordered: each entry is changed alone
			needed[key] = max(needed[key], version)
		}
	}
	var list []string
	for _, key := range slices.Sorted(maps.Keys(needed)) {
		switch {
		case v.Has(key, needed[key]):
		case needed[key] == 0:
			list = append(list, key.Name())
		default:
			list = append(list, fmt.Sprintf("%s v%d", key.Name(), needed[key]))
		}
	}
	if list == nil {
		return ""
	}
	return "the brokers lack " + phrase.List(list, "and")
}

// What the workloads need.
var (
	ForRecords     = Versions{kmsg.Produce: 3, kmsg.Fetch: 4, kmsg.ListOffsets: 1, kmsg.Metadata: 0}
	ForIdempotence = Versions{kmsg.InitProducerID: 0}
	ForGroups      = Versions{kmsg.FindCoordinator: 0, kmsg.JoinGroup: 1, kmsg.SyncGroup: 0, kmsg.Heartbeat: 0, kmsg.OffsetCommit: 2, kmsg.OffsetFetch: 1}
	// ForTransactions has KIP-360. Without it a late request can count for the next transaction.
	ForTransactions = Versions{kmsg.FindCoordinator: 1, kmsg.InitProducerID: 3, kmsg.AddPartitionsToTxn: 0, kmsg.EndTxn: 0, kmsg.ListOffsets: 2}
	// ForExactlyOnce has KIP-447, which fences the transactions of former group members.
	ForExactlyOnce = Versions{kmsg.AddOffsetsToTxn: 0, kmsg.TxnOffsetCommit: 3, kmsg.OffsetFetch: 7}
)
