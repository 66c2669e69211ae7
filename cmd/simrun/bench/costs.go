package bench

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Costs is the CPU time of all brokers together for a write with acks=all.
type Costs struct {
	Target            string
	PerBatch, PerByte float64 // seconds
	Replicas          int
	// Bound reports that the CPU time is not known. The costs are then those of brokers whose cores were all busy.
	Bound bool
}

// Costs returns the costs of a target, from two sizes of batches. Without a name it takes the first target. cores are those of
// a broker; they count only if the result has no CPU times.
func (r *Result) Costs(name string, cores int) (c Costs, err error) {
	targets := slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool { return t.Kind == kindFloor })
	i := slices.IndexFunc(targets, func(t Target) bool { return t.Name == cmp.Or(name, t.Name) })
	if i < 0 {
		var names []string
		for _, t := range targets {
			names = append(names, t.Name)
		}
		return c, fmt.Errorf("it has no such cluster (the floor is no cluster); its clusters are: %s", cmp.Or(strings.Join(names, ", "), "none"))
	}
	t := targets[i]
	var bytes, seconds [2]float64 // of one batch
	for k, workload := range []string{smallBatches, largeBatches} {
		var sizes, times []float64
		for _, s := range r.samples(workload, t.Name) {
			cpu := s.BrokerCPU
			if cpu == 0 {
				cpu, c.Bound = s.Seconds*float64(cores)*float64(t.Brokers), true
			}
			if s.Batches > 0 && s.Bytes > 0 && s.Replicas > 0 && cpu > 0 {
				sizes, times, c.Replicas = append(sizes, float64(s.Bytes)/float64(s.Batches)), append(times, cpu/float64(s.Batches)), s.Replicas
			}
		}
		if sizes == nil {
			return c, fmt.Errorf("it lacks the workload %s on %s; measure with --workloads %s,%s", workload, t.Name, smallBatches, largeBatches)
		}
		bytes[k], seconds[k] = median(sizes), median(times)
	}
	// The line goes through the cost of the small batches. Noise must not make one of its parts negative.
	if c.PerByte = seconds[0] / bytes[0]; bytes[1] > bytes[0] {
		c.PerByte = min(c.PerByte, max(0, (seconds[1]-seconds[0])/(bytes[1]-bytes[0])))
	}
	c.Target, c.PerBatch = t.Name, max(0, seconds[0]-c.PerByte*bytes[0])
	return c, nil
}
