package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// A cluster is a service whose instances connect to one another and don't use Kafka, such as etcd. Trial can't know which instance
// leads. All scenarios start from the same state, so most exist once for each instance, and one of them hits the leader.

const (
	// failover outlasts the default election timeouts of etcd (1s), NATS (9s), ZooKeeper and MongoDB (10s), with time for some writes.
	failover = 18 * clock.Second
	// slowFailover also outlasts Redis Sentinel's 30s, and most leases and sessions.
	slowFailover = 45 * clock.Second
	// isolation also outlasts a timeout of a minute, such as RabbitMQ's.
	isolation = 65 * clock.Second
)

// For returns the setting for the services of a fault-free run. The map may be nil.
func (s *Setting) For(m *Map) *Setting {
	if m == nil {
		return s
	}
	own := *s
	own.WithoutKafka = m.WithoutKafka
	for _, v := range m.Services {
		if v.OnlyClient {
			own.Machines = xslices.Filter(own.Machines, func(name string) bool { return !slices.Contains(v.Machines, name) })
			own.Spared = slices.Concat(own.Spared, v.Machines)
		} else if v.Cluster && !slices.Contains(s.Spared, v.Machines[0]) {
			// If each instance is a service of its own, those that others depend on are under test too.
			own.Dependencies = xslices.Filter(own.Dependencies, func(name string) bool { return !slices.Contains(v.Machines, name) })
			own.Machines = slices.Concat(own.Machines, xslices.Filter(v.Machines, func(name string) bool { return !slices.Contains(own.Machines, name) }))
			own.Clusters = append(own.Clusters, v)
		}
	}
	return &own
}

// hasOnlyClusters reports whether faults can hit nothing but clusters.
func (s *Setting) hasOnlyClusters() bool {
	instances := 0
	for _, c := range s.Clusters {
		instances += len(c.Machines)
	}
	return s.WithoutKafka && instances == len(s.Machines) && len(s.Dependencies) == 0
}

// isCostlyForCluster reports whether a general scenario should stay out of a cluster's default list. Either the scenarios for each
// instance cover it, or it waits for minutes, which are expensive because a cluster is never idle.
func (l *lister) isCostlyForCluster(x Situation) bool {
	f := x.Round[0]
	isCovered := x.Step != "" && f.Request.Kind == faults.SyncRequest ||
		slices.Contains([]string{"clean stop", "power failure", "a replica is removed, and added again later"}, strings.TrimPrefix(x.Name, x.Service+": "))
	return l.of != nil && l.of.Cluster && isCovered || l.hasOnlyClusters() && (f.Action == Silence || Jumps(f))
}

// suitsClusters rules out faults of brokers that nobody uses, and faults that erase all copies of a cluster without volumes.
func (s *Setting) suitsClusters(f faults.Fault) bool {
	isRest := func(t faults.Target) bool { return t.Node == faults.Rest }
	if s.WithoutKafka && (s.KindOf(f) == Brokers || s.namesBroker(f) || slices.ContainsFunc(slices.Concat(f.Left, f.Right), isRest)) {
		return false
	}
	return !slices.ContainsFunc(s.Clusters, func(c Service) bool {
		hit := xslices.Count(f.Left, func(t faults.Target) bool { return slices.Contains(c.Machines, t.Node) })
		return len(c.Volumes) == 0 && hit > 1 && catalog.Of(f.Action).EndsProcess()
	})
}

// clusterRow is a scenario for each instance. In it {node} is that instance, and {peers} are the others, split into {half} and
// {other half}. {peers and watchers} adds Service.Watchers.
type clusterRow struct {
	rank   rank
	family Family
	name   string
	faults string
	fits   func(*Service) bool // nil for every cluster
}

func hasVolumes(s *Service) bool { return len(s.Volumes) > 0 }

func isWatched(s *Service) bool { return len(s.Watchers) > 0 }

func syncs(s *Service) bool { return s.has(faults.SyncRequest) }

