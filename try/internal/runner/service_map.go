package runner

import (
	"regexp"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
	clusterrun "trial/sim/cluster/run"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
)

// usage is what the machines of a service have done beside their requests to brokers.
type usage struct {
	calls                  []clusterrun.Calls
	writes, syncs, renames int // of volumes
}

// usage returns that of each service so far.
func (r *run) usage() map[string]usage {
	all := map[string]usage{}
	for _, v := range r.w.Spec.Services {
		u := usage{calls: rounds.Calls(r.w.Stage, v.Machines(), r.peerOf)}
		for _, m := range r.w.Services[v.Name].Machines() {
			files := m.VolumeUse()
			u.writes, u.syncs, u.renames = u.writes+files.Writes, u.syncs+files.Syncs, u.renames+files.Renames
		}
		all[v.Name] = u
	}
	return all
}

// peerOf lets all machines of a service count as its first one.
func (r *run) peerOf(node string) string {
	if m := r.w.Machine(node); m != nil {
		return m.Service.Names[0]
	}
	return node
}

// drawMap returns what the services have done since the first record.
func (r *run) drawMap() *service.Map {
	m, used := &service.Map{Events: r.w.Spec.HarmlessEvents()}, r.usage()
	m.Guards = r.observer.Guards()
	for _, v := range r.w.Spec.Services {
		if members := r.membersWith(v); len(members) > 1 {
			if v == members[0] {
				m.Services = append(m.Services, r.mapOfMembers(members, used))
			}
		} else if !v.Single && !v.Fragile && !r.w.HasCompleted(v) {
			m.Services = append(m.Services, r.mapOf(v, r.atStart[v.Name], used[v.Name]))
		}
	}
	m.WithoutKafka = (hasCluster(m) || r.w.Spec.Promised(spec.Linearizable)) && !r.usesKafka()
	for i := range m.Services {
		s := &m.Services[i]
		s.OnlyClient = s.OnlyClient && hasCluster(m) // any other store gets its faults as a dependency of the client
		if s.Cluster {
			s.Watchers = r.watchersOf(s.Machines)
		}
	}
	return m
}

// formsCluster reports whether the instances of a service call one another, or their equals in other services.
func (r *run) formsCluster(v *spec.Service) bool {
	return r.calls(v.Machines(), v.Machines()) || len(r.membersWith(v)) > 1
}

// putStoresUnderTest marks the machines that depends_on must not protect from a power failure: in a test without Kafka, those of a cluster,
// and those that a client of linearizable calls.
func (r *run) putStoresUnderTest() {
	if !r.w.Outcome().Seen.WithoutKafka {
		return
	}
	clients := xslices.Filter(r.w.Spec.MachineNames(), r.history.IsClient)
	for _, m := range r.w.Machines {
		if r.w.IsCluster(m.Service.Name) || r.calls(clients, m.Service.Names) {
			m.PutUnderTest()
		}
	}
}

// membersWith returns the members of v's cluster when each node is a separate service, such as etcd1, etcd2 and etcd3 in a Compose file.
func (r *run) membersWith(v *spec.Service) []*spec.Service {
	if r.usesKafka() {
		return nil
	}
	members := []*spec.Service{v}
	for i := 0; i < len(members); i++ {
		for _, o := range r.w.Spec.Services {
			if !slices.Contains(members, o) && r.arePeers(members[i], o) {
				members = append(members, o)
			}
		}
	}
	return xslices.Filter(r.w.Spec.Services, func(o *spec.Service) bool { return slices.Contains(members, o) })
}

// arePeers reports whether one service calls another as its equal. That takes two of three signs: the other calls back, it has the
// same port, or it runs the same program. One sign also fits a client, or an application and its database.
func (r *run) arePeers(a, b *spec.Service) bool {
	there, back := r.calls(a.Machines(), b.Machines()), r.calls(b.Machines(), a.Machines())
	signs := []bool{there && back, a.Port != 0 && a.Port == b.Port, programOf(a) == programOf(b)}
	isSpared := a.Spared || a.Fragile || b.Spared || b.Fragile
	return (there || back) && !isSpared && xslices.Count(signs, func(has bool) bool { return has }) >= 2
}

var scriptName = regexp.MustCompile(`\S+\.(py|[cm]?js|jar|rb|sh)\b`)

