// Package sizing (internal) computes how many partitions, brokers and disks a load needs, and which resource is the
// limit. It checks the answer with a simulated cluster of the same shape.
//
// # Invariants
//
//   - the peak of the load still fits when one broker is down, if partitions have more than one replica
//   - Size.Assumptions lists everything that the answer takes for granted
//   - the time and the memory of a simulation have limits that no input changes
//
// Not here: text output (cmd/simrun).
package sizing

import (
	"fmt"
	"math"
)

// Shares of each resource that may be in use. The rest is for bursts, and for replicas that catch up.
const (
	linkShare  = 0.7
	diskShare  = 0.7
	spaceShare = 0.8
	coreShare  = 0.6
	// catchUp is how much faster than the producers the consumers of a group are, so that they catch up after an outage.
	catchUp = 1.5
	// maxReplicas is the largest number of partition replicas on a broker. Operators of Kafka recommend it, because a
	// failed broker's leaders are elected one by one, and each replica needs open files and memory.
	maxReplicas = 4000
)

// Controllers is the number of controllers of a cluster. They run on machines of their own.
const Controllers = 3

// Need is one resource of the busiest broker: how much of it is used at the peak, with all brokers or while one is down.
type Need struct {
	Name string
	Used float64 // per broker
	Of   float64 // what it has
	Most float64 // the largest share that may be in use
	Unit string  // B, B/s, or "" for a number
	// Limit is the value of Size.Limit if this resource determines the number of brokers.
	Limit string
}

// Share returns the part of the resource that is used.
func (n *Need) Share() float64 { return n.Used / n.Of }

// Size is the answer.
type Size struct {
	Load       Load
	Machine    Machine
	Partitions int
	Consumers  int // of each group, so that the one with the most partitions is fast enough; 0 without groups
	Brokers    int
	Disks      int // of each broker
	// ForConsumers and ForProducers are the partitions that the clients need.
	ForConsumers, ForProducers int
	Crowded                    bool // more partitions than the clients need, to spread the load evenly over disks and brokers
	Needs                      []Need
	Limit                      string // the resource that determines the number of brokers, or LimitReplicas
}

// LimitReplicas is the Limit of a cluster that has only as many brokers as a partition has replicas.
const LimitReplicas = "replicas"

// maxClusterSize ends the search. Larger loads belong on several clusters.
const maxClusterSize = 1000

// Of returns the smallest cluster for a load.
func Of(l Load, m Machine) (Size, error) {
	s := Size{Load: l, Machine: m, Limit: LimitReplicas}
	if err := s.check(); err != nil {
		return s, err
	}
	if err := s.countClients(); err != nil {
		return s, err
	}
	for s.Brokers = l.Replicas; s.Brokers <= maxClusterSize; s.Brokers++ {
		full := s.fit()
		if full == "" {
			if s.ForConsumers > 0 { // partitions are not divided, so the consumer with the most of them counts
				s.Consumers = divideUp(s.Partitions, s.Partitions/s.ForConsumers)
			}
			return s, nil
		}
		s.Limit = full
	}
	return s, fmt.Errorf("more than %d brokers would be needed, because of the %s: use several clusters, or larger machines", maxClusterSize, s.Limit)
}

// countClients computes the partitions that consumers and producers need.
func (s *Size) countClients() (err error) {
	l := &s.Load
	count := func(flag string, all, each float64) (int, error) {
		n := math.Ceil(all / each / exact)
		if most := maxClusterSize * maxReplicas / l.Replicas; n > float64(most) {
			return 0, fmt.Errorf("--%s: at this speed the load needs %.3g partitions, and %d brokers have room for %d: use several clusters, or faster clients", flag, n, maxClusterSize, most)
		}
		return max(1, int(n)), nil
	}
	if l.Groups > 0 {
		s.ForConsumers, err = count("consumer", max(l.Write*catchUp, l.Peak), l.Consumer)
	}
	if l.Producer > 0 && err == nil {
		s.ForProducers, err = count("producer", l.Peak, l.Producer)
	}
	return err
}

// fit chooses the partitions for this number of brokers: those with the fewest disks. Each broker leads equally many. If
// no number fits, it returns the resource that is the least short.
func (s *Size) fit() (full string) {
	least := divideUp(max(1, s.ForConsumers, s.ForProducers), s.Brokers)
	more := min(max(s.Machine.MaxDisks, 16), maxReplicas/s.Load.Replicas) // enough for a replica on each disk
	var best Size
	bestOver := math.Inf(1)
	for each := least; each <= least+more; each++ {
		try := *s
		try.Partitions, try.Crowded = each*s.Brokers, each > least
		try.chooseDisks()
		over, limit := try.use()
		if each == least || over < bestOver || limit == "" && try.Disks < best.Disks {
			best, bestOver, full = try, over, limit
		}
	}
	*s = best
	return full
}

