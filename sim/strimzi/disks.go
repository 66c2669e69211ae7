package strimzi

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/text/amount"
	"trial/sim/cluster/plan"
)

// The verdicts of JudgeDisks.
const (
	Fits    Word = "fits"    // retention keeps every volume below its size
	Fills   Word = "fills"   // a volume gets full
	Depends Word = "depends" // a write rate or the size of a volume is missing
)

const diskKey = "disk-space"

// DiskQuestion returns the check for disks filling up. [Cluster.Questions] doesn't include it, because JudgeDisks
// computes the answer without a run.
func DiskQuestion() Question { return Question{Key: diskKey, Name: "disk space"} }

// WriteRate is the rate at which producers write to a topic, after compression. With an empty Topic, it is the total
// for all topics that have no rate of their own.
type WriteRate struct {
	Topic          string
	BytesPerSecond float64
}

// stored is a topic as the question about disks needs it.
type stored struct {
	plan.Topic
	amount.Retention
	compacted bool    // no retention applies to it
	rate      float64 // of one partition; negative if it is not known
}

// storedTopics returns the topics with their effective retention and their rates.
func (c *Cluster) storedTopics(rates []WriteRate) []stored {
	topics := c.Topics
	if len(topics) == 0 {
		topics = c.topics()
	}
	look := configs.Lookup{Image: image.Empty(), Node: -1, Static: (&plan.Plan{Settings: c.Settings}).BrokerSettings()}
	var out []stored
	for _, t := range topics {
		text := func(name string) string {
			return cmp.Or(plan.ConfigValue(t.Configs, name), look.Inherited(configs.Topic(name)).Value)
		}
		number := func(name string) float64 { return float64(configs.Whole(text(name))) }
		s := stored{Topic: t, rate: -1, compacted: !slices.Contains(configs.List(text("cleanup.policy")), "delete"), Retention: amount.Retention{
			Ms: number("retention.ms"), Bytes: number("retention.bytes"), SegmentMs: number("segment.ms"), SegmentBytes: number("segment.bytes"),
			DelayMs: float64(c.whole("log.retention.check.interval.ms", 300_000)) + number("file.delete.delay.ms"),
		}}
		const inherited = -2 // the default of local.retention.*
		if text(remoteStorage) == "true" && number("local.retention.ms") != inherited {
			s.Ms = number("local.retention.ms")
		}
		if text(remoteStorage) == "true" && number("local.retention.bytes") != inherited {
			s.Bytes = number("local.retention.bytes")
		}
		if s.compacted { // only the active segment is known
			s.Ms, s.Bytes = 0, 0
		}
		for _, r := range rates {
			if r.Topic == t.Name {
				s.rate = r.BytesPerSecond / float64(t.Partitions)
			}
		}
		out = append(out, s)
	}
	for _, r := range slices.Backward(rates) {
		if r.Topic == "" {
			return withRest(out, r.BytesPerSecond)
		}
	}
	return out
}

// withRest divides a rate among the partitions of the topics that have none.
func withRest(topics []stored, rate float64) []stored {
	partitions := 0.0
	for i := range topics {
		if topics[i].rate < 0 {
			partitions += float64(topics[i].Partitions)
		}
	}
	topics = slices.Clone(topics)
	for i := range topics {
		if topics[i].rate < 0 {
			topics[i].rate = rate / partitions
		}
	}
	return topics
}

// disk is a volume of a broker, with the number of replicas of each topic on it.
type disk struct {
	pod      string
	volume   volume
	replicas []float64
	count    float64
}

// placedPartitions is the number of partitions of a topic that disks places one by one. With more, each stands for several.
const placedPartitions = 1200

// disks places the replicas as Kafka does: in turn on the racks, on the brokers of a rack, and on the volumes of a broker.
func (c *Cluster) disks(topics []stored, zones int) (all []*disk) {
	type broker struct {
		rack  string
		disks []*disk
		count float64
	}
	var brokers []*broker
	for _, m := range c.Members(zones) {
		if m.Pool.Roles == plan.ControllerOnly {
			continue
		}
		b, volumes := &broker{rack: m.Pod}, c.podsOf(m.Pool).volumes
		if c.Rack {
			b.rack = m.Zone
		}
		for i := range m.Pool.Storage {
			d := &disk{pod: m.Pod, replicas: make([]float64, len(topics))}
			if i < len(volumes) {
				d.volume = volumes[i]
			}
			b.disks, all = append(b.disks, d), append(all, d)
		}
		brokers = append(brokers, b)
	}
	inRack := map[string]float64{}
	for k := range topics {
		n := min(topics[k].Partitions, placedPartitions)
		weight := float64(topics[k].Partitions) / float64(n)
		for range n {
			free, used := slices.Clone(brokers), map[string]int{}
			for range min(int(topics[k].Replicas), len(brokers)) {
				b := slices.MinFunc(free, func(a, b *broker) int {
					return cmp.Or(used[a.rack]-used[b.rack], cmp.Compare(inRack[a.rack], inRack[b.rack]), cmp.Compare(a.count, b.count))
				})
				d := slices.MinFunc(b.disks, func(a, b *disk) int { return cmp.Compare(a.count, b.count) })
				free = slices.DeleteFunc(free, func(o *broker) bool { return o == b })
				used[b.rack]++
				inRack[b.rack] += weight
				b.count += weight
				d.count += weight
				d.replicas[k] += weight
			}
		}
	}
	return all
}