// programOf names what a service runs, without the arguments that tell the nodes of a cluster apart.
func programOf(v *spec.Service) string {
	script := " " + scriptName.FindString(strings.Join(v.Command, " "))
	switch {
	case v.Container == nil:
		return v.Command[0] + script
	case v.Container.Build != nil:
		return v.Container.Build.Context + script
	}
	return v.Container.Image + script
}

// mapOfMembers describes several services as one cluster, which has the name of the first.
func (r *run) mapOfMembers(members []*spec.Service, used map[string]usage) service.Service {
	s := r.mapOf(members[0], r.atStart[members[0].Name], used[members[0].Name])
	for _, v := range members[1:] {
		o := r.mapOf(v, r.atStart[v.Name], used[v.Name])
		s.Machines, s.Steps = slices.Concat(s.Machines, o.Machines), xslices.Union(s.Steps, o.Steps)
		if len(o.Volumes) == 0 {
			s.Volumes = nil
		}
	}
	s.Peers = xslices.Filter(s.Peers, func(p service.Peer) bool { return !slices.Contains(s.Machines, p.Name) })
	s.Alone = true // no further instance is described
	return s
}

// usesKafka reports whether the test has a topic, or a program has sent a request to a broker.
func (r *run) usesKafka() bool {
	tap := r.w.Witness.Tap
	return len(r.w.Spec.Topics) > 0 || len(tap.SentBatches()) > 0 ||
		slices.ContainsFunc(r.w.Machines, func(m *linux.Machine) bool { return len(tap.UseOf(m.Name()).Requests) > 0 })
}

// calls reports whether one of some machines has called a different one of the others, over TCP or UDP.
func (r *run) calls(machines, others []string) bool {
	return slices.ContainsFunc(machines, func(name string) bool {
		peers := xslices.Map(clusterrun.CallsOf(r.w.Stage, name), func(c clusterrun.Calls) string { return c.Peer })
		if m := r.w.Machine(name); m != nil {
			peers = append(peers, m.DatagramPeers...)
		}
		return slices.ContainsFunc(peers, func(peer string) bool { return peer != name && slices.Contains(others, peer) })
	})
}

// mapOf describes a service. Each restart repeats the calls and syncs of the start, so after faults only new kinds of them count.
func (r *run) mapOf(v *spec.Service, start, now usage) service.Service {
	isNew := func(before, after int) bool { return after > before && (before == 0 || r.w.Round() == 0) }
	s := rounds.Survey(r.w.Witness.Tap, v.Name, v.Machines())
	s.Alone, s.Lines = v.RunsAlone(), r.observer.Lines(v.Name)
	s.MemoryLimit, s.LogsIn = v.MemoryLimit, slices.ContainsFunc(r.w.Services[v.Name].Machines(), func(m *linux.Machine) bool { return m.LoggedIn })
	s.Volumes, s.WritesFiles = v.Volumes, isNew(start.writes, now.writes)
	s.Cluster = len(s.Requests) == 0 && r.formsCluster(v)
	s.OnlyClient = !s.Cluster && len(s.Requests) == 0 && v.Port == 0 && slices.ContainsFunc(s.Machines, r.history.IsClient)
	if s.Cluster && now.renames > r.warm[v.Name].renames {
		s.RenamesAtWork, s.RenamesInRecovery = r.w.Round() == 0, r.w.Round() > 0
	}
	if isNew(start.syncs, now.syncs) {
		s.Steps = append(s.Steps, faults.SyncRequest)
	}
	for _, c := range now.calls {
		before := 0
		if old := xslices.Find(start.calls, func(x *clusterrun.Calls) bool { return x.Peer == c.Peer }); old != nil {
			before = old.Count
		}
		if isNew(before, c.Count) {
			peer := service.NewPeer(c.Peer, c.Count-before, r.traffic.Sent-r.sentAtStart)
			peer.Refuses = c.Peer == spec.EndpointNode
			if r.w.Machine(c.Peer) != nil {
				r.observer.Complete(&peer, v.Name)
			}
			s.Peers = append(s.Peers, peer)
		} else if before > 0 && r.w.Round() == 0 && r.w.Machine(c.Peer) != nil {
			s.StartPeers = append(s.StartPeers, c.Peer)
		}
	}
	return s
}
