package runner

import (
	"slices"

	"trial/faults"
	"trial/internal/program"
	"trial/internal/service"
	"trial/internal/service/rounds"
	"trial/internal/service/spec"
	"trial/internal/xslices"
	clusterrun "trial/sim/cluster/run"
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
		if !v.Single && !v.Fragile && !r.w.HasCompleted(v) {
			m.Services = append(m.Services, r.mapOf(v, r.atStart[v.Name], used[v.Name]))
		}
	}
	m.WithoutKafka = slices.ContainsFunc(m.Services, func(s service.Service) bool { return s.Cluster }) && !r.usesKafka()
	return m
}

// usesKafka reports whether the test has a topic, or a program has sent a request to a broker.
func (r *run) usesKafka() bool {
	tap := r.w.Witness.Tap
	return len(r.w.Spec.Topics) > 0 || len(tap.SentBatches()) > 0 ||
		slices.ContainsFunc(r.w.Machines, func(m *program.Machine) bool { return len(tap.UseOf(m.Name()).Requests) > 0 })
}

// callsItself reports whether one of some machines has called another one.
func (r *run) callsItself(machines []string) bool {
	return slices.ContainsFunc(machines, func(name string) bool {
		others := rounds.Calls(r.w.Stage, []string{name}, func(node string) string { return node })
		return slices.ContainsFunc(others, func(c clusterrun.Calls) bool { return slices.Contains(machines, c.Peer) })
	})
}

// mapOf describes a service. Each restart repeats the calls and syncs of the start, so after faults only new kinds of them count.
func (r *run) mapOf(v *spec.Service, start, now usage) service.Service {
	isNew := func(before, after int) bool { return after > before && (before == 0 || r.w.Round() == 0) }
	s := rounds.Survey(r.w.Witness.Tap, v.Name, v.Machines())
	s.Alone, s.Lines = v.RunsAlone(), r.observer.Lines(v.Name)
	s.MemoryLimit, s.LogsIn = v.MemoryLimit, slices.ContainsFunc(r.w.Services[v.Name].Machines(), func(m *program.Machine) bool { return m.LoggedIn })
	s.Volumes, s.WritesFiles = v.Volumes, isNew(start.writes, now.writes)
	s.Cluster = len(s.Requests) == 0 && r.callsItself(s.Machines)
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
		}
	}
	return s
}
