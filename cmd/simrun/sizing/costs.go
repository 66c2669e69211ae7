package sizing

import "fmt"

// Costs is the CPU time of all brokers together for a write with acks=all. The zero value stands for trialCosts.
type Costs struct {
	Target            string  // of simrun bench
	PerBatch, PerByte float64 // seconds
	Replicas          int     // of the measurement
	Bound             bool    // they are an upper bound: the benchmark had no CPU times
}

// trialCosts were measured with batches of 16 and 128 KiB on three of Trial's brokers, on AMD EPYC.
var trialCosts = Costs{PerBatch: 0.00032, PerByte: 3.2e-9, Replicas: 3}

// perByte returns the seconds for a byte that a broker receives or sends. In the measurement each replica has received a batch,
// and the leader has sent it to each follower. The estimate gives each such transfer the same cost, also those to consumers.
func (c Costs) perByte(batch float64) float64 {
	if c == (Costs{}) {
		c = trialCosts
	}
	return (c.PerBatch/batch + c.PerByte) / float64(2*c.Replicas-1)
}

// origin says where the costs are from.
func (c Costs) origin() string {
	if c == (Costs{}) {
		return "The costs are those of Trial's brokers without TLS; Apache Kafka may need several times as much (see --costs). They were measured with three replicas"
	}
	text := fmt.Sprintf("The costs are those of %s in simrun bench: %.2g ms for each batch and %.3g s for each GB. ", c.Target, c.PerBatch*1e3, c.PerByte*1e9)
	if c.Bound {
		text += "They are an upper bound: the benchmark had no CPU times, so all --costs-cores of all brokers count as busy, although its one producer may have been the limit. "
	}
	return text + fmt.Sprintf("They were measured with replication factor %d", c.Replicas)
}