// onBroker returns the number of replicas on each broker. It stays the same while a broker is down: Kafka moves only
// the leaders, and does not create the missing replicas elsewhere.
func (s *Size) onBroker() int { return s.Partitions / s.Brokers * s.Load.Replicas }

// chooseDisks sets the fewest disks that have the space and the speed for the replicas, at most MaxDisks. Kafka keeps a
// replica in one log directory, so on one disk.
func (s *Size) chooseDisks() {
	m, replicas := &s.Machine, float64(s.onBroker())
	onDisk := math.Floor(exact * min(m.Disk*spaceShare/s.ReplicaBytes(), m.DiskSpeed*diskShare/s.partitionPeak()))
	s.Disks = min(m.MaxDisks, int(math.Ceil(replicas/min(max(onDisk, 1), replicas))))
}

// use computes Needs. If a resource is used above its limit, it returns the worst one and the factor; else 1 and "".
func (s *Size) use() (over float64, limit string) {
	l, m := &s.Load, &s.Machine
	onDisk := float64(divideUp(s.onBroker(), s.Disks))
	in, out := s.traffic()
	s.Needs = []Need{
		{"fullest disk", onDisk * s.ReplicaBytes(), m.Disk, spaceShare, "B", "disk space"},
		{"disk writes", onDisk * s.partitionPeak(), m.DiskSpeed, diskShare, "B/s", "disk writes"},
		{"network in", in, m.Link, linkShare, "B/s", "network in"},
		{"network out", out, m.Link, linkShare, "B/s", "network out"},
		{"processor", (in + out) * l.Costs.perByte(l.Batch), float64(m.Cores), coreShare, "cores", "processor"},
		{"replicas", float64(s.onBroker()), maxReplicas, 1, "", "replicas per broker"},
	}
	over = 1
	for i := range s.Needs {
		if n := &s.Needs[i]; n.Share()/n.Most > over*exact {
			over, limit = n.Share()/n.Most, n.Limit
		}
	}
	return over, limit
}

// traffic returns what the busiest broker receives and sends at the peak. While a broker is down, the others lead its
// partitions, and each of these has one follower less.
func (s *Size) traffic() (in, out float64) {
	l := &s.Load
	leads, groups := s.Partitions/s.Brokers, float64(l.Groups)
	copies := float64(leads) * (float64(l.Replicas-1) + groups)
	if l.Replicas > 1 {
		followers := min(l.Replicas-1, s.Brokers-2)
		taken := divideUp(leads, s.Brokers-1)
		copies = max(copies, float64(leads)*(float64(followers)+groups)+float64(taken)*(float64(l.Replicas-2)+groups))
	}
	return float64(s.onBroker()) * s.partitionPeak(), copies * s.partitionPeak()
}

// exact allows for rounding errors in a comparison of shares.
const exact = 1 + 1e-9

func divideUp(a, b int) int { return (a + b - 1) / b }

// partitionPeak returns the rate of one partition at the peak.
func (s *Size) partitionPeak() float64 { return s.Load.Peak / float64(s.Partitions) }

// ReplicaBytes returns the largest size of one replica. Its records include those of one peak.
func (s *Size) ReplicaBytes() float64 {
	l, n := &s.Load, float64(s.Partitions)
	r := l.Retention
	return min(r.PeakBytes(l.Peak/n), r.PeakBytes(l.Write/n)+(l.Peak-l.Write)*l.PeakFor/n)
}

// Refill returns how many bytes a broker with empty disks has to copy, and the least time for that in seconds: with all that
// the links and its disks have left beside the average load. With one replica there is nothing to copy from.
func (s *Size) Refill() (bytes, seconds float64) {
	l, m := &s.Load, &s.Machine
	if l.Replicas == 1 {
		return 0, 0
	}
	in, out := s.traffic()
	average := l.Write / l.Peak
	receive := min(m.Link, float64(s.Disks)*m.DiskSpeed) - in*average
	send := (m.Link - out*average) * float64(s.Brokers-1)
	bytes = s.ReplicaBytes() * float64(s.onBroker())
	return bytes, bytes / min(receive, send)
}

// Moved returns the share of keys whose partition changes when a topic with n partitions gets more. The default
// partitioner uses the hash of the key modulo the number of partitions.
func Moved(n, more int) float64 {
	a, b := n, more
	for b != 0 {
		a, b = b, a%b
	}
	return 1 - float64(min(n, more))*float64(a)/(float64(n)*float64(more))
}
