package bench

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"trial/internal/file/textfile"
)

// format is the version of the JSON. Its field names must not change, because users parse them.
const format = 1

// Result is what a benchmark has measured.
type Result struct {
	Format      int           `json:"format"`
	Started     time.Time     `json:"started"`
	Machine     Machine       `json:"machine"` // of the clients, and of the brokers that the benchmark has started
	Seconds     float64       `json:"seconds"` // --for
	Rounds      int           `json:"rounds"`
	Interrupted bool          `json:"interrupted,omitempty"`
	Targets     []Target      `json:"targets"`
	Workloads   []Description `json:"workloads"`
	Rows        []Row         `json:"rows"` // they follow from the samples
	Samples     []Sample      `json:"samples"`
	Failures    []Failure     `json:"failures,omitempty"`
}

// Machine describes a computer.
type Machine struct {
	System    string `json:"system"`
	Processor string `json:"processor,omitempty"`
	Cores     int    `json:"cores"`
}

// Target describes a cluster.
type Target struct {
	Name      string `json:"name"`
	Kind      string `json:"kind"`   // trial, kafka, floor, or cluster for one that was already running
	Source    string `json:"source"` // the engine or the addresses
	Brokers   int    `json:"brokers"`
	Processes int    `json:"processes,omitempty"` // that the benchmark has started
}

// Description describes a workload.
type Description struct {
	Name       string `json:"name"`
	Does       string `json:"does"`
	ValueBytes int    `json:"valueBytes"`
}

// Sample is one measurement. CPU times and memory are 0 if they are not known.
type Sample struct {
	Workload string  `json:"workload"`
	Target   string  `json:"target"`
	Round    int     `json:"round"`
	Replicas int     `json:"replicas"`
	Records  int64   `json:"records"`
	Seconds  float64 `json:"seconds"`
	Verified int64   `json:"verifiedRecords"`
	Batches  int64   `json:"batches,omitempty"`     // that were written, without replicas
	Bytes    int64   `json:"storedBytes,omitempty"` // of these batches

	BrokerCPU float64 `json:"brokerCpuSeconds,omitempty"` // of all brokers
	ClientCPU float64 `json:"clientCpuSeconds,omitempty"`
	OtherLoad float64 `json:"otherLoad,omitempty"`   // the share of the machine that other processes and the kernel have used
	Memory    int64   `json:"memoryBytes,omitempty"` // the sum of the brokers' peak resident sizes

	CreatedMs  float64   `json:"createdMs,omitempty"`  // from CreateTopics until the metadata has all leaders and replicas
	WritableMs float64   `json:"writableMs,omitempty"` // until all replicas of each partition have a record
	LatencyMs  []float64 `json:"latencyMs,omitempty"`  // at percentiles
	Growth     []Point   `json:"growth,omitempty"`
}

// Point is the rate at which a log grew to a size.
type Point struct {
	Bytes float64 `json:"bytes"`
	Rate  float64 `json:"recordsPerSecond"`
}

// Failure is a measurement without figures.
type Failure struct {
	Workload string `json:"workload"`
	Target   string `json:"target"`
	Error    string `json:"error"`
}

// Row has one metric of one workload, for the targets that have it.
type Row struct {
	Workload string `json:"workload"`
	Metric   string `json:"metric"`
	Cells    []Cell `json:"cells"`
}

// Cell summarizes the rounds of one target.
type Cell struct {
	Target string  `json:"target"`
	Median float64 `json:"median"`
	Min    float64 `json:"min"`
	Max    float64 `json:"max"`
	Ratio  float64 `json:"ratio,omitempty"` // of its median to that of the first target; 0 if that has none
}

// The metrics.
const (
	Rate      = "recordsPerSecond"
	Bandwidth = "valueBytesPerSecond"
	BrokerCPU = "brokerCpuSecondsPerMillion"
	ClientCPU = "clientCpuSecondsPerMillion"
	Memory    = "memoryBytes"
)

