package runner

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// The times that a cluster gets before and after its faults. A cluster is never idle, so each second costs CPU time.
const (
	// discovery, with firstRest, outlasts the 10s in which Redis Sentinel finds the replicas. Before that it can't fail over.
	discovery = 6 * time.Second
	// election is about how long the others take to replace an instance.
	election = 10 * time.Second
	// A store is watched for at least as long as a restarted instance takes to rejoin, and at most for a few of the usual timeouts.
	shortestWatch, longestWatch = 8 * time.Second, 32 * time.Second
)

func hasCluster(m *service.Map) bool {
	return slices.ContainsFunc(m.Services, func(s service.Service) bool { return s.Cluster })
}

// awaitCluster lets the instances of a cluster find each other before the faults.
func (r *run) awaitCluster() {
	if r.w.Over() || !hasCluster(r.drawMap()) {
		return
	}
	r.w.Sleep(discovery)
	r.warm = r.usage()
	r.w.Sleep(firstRest)
}

// watchStores keeps the load going after the faults that hit a cluster or a linearizable store, and then checks it again. An instance
// that was replaced may drop its writes late, so the watch lasts as long as the others did without it. Only scenarios, of which there
// are many, save time in that way.
func (r *run) watchStores() {
	var machines []string
	seen := r.w.Outcome().Seen
	for _, s := range xslices.Filter(seen.Services, func(s service.Service) bool { return s.Cluster }) {
		machines = slices.Concat(machines, s.Machines, s.Watchers)
	}
	var end time.Duration
	for _, in := range r.w.Injector.Injections {
		watch := longestWatch
		if r.a.Length == search.BriefRounds {
			watch = min(max(time.Duration(in.For)-election, shortestWatch), longestWatch)
		}
		if len(in.Hits) > 0 && !service.IsEvent(in.Fault) && (seen.WithoutKafka || slices.ContainsFunc(machines, in.Hits[0].Names)) {
			end = max(end, r.w.Calmed()+watch)
		}
	}
	if end == 0 || r.w.Over() {
		return
	}
	r.traffic.Resume()
	r.trickleWhile(func() bool { return r.w.Now() < end }, func() { r.w.Sleep(trickle) })
	r.settle(false)
	r.judge()
}

// watchersOf returns the machines outside a cluster that may decide on its failover, such as Redis Sentinel or the etcd of Patroni. They
// call the cluster or get its calls, and are not its clients. A proxy looks the same, so a service that others call counts only if it is a
// cluster itself, or if there is no other candidate.
func (r *run) watchersOf(cluster []string) []string {
	var likely, possible []string
	for _, v := range r.w.Spec.Services {
		own := v.Machines()
		isClient := slices.ContainsFunc(r.w.Spec.LoadsAndSteps(), func(l *spec.Load) bool { return l.Service == v.Name }) ||
			slices.ContainsFunc(own, func(name string) bool {
				return r.history.IsClient(name) || len(r.w.Witness.Tap.UseOf(name).Requests) > 0
			})
		if isClient || v.Spared || v.Fragile || slices.Contains(cluster, own[0]) || !r.calls(own, cluster) && !r.calls(cluster, own) {
			continue
		}
		others := xslices.Filter(r.w.Spec.MachineNames(), func(name string) bool { return !slices.Contains(cluster, name) })
		if r.formsCluster(v) || !r.calls(others, own) {
			likely = append(likely, own...)
		}
		possible = append(possible, own...)
	}
	if likely != nil {
		return likely
	}
	return possible
}

// noteUncalled names the instances whose responses the history lacks. That is no gap, because the client of a primary rightly calls only
// that one. A cluster that no client calls directly is behind a proxy, or serves another cluster.
func (r *run) noteUncalled() (v ruling.Ruling) {
	clients := xslices.Filter(r.w.Spec.MachineNames(), r.history.IsClient)
	for _, s := range r.w.Outcome().Seen.Services {
		uncalled := xslices.Filter(s.Machines, func(name string) bool { return !slices.Contains(clients, name) && !r.calls(clients, []string{name}) })
		if s.Cluster && len(uncalled) > 0 && len(uncalled) < len(s.Machines) {
			v.Notes = append(v.Notes, verdict.Notef("instance-not-called", "no client called %s before the faults; linearizable checks only the "+
				"instances that clients call", phrase.List(uncalled, "or")))
		}
	}
	return v
}
