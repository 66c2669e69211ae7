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
	calls         []clusterrun.Calls
	writes, syncs int // of volumes
}

// usage returns that of each service so far.
func (r *run) usage() map[string]usage {
	all := map[string]usage{}
	for _, v := range r.w.Spec.Services {
		u := usage{calls: rounds.Calls(r.w.Stage, v.Machines(), r.peerOf)}
		for _, m := range r.w.Services[v.Name].Machines() {
			files := m.VolumeUse()
			u.writes, u.syncs = u.writes+files.Writes, u.syncs+files.Syncs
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
	return m
}

// mapOf describes a service. Each restart repeats the calls and syncs of the start, so after faults only new kinds of them count.
func (r *run) mapOf(v *spec.Service, start, now usage) service.Service {
	isNew := func(before, after int) bool { return after > before && (before == 0 || r.w.Round() == 0) }
	s := rounds.Survey(r.w.Witness.Tap, v.Name, v.Machines())
	s.Alone, s.Lines = v.RunsAlone(), r.observer.Lines(v.Name)
	s.MemoryLimit, s.LogsIn = v.MemoryLimit, slices.ContainsFunc(r.w.Services[v.Name].Machines(), func(m *program.Machine) bool { return m.LoggedIn })
	s.Volumes, s.WritesFiles = v.Volumes, isNew(start.writes, now.writes)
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