// Times are the other metrics, all in milliseconds, with their titles.
var Times = []struct{ Metric, Title string }{
	{"createdMs", "until the metadata has the partitions"}, {"writableMs", "until each partition has a record"},
	{"p50Ms", "median latency"}, {"p99Ms", "99th percentile"}, {"p99.9Ms", "99.9th percentile"}, {"maxMs", "highest latency"},
}

// metrics returns the values of a sample. Those that it does not have are 0.
func (s *Sample) metrics(w *Description) map[string]float64 {
	m := map[string]float64{Memory: float64(s.Memory), "createdMs": s.CreatedMs, "writableMs": s.WritableMs}
	if len(s.LatencyMs) == len(percentiles) { // its rate is fixed
		for metric, percent := range map[string]float64{"p50Ms": 50, "p99Ms": 99, "p99.9Ms": 99.9, "maxMs": 100} {
			m[metric] = s.LatencyMs[slices.Index(percentiles, percent)]
		}
	} else if records := float64(s.Records); records > 0 && s.Seconds > 0 {
		m[Rate], m[Bandwidth] = records/s.Seconds, records*float64(w.ValueBytes)/s.Seconds
		m[BrokerCPU], m[ClientCPU] = 1e6*s.BrokerCPU/records, 1e6*s.ClientCPU/records
	}
	return m
}

func (r *Result) samples(workload, target string) (list []*Sample) {
	for i := range r.Samples {
		if s := &r.Samples[i]; s.Workload == workload && s.Target == target {
			list = append(list, s)
		}
	}
	return list
}

func (r *Result) summarize() {
	metrics := []string{Rate, Bandwidth, BrokerCPU, ClientCPU, Memory}
	for _, t := range Times {
		metrics = append(metrics, t.Metric)
	}
	r.Rows = []Row{}
	for _, w := range r.Workloads {
		for _, metric := range metrics {
			row := Row{Workload: w.Name, Metric: metric}
			for _, t := range r.Targets {
				var values []float64
				for _, s := range r.samples(w.Name, t.Name) {
					if v := s.metrics(&w)[metric]; v > 0 {
						values = append(values, v)
					}
				}
				if values != nil {
					row.Cells = append(row.Cells, Cell{Target: t.Name, Median: median(values), Min: slices.Min(values), Max: slices.Max(values)})
				}
			}
			for i := 1; i < len(row.Cells) && row.Cells[0].Target == r.Targets[0].Name; i++ {
				row.Cells[i].Ratio = row.Cells[i].Median / row.Cells[0].Median
			}
			if row.Cells != nil {
				r.Rows = append(r.Rows, row)
			}
		}
	}
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// Cells returns a row. It is empty if no target has the metric.
func (r *Result) Cells(workload, metric string) []Cell {
	if i := slices.IndexFunc(r.Rows, func(row Row) bool { return row.Workload == workload && row.Metric == metric }); i >= 0 {
		return r.Rows[i].Cells
	}
	return nil
}

// Cell returns one cell. Its figures are 0 if the target does not have the metric.
func (r *Result) Cell(workload, metric, target string) Cell {
	cells := r.Cells(workload, metric)
	if i := slices.IndexFunc(cells, func(c Cell) bool { return c.Target == target }); i >= 0 {
		return cells[i]
	}
	return Cell{}
}

// largestResult limits the file of a result.
const largestResult = 256 << 20

// Read reads a result from its JSON.
func Read(path string) (*Result, error) {
	text, err := textfile.ReadUTF8(path, "a result", largestResult)
	if err != nil {
		return nil, err
	}
	r := &Result{}
	if err := json.Unmarshal([]byte(text), r); err != nil {
		return nil, fmt.Errorf("%s is not a JSON result of simrun bench: %w", path, err)
	} else if r.Format == 0 || len(r.Targets) == 0 {
		return nil, fmt.Errorf("%s is not a JSON result of simrun bench: it lacks the format or the targets", path)
	} else if r.Format != format {
		return nil, fmt.Errorf("%s has format %d, which needs a newer simrun", path, r.Format)
	}
	r.summarize()
	return r, nil
}
