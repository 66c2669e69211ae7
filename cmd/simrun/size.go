package main

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/bench"
	"trial/cmd/simrun/sizing"
	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/text/amount"
	"trial/sim/report"
)

// sizeCommand computes how large a cluster has to be.
type sizeCommand struct {
	write, peak, peakFor, consumer, producer, record, batch string
	retention, segment, segmentTime                         string
	measuredCores                                           int
	disk, diskSpeed, link, costs, target                    string
	groups, replicas, maxDisks, cores                       int
	now                                                     int
	json, only                                              bool
}

func newSize() *cobra.Command {
	s, defaults := &sizeCommand{}, sizing.DefaultLoad()
	cmd := &cobra.Command{
		Use:   "size",
		Short: "Compute how many partitions, brokers and disks a load needs",
		Long: `size computes the smallest cluster that handles your peak load, even with one
broker down, and names the limiting resource. It then simulates that cluster,
scaled down to at most 9 brokers, and kills a broker. The exit status is 1 if
records wait a second or more, or if the consumers keep falling behind.

--costs takes the CPU cost from a simrun bench result that includes the
workloads acks-all and large-batches. For a running cluster that is only an
upper bound, because all its cores count as busy.

Give a rate in stored bytes, after compression, or in records of size --record:
50MB/s, 2TB/day, 5000records/s, 20Mrecords/day. Every size needs a unit: 1KB is
1,000 bytes, 1KiB is 1,024, 10Gbit/s is 1.25GB/s.

` + assumptionsText("Assumptions with the default flags, and [what depends on them]:", defaults.Assumptions(), cli.LineWidth),
		Example: `  simrun size --write 1GB/s --consumer 50MB/s --record 1KB --retention 7d
  simrun size --write 20MB/s --groups 3 --disk 500GB --link 1Gbit/s
  simrun size --write 2TB/day --peak 3x
  simrun size --write 500records/s --peak 2000records/s --consumer 200ms`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return s.run(cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&s.write, "write", "", "average total write rate, as in `50MB/s`, 2TB/day or 5000records/s")
	f.StringVar(&s.peak, "peak", "", "peak write `rate`, or a multiple such as 3x")
	f.StringVar(&s.peakFor, "peak-for", "1h", "how long a peak lasts")
	f.IntVar(&s.groups, "groups", defaults.Groups, "consumer groups that read everything")
	f.StringVar(&s.consumer, "consumer", "50MB/s", "throughput of one consumer: a rate, or the time per record, as in 200ms")
	f.StringVar(&s.producer, "producer", "", "maximum write rate per partition, if its keys or your producers limit it")
	f.StringVar(&s.record, "record", "1KB", "size of a record")
	f.StringVar(&s.batch, "batch", "16KiB", "average size of a record batch (the producers' metric batch-size-avg)")
	f.StringVar(&s.retention, "retention", "7d", "how long records are kept")
	f.StringVar(&s.segment, "segment", "1GiB", "size of a segment (segment.bytes)")
	f.StringVar(&s.segmentTime, "segment-time", "7d", "time after which a segment is closed (segment.ms)")
	f.IntVar(&s.replicas, "replicas", defaults.Replicas, "replicas of each partition")
	f.StringVar(&s.disk, "disk", "4TB", "size of a disk")
	f.StringVar(&s.diskSpeed, "disk-speed", "250MB/s", "write throughput of a disk")
	f.IntVar(&s.maxDisks, "max-disks", 12, "maximum disks per broker")
	f.StringVar(&s.link, "link", "10Gbit/s", "network link of a broker")
	f.IntVar(&s.cores, "cores", 16, "processor cores of a broker")
	f.StringVar(&s.costs, "costs", "", "take the processor time from this JSON `result` of simrun bench")
	f.IntVar(&s.measuredCores, "costs-cores", 0, "the cores of a broker of the running cluster in --costs (default: --cores)")
	f.StringVar(&s.target, "costs-of", "", "the `name` of the target in --costs (default: the first one)")
	f.IntVar(&s.now, "partitions", 0, "current partition count, to show how many keys would move")
	f.BoolVar(&s.only, "no-simulation", false, "only compute")
	f.BoolVar(&s.json, "json", false, "print JSON")
	return cmd
}

// mostPartitionsToday limits --partitions.
const mostPartitionsToday = 10_000_000

// size reads the flags and computes the answer.
func (s *sizeCommand) size() (sizing.Size, error) {
	l := sizing.Load{Groups: s.groups, Replicas: s.replicas, Retention: amount.DefaultRetention()}
	m := sizing.Machine{MaxDisks: s.maxDisks, Cores: s.cores}
	if s.write == "" {
		return sizing.Size{}, usagef("size needs --write, the total write rate, as in --write 50MB/s")
	}
	rate := func(text string) (float64, error) { return amount.ParseRate(text, l.Record) }
	speed := func(text string) (float64, error) { return amount.ParseRate(text, 0) }
	millis := func(text string) (float64, error) {
		seconds, err := amount.ParseSpan(text)
		return 1000 * seconds, err
	}
	for _, v := range []struct {
		flag, text string
		to         *float64
		parse      func(string) (float64, error)
	}{ // rates need --record, and --peak needs --write
		{"record", s.record, &l.Record, amount.ParseBytes}, {"batch", s.batch, &l.Batch, amount.ParseBytes},
		{"write", s.write, &l.Write, rate}, {"producer", s.producer, &l.Producer, rate},
		{"peak", s.peak, &l.Peak, func(text string) (float64, error) { return amount.ParsePeak(text, l.Write, l.Record) }},
		{"consumer", s.consumer, &l.Consumer, func(text string) (float64, error) { return amount.ParseSpeed(text, l.Record) }},
		{"peak-for", s.peakFor, &l.PeakFor, amount.ParseSpan}, {"retention", s.retention, &l.Retention.Ms, millis},
		{"segment", s.segment, &l.Retention.SegmentBytes, amount.ParseBytes}, {"segment-time", s.segmentTime, &l.Retention.SegmentMs, millis},
		{"disk", s.disk, &m.Disk, amount.ParseBytes}, {"disk-speed", s.diskSpeed, &m.DiskSpeed, speed}, {"link", s.link, &m.Link, speed},
	} {
		if v.text == "" && (v.flag == "peak" || v.flag == "producer") {
			continue
		}
		var err error
		if *v.to, err = v.parse(v.text); err != nil {
			return sizing.Size{}, usagef("--%s: %w", v.flag, err)
		}
	}
	if s.now < 0 || s.now > mostPartitionsToday {
		return sizing.Size{}, usagef("--partitions %d: a topic has at least 1, and at most %s", s.now, group(mostPartitionsToday))
	}
	var err error
	if l.Costs, err = s.readCosts(); err != nil {
		return sizing.Size{}, err
	}
	out, err := sizing.Of(l, m)
	if err != nil {
		return out, input.Wrong(err)
	}
	return out, nil
}

func (s *sizeCommand) readCosts() (none sizing.Costs, err error) {
	if s.costs == "" && (s.target != "" || s.measuredCores != 0) {
		return none, usagef("--costs-of and --costs-cores need --costs with a result of simrun bench")
	} else if s.measuredCores < 0 {
		return none, usagef("--costs-cores must be 1 or more")
	} else if s.costs == "" {
		return none, nil
	}
	result, err := bench.Read(s.costs)
	if err != nil {
		return none, usagef("--costs: %w", err)
	}
	costs, err := result.Costs(s.target, cmp.Or(s.measuredCores, max(s.cores, 1)))
	if err != nil {
		return none, usagef("--costs %s: %w", s.costs, err)
	}
	return sizing.Costs(costs), nil
}

func (s *sizeCommand) run(cmd *cobra.Command) error {
	size, err := s.size()
	if err != nil {
		return err
	}
	var sim *sizing.Simulated
	if !s.only {
		r, err := size.Simulate(1)
		if err != nil {
			return fmt.Errorf("the simulated cluster: %w", err)
		}
		sim = &r
	}
	if s.json {
		b, _ := json.Marshal(sizeResult(&size, sim)) // cannot fail: it has only strings and numbers
		fmt.Fprintf(cmd.OutOrStdout(), "%s\n", b)
	} else {
		s.print(cli.NewScreen(cmd.OutOrStdout()), &size, sim)
	}
	if sim != nil && !sim.Holds() {
		return cli.ErrVerdict
	}
	return nil
}

// sizeJSON is the answer. Its field names must not change, because users parse them.
type sizeJSON struct {
	Partitions int                `json:"partitions"`
	Brokers    int                `json:"brokers"`
	Disks      int                `json:"disksPerBroker"`
	Consumers  int                `json:"consumersPerGroup"`
	Limit      string             `json:"limit"`
	Shares     map[string]float64 `json:"shares"`
	Holds      *bool              `json:"simulationHolds,omitempty"`
	FailoverMs int64              `json:"failoverMs,omitempty"` // the longest time without a leader in the simulation
	Problem    string             `json:"problem,omitempty"`    // why the simulated cluster does not carry the load
	RefillS    int64              `json:"refillSeconds"`        // the least time to copy all replicas of a broker

	Controllers int                 `json:"controllers"`
	Survives    bool                `json:"availableWithoutOneBroker"`
	Write       float64             `json:"bytesPerSecond"`
	Peak        float64             `json:"peakBytesPerSecond"`
	Assumptions []report.Assumption `json:"assumptions"`
	Simulated   *sizing.Model       `json:"simulated,omitempty"`
	Changes     []string            `json:"simulationChanges,omitempty"` // what was scaled down
}

func sizeResult(z *sizing.Size, sim *sizing.Simulated) sizeJSON {
	o := sizeJSON{Partitions: z.Partitions, Brokers: z.Brokers, Disks: z.Disks, Consumers: z.Consumers, Limit: z.Limit, Shares: map[string]float64{}}
	for i := range z.Needs {
		o.Shares[z.Needs[i].Name] = z.Needs[i].Share()
	}
	o.Controllers, o.Survives, o.Write, o.Peak, o.Assumptions = sizing.Controllers, z.Load.Replicas > 1, z.Load.Write, z.Load.Peak, sizeAssumptions(z, sim)
	_, refill := z.Refill()
	o.RefillS = int64(min(refill, 1e18))
	if sim != nil {
		holds := sim.Holds()
		o.Holds, o.FailoverMs, o.Problem = &holds, sim.Failover.Ms(), sim.Problem
		o.Simulated, o.Changes = &sim.Model, z.Changes(&sim.Model)
	}
	return o
}

// sizeAssumptions returns the assumptions of the computation, and of the simulation if there was one.
func sizeAssumptions(z *sizing.Size, sim *sizing.Simulated) []report.Assumption {
	if sim == nil {
		return z.Load.Assumptions()
	}
	return append(z.Load.Assumptions(), sizing.SimulationAssumption())
}