var clusterRows = []clusterRow{
	{first, PeerFails, "{node} is isolated", "0s cut {node} | {peers and watchers} for {isolation}", nil},
	{likely, PeerFails, "{node} is isolated, but not from its watchers", "0s cut {node} | {peers} for {slow failover}", isWatched},
	{first, Pairs, "{node} is isolated, then loses power", "0s cut {node} | {peers} for {failover}; 3s power {node} after ack within 3s for 2s", nil},
	// The isolated instance is the only one that is up when the partition heals, so it may be elected with its old data.
	{likely, Pairs, "{node} is isolated, then the others lose power", "0s cut {node} | {peers} for {failover}; 16s power {peers} for 4s", hasVolumes},
	{likely, Ends, "{node} loses power after an acknowledgement", "0s power {node} after ack for {failover}", nil},
	{likely, Ends, "{node} hangs", "0s pause {node} for {slow failover}", nil},
	{likely, PeerFails, "{node} cannot send to the others", "0s cut {node} > {peers} for {failover}", nil},
	{likely, PeerFails, "{node} cannot receive from the others", "0s cut {peers} > {node} for {failover}", nil},
	{likely, PeerFails, "{node} bridges a partition", "0s cut {half} | {other half} for {failover}", func(s *Service) bool { return len(s.Machines) > 2 }},
	{likely, PeerFails, "{node} is in the minority", "0s cut {node}, {next} | {beyond next} for {failover}", func(s *Service) bool { return len(s.Machines) > 3 }},
	{likely, Ends, "{node} loses power before an fsync", "0s power {node} before sync for 2s", syncs},
	{likely, Ends, "{node} is killed after an fsync", "0s kill {node} after sync for 1s", syncs},
	{likely, Ends, "{node} loses power after a rename", "0s power {node} after rename within 20s for 2s", func(s *Service) bool { return s.RenamesAtWork }},
	{likely, Sequences, "{node} loses power after a rename during recovery", "0s kill {node} for 5s; 4.9s power {node} after rename within 20s for 2s",
		func(s *Service) bool { return s.RenamesInRecovery }},
	{rare, PeerFails, "{node} is isolated for minutes", "0s cut {node} | {peers and watchers} for 3m", nil},
	{rare, PeerFails, "{node} has slow links to the others", "0s slow {node} | {peers} by 0.4s for 8s", nil},
}

func (l *lister) cluster() {
	if !l.of.Cluster {
		return
	}
	all, before := l.of.Machines, len(l.list)
	l.require(first, Sequences, "all replicas lose power", "2s power {all} for 2s")
	l.require(first, Sequences, "all instances lose power after an acknowledgement", "0s power {all} after ack for 2s")
	for n := 2; n <= powerFailures; n++ {
		l.require(likely, Sequences, fmt.Sprint("all instances lose power after ", n, " acknowledgements"), "0s power {all} after ack %d for 2s", n)
	}
	for _, row := range clusterRows {
		if row.fits != nil && !row.fits(l.of) {
			continue
		}
		for i := range all {
			fill := l.of.rolesAround(i)
			l.require(row.rank, row.family, fill.Replace(row.name), "%s", fill.Replace(row.faults))
		}
	}
	if syncs(l.of) {
		for _, last := range all {
			l.require(likely, Sequences, "each instance loses power before an fsync, and "+last+" last", "%s", powerBeforeSyncs(all, last))
		}
	}
	inTurn := func(fault string, gap clock.Duration) string {
		var each []string
		for i := range min(len(all), mostInTurn) {
			each = append(each, fmt.Sprint(gap*clock.Duration(i), " ", l.of.rolesAround(i).Replace(fault)))
		}
		return strings.Join(each, "; ")
	}
	l.require(likely, Sequences, "each instance is isolated in turn", "%s", inTurn("cut {node} | {peers and watchers} for {slow failover}", slowFailover))
	l.require(likely, PeerFails, "each instance loses its connections in turn", "%s", inTurn("clog {node} > {peers} for 0.5s", 2*clock.Second)+"; "+
		strings.ReplaceAll(inTurn("reset {node} | {peers}", 2*clock.Second), "s reset", ".4s reset"))
	if hasVolumes(l.of) { // without them, an instance may need longer to copy the data back
		l.require(likely, Sequences, "each instance restarts in turn", "%s", inTurn("stop {node} for 1s", 4*clock.Second))
	}
	for i := range l.list[before:] {
		l.list[before+i].ofCluster = true
	}
}

// powerBeforeSyncs interrupts an fsync on every instance, twice. The others would repair the files of a single one. If the last one leads,
// it still sends the writes that the others sync, and they form a quorum before it is back.
func powerBeforeSyncs(all []string, last string) string {
	var each []string
	for _, at := range []clock.Duration{0, failover} {
		for _, name := range xslices.Filter(all, func(name string) bool { return name != last }) {
			each = append(each, fmt.Sprint(at, " power ", name, " before sync for 5s"))
		}
		each = append(each, fmt.Sprint(at+2*clock.Second, " power ", last, " before sync for 6s"))
	}
	return strings.Join(each, "; ")
}

// powerFailures is the number of scenarios that cut all power after a write. One isn't enough: an unsynced write may survive, or be
// overwritten before anyone reads it.
const powerFailures = 4

// mostInTurn keeps the scenarios that visit each instance short.
const mostInTurn = 5

// rolesAround fills in the placeholders of a clusterRow for the i-th instance.
func (s *Service) rolesAround(i int) *strings.Replacer {
	all := s.Machines
	peers, list := slices.Concat(all[i+1:], all[:i]), func(names []string) string { return strings.Join(slices.Sorted(slices.Values(names)), ", ") }
	return strings.NewReplacer("{node}", all[i], "{peers}", list(peers), "{half}", list(peers[:len(peers)/2]), "{other half}", list(peers[len(peers)/2:]),
		"{next}", peers[0], "{beyond next}", list(peers[1:]), "{peers and watchers}", list(slices.Concat(peers, s.Watchers)),
		"{failover}", failover.String(), "{isolation}", isolation.String(), "{slow failover}", slowFailover.String())
}