// used returns the bytes on the disk after some seconds of writing, and the topic that has most of them.
func (d *disk) used(topics []stored, seconds float64) (sum float64, largest *stored) {
	most := 0.0
	for k, n := range d.replicas {
		if t := &topics[k]; n > 0 && t.rate > 0 {
			bytes := n * min(t.rate*seconds, t.PeakBytes(t.rate))
			if sum += bytes; bytes > most {
				most, largest = bytes, t
			}
		}
	}
	return sum, largest
}

// fullest returns the disk with the largest peak in relation to its size, and whether it gets full.
func fullest(disks []*disk, topics []stored, seconds float64) (worst *disk, full bool) {
	most := -1.0
	for _, d := range disks {
		if bytes, _ := d.used(topics, seconds); bytes/d.volume.size > most {
			worst, most = d, bytes/d.volume.size
		}
	}
	return worst, most > 1
}

func (d *disk) String() string {
	return fmt.Sprintf("volume %d of %s (%s)", d.volume.id, d.pod, amount.Format(d.volume.size, "B"))
}

// threshold returns the value from which full is true. Rates and times are between a trickle and 1e18.
func threshold(full func(float64) bool) float64 {
	low, high := trickle, 1e18
	for range 40 {
		if mid := math.Sqrt(low * high); full(mid) {
			high = mid
		} else {
			low = mid
		}
	}
	return high
}

// trickle is a rate in bytes a second that fills only logs without a time limit.
const trickle = 1e-6

// JudgeDisks computes whether any broker volume will fill up, from the volume sizes, retention settings, segment sizes
// and write rates.
func (c *Cluster) JudgeDisks(rates []WriteRate, zones int) Answer {
	topics := c.storedTopics(rates)
	var disks []*disk
	var unsized []string
	for _, d := range c.disks(topics, zones) {
		if d.volume.size > 0 {
			disks = append(disks, d)
		} else if !slices.Contains(unsized, d.pod) {
			unsized = append(unsized, d.pod)
		}
	}
	a := Answer{Question: DiskQuestion(), Word: Fits}
	if disks != nil {
		a.Word, a.Reason = judgeDisks(disks, topics)
	}
	if a.Word == Fits && unsized != nil {
		a.Word, a.Reason = Depends, "the files have no size or sizeLimit for volumes of "+some(unsized)
	}
	even := subject{"even-load", disksFill, "Replicas are spread evenly over brokers and volumes, and records over partitions. " +
		"Other topics, internal topics, indexes and the metadata log need no space."}
	all := []assumption{{subject: &even}}
	var compacted []string
	for i := range topics {
		if topics[i].compacted {
			compacted = append(compacted, topics[i].Name)
		}
	}
	if compacted != nil {
		all = append(all, assumption{subject: &subject{"compacted", disksFill,
			"Compaction leaves little data in " + some(compacted) + ". Only one segment of each replica is counted: the rest depends on the keys."}})
	}
	a.Assumptions = append(merge(all, disksFill), c.Assumptions(a.Question)...)
	return a
}

func judgeDisks(disks []*disk, topics []stored) (Word, string) {
	forever := math.Inf(1)
	least := withRest(topics, trickle)
	if d, full := fullest(disks, least, forever); full {
		if _, known := fullest(disks, topics, forever); !known {
			_, t := d.used(least, forever)
			return Fills, fmt.Sprintf("%v gets full at any write rate: %s", d, t.keeps())
		}
		seconds := threshold(func(s float64) bool { _, full := fullest(disks, topics, s); return full })
		d, _ = fullest(disks, topics, seconds)
		peak, t := d.used(topics, forever)
		reason := fmt.Sprintf("%v is full %s after it was empty", d, roughly(seconds))
		if peak < forever {
			reason += ", and would need " + amount.Format(peak, "B")
		}
		return Fills, reason + ": " + t.keeps()
	}
	most := withRest(topics, forever)
	if d, full := fullest(disks, most, forever); !full {
		peak, _ := d.used(most, forever)
		return Fits, fmt.Sprintf("the fullest is %v, with up to %s", d, amount.Format(peak, "B"))
	}
	rate := threshold(func(r float64) bool { _, full := fullest(disks, withRest(topics, r), forever); return full })
	d, _ := fullest(disks, withRest(topics, rate), forever)
	var open []string
	for i := range topics {
		if topics[i].rate < 0 {
			open = append(open, topics[i].Name)
		}
	}
	return Depends, fmt.Sprintf("%v gets full if producers write more than %s in all to %s; give the rate with --write", d, amount.Format(rate, "B/s"), some(open))
}

// keeps describes the retention of a topic.
func (t *stored) keeps() string {
	if t.compacted {
		return fmt.Sprintf("each replica of %s has an active segment of up to %s", t.Name, amount.Format(t.SegmentBytes, "B"))
	}
	if t.Ms < 0 && t.Bytes < 0 {
		return t.Name + " has no limit of time or size"
	}
	return fmt.Sprintf("most of it is %s, whose replicas each have retention.ms=%.0f, retention.bytes=%.0f and one more segment of up to %s",
		t.Name, t.Ms, t.Bytes, amount.Format(t.SegmentBytes, "B"))
}

// roughly formats a time in a suitable unit.
func roughly(seconds float64) string {
	switch {
	case seconds >= 2*86400:
		return amount.Format(seconds/86400, "days")
	case seconds >= 2*3600:
		return amount.Format(seconds/3600, "hours")
	}
	return amount.Format(seconds/60, "minutes")
}
