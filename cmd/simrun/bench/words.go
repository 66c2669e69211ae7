package bench

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"trial/internal/text/phrase"
)

// Figure writes a number with three significant digits, or all before the point. It is "" for 0, which is not known.
func Figure(x float64) string {
	if !(x > 0) {
		return ""
	}
	return strconv.FormatFloat(x, 'f', min(max(0, 2-int(math.Floor(math.Log10(x*1.0005)))), 4), 64)
}

// Range writes the lowest and the highest value in a unit, if they differ.
func (c Cell) Range(unit float64) string {
	if c.Min == c.Max {
		return ""
	}
	return Figure(c.Min/unit) + "-" + Figure(c.Max/unit)
}

// Setting says how the figures were measured.
func (r *Result) Setting() string {
	return fmt.Sprintf("Medians of %s of %g s on %s (%s). Unless a workload says otherwise, it has %d partitions with %d replicas, acks=1, "+
		"records of %d bytes and batches of %d KiB.", phrase.Count(r.Rounds, "measurement"), r.Seconds, phrase.Count(r.Machine.Cores, "core"),
		cmp.Or(r.Machine.Processor, r.Machine.System), partitions, brokers, valueBytes, batchBytes>>10)
}

// busy is the share of the machine above which other processes make the figures doubtful.
const busy = 0.2

// limitedByClients returns the workloads in which the clients needed more CPU time than the brokers of a target.
func (r *Result) limitedByClients() (names []string) {
	for _, w := range r.Workloads {
		if slices.ContainsFunc(r.Cells(w.Name, BrokerCPU), func(c Cell) bool { return r.Cell(w.Name, ClientCPU, c.Target).Median > c.Median }) {
			names = append(names, w.Name)
		}
	}
	return names
}

// Notes returns what a reader of the figures must know.
func (r *Result) Notes() (notes []string) {
	var verified int64
	var loads []float64
	for _, s := range r.Samples {
		verified, loads = verified+s.Verified, append(loads, s.OtherLoad)
	}
	if len(r.Targets) > 1 {
		notes = append(notes, "Ratios are to "+r.Targets[0].Name+".")
	}
	if verified > 0 {
		count := strconv.FormatInt(verified, 10)
		if verified >= 1e6 {
			count = Figure(float64(verified)/1e6) + " million"
		}
		notes = append(notes, count+" records were read and verified.")
	}
	if slices.ContainsFunc(r.Rows, func(row Row) bool { return row.Metric == Memory }) {
		notes = append(notes, "Memory is the peak of all brokers during a measurement. It includes what they have kept from earlier workloads.")
	}
	for _, t := range r.Targets {
		switch {
		case t.Kind == kindFloor:
			notes = append(notes, t.Name+" is no broker: three processes only receive, check, append and pass on the same batches.")
		case t.Kind == kindCluster:
			notes = append(notes, fmt.Sprintf("%s is %s, with %s. The cores named above are those of the clients.", t.Name, t.Source, phrase.Count(t.Brokers, "broker")))
			if t.Brokers < brokers {
				notes = append(notes, fmt.Sprintf("Its partitions have only %s.", phrase.Count(t.Brokers, "replica")))
			}
		}
	}
	if names := r.limitedByClients(); names != nil {
		notes = append(notes, "The clients used more CPU time than the brokers of a target in "+strings.Join(names, ", ")+
			". These rates understate differences between brokers: compare the CPU time, or the raw workloads.")
	}
	for _, t := range r.Targets {
		if share := r.loadInLatency(t.Name); share > saturated {
			notes = append(notes, fmt.Sprintf("In latency, %s and the clients used %.0f %% of this machine, so records also waited for a core. "+
				"A lower --rate shows the latency without that.", t.Name, 100*share))
		}
	}
	if len(loads) > 0 && median(loads) > busy {
		notes = append(notes, fmt.Sprintf("Other processes used %.0f %% of this machine, so rates may be too low and latencies too high.", 100*median(loads)))
	}
	if slices.ContainsFunc(r.Samples, func(s Sample) bool { return s.Seconds < r.Seconds/4 }) {
		notes = append(notes, "Some measurements reached --disk in less than a quarter of their time.")
	}
	if slices.ContainsFunc(r.Samples, func(s Sample) bool { return s.LatencyMs != nil && s.Records < enoughLatencies }) {
		notes = append(notes, fmt.Sprintf("A measurement of latency had fewer than %d records, too few for its high percentiles. Raise --for or --rate.", enoughLatencies))
	}
	if r.Interrupted {
		notes = append(notes, "The benchmark was interrupted, so measurements are missing.")
	} else if slices.ContainsFunc(r.Samples, func(s Sample) bool { return len(r.samples(s.Workload, s.Target)) < r.Rounds }) {
		notes = append(notes, "Some figures are from fewer measurements, because one has failed.")
	}
	return notes
}

// enoughLatencies is the number of records that the 99.9th percentile needs.
const enoughLatencies = 1000

// saturated is the share of the machine above which a latency is mostly the time in queues.
const saturated = 0.8

// loadInLatency returns the share of the machine that a target and the clients have used while its latency was measured.
func (r *Result) loadInLatency(target string) float64 {
	var used, available float64
	for _, s := range r.Samples {
		if s.Target == target && s.LatencyMs != nil {
			used, available = used+s.BrokerCPU+s.ClientCPU, available+s.Seconds*float64(r.Machine.Cores)
		}
	}
	if available == 0 {
		return 0
	}
	return used / available
}
