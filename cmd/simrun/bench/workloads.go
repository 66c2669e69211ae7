package bench

import (
	"fmt"
	"slices"
	"strings"

	"trial/client"
	"trial/internal/kafka/record"
)

// Workload is one row of the benchmark.
type Workload struct {
	Name, Does string

	run                  func(*measurement) error
	producers, consumers int
	replicas             int
	acks                 client.Acks
	size                 int  // bytes of a value
	batch                int  // batch.size
	many                 bool // it has Options.Partitions, and each record goes to the next one
	codec                record.Codec
	transaction          int  // records in each; 0 without transactions
	raw                  bool // it sends prepared batches, so the floor has it, too
}

// The settings of a workload that names no others. partitions and size are those of LinkedIn's benchmark of 2014.
const (
	brokers    = 3
	partitions = 6
	valueBytes = 100
	batchBytes = 16 << 10
	inFlight   = 5 // requests on a connection
)

// The workloads from which Costs follow.
const (
	smallBatches = "acks-all"
	largeBatches = "large-batches"
)

// Workloads returns all workloads, in the order in which they run.
func Workloads() []*Workload {
	const all = client.AcksAll
	produce, consume := (*measurement).produce, (*measurement).consume
	list := []*Workload{
		{Name: "one-replica", Does: "one producer, no replication", run: produce, replicas: 1},
		{Name: "acks-1", Does: "one producer", run: produce},
		{Name: smallBatches, Does: "one idempotent producer, acks=all", run: produce, acks: all},
		{Name: largeBatches, Does: "acks=all, batches of 128 KiB", run: produce, acks: all, batch: 128 << 10},
		{Name: "three-producers", Does: "three producers", run: produce, producers: 3},
		{Name: "raw-produce", Does: "prepared requests instead of a producer", run: (*measurement).rawProduce, raw: true},
		{Name: "raw-acks-all", Does: "prepared requests, acks=all", run: (*measurement).rawProduce, raw: true, acks: all},
		{Name: "one-consumer", Does: "one consumer", run: consume, consumers: 1},
		{Name: "three-consumers", Does: "three consumers with two partitions each", run: consume, consumers: 3},
		{Name: "raw-fetch", Does: "fetch requests instead of a consumer", run: (*measurement).rawFetch},
		{Name: "both", Does: "a producer and a consumer at once", run: produce, consumers: 1},
		{Name: "10B", Does: "records of 10 bytes", run: produce, size: 10},
		{Name: "1kB", Does: "records of 1 kB", run: produce, size: 1_000},
		{Name: "10kB", Does: "records of 10 kB", run: produce, size: 10_000},
		{Name: "100kB", Does: "records of 100 kB", run: produce, size: 100_000},
		{Name: "growth", Does: "no replication, while the log grows to --disk", run: (*measurement).grow, replicas: 1},
		{Name: "partitions", Does: "--partitions partitions, batches of 1 KiB", run: produce, many: true, batch: 1 << 10},
		{Name: "transactions-100", Does: "transactions of 100 records", run: produce, acks: all, transaction: 100},
		{Name: "transactions-10000", Does: "transactions of 10,000 records", run: produce, acks: all, transaction: 10_000},
		{Name: "lz4", Does: "acks=all, compression.type=lz4", run: produce, acks: all, codec: record.LZ4},
		{Name: "zstd", Does: "acks=all, compression.type=zstd", run: produce, acks: all, codec: record.Zstd},
		{Name: "latency", Does: "end to end, --rate records a second, acks=all", run: (*measurement).latency, acks: all, consumers: 1},
	}
	for _, w := range list {
		for _, field := range []struct {
			value *int
			usual int
		}{{&w.producers, 1}, {&w.replicas, brokers}, {&w.size, valueBytes}, {&w.batch, batchBytes}} {
			if *field.value == 0 {
				*field.value = field.usual
			}
		}
		if w.acks != all {
			w.acks = client.AcksLeader
		}
	}
	return list
}

// describe returns Does with the values of the flags that it names.
func (w *Workload) describe(o *Options) string {
	return strings.NewReplacer("--partitions", fmt.Sprint(o.Partitions), "--rate", fmt.Sprint(o.Rate), " to --disk", "").Replace(w.Does)
}

// perBatch returns how many records fit into a batch without compression.
func (w *Workload) perBatch() int { return max(1, (w.batch-record.HeaderBytes)/w.storedSize()) }

// storedSize returns about the bytes of a record in a batch.
func (w *Workload) storedSize() int { return w.size + 10 }

// choose returns the workloads with these names, or all.
func choose(names []string) ([]*Workload, error) {
	all := Workloads()
	var known []string
	for _, w := range all {
		known = append(known, w.Name)
	}
	if names == nil {
		return all, nil
	} else if len(names) == 0 {
		names = []string{""}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("--workloads: unknown workload %q; choose from %s", name, strings.Join(known, ", "))
		}
	}
	return slices.DeleteFunc(all, func(w *Workload) bool { return !slices.Contains(names, w.Name) }), nil
}

// bySize are the workloads that differ only in the size of their records. Each has ten times the size of the one before.
var bySize = []string{"10B", "acks-1", "1kB", "10kB", "100kB"}
