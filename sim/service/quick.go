package service

import (
	"slices"

	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
)

// The quick list joins the first situations of smaller trials: of each service alone with Kafka, which are its core, and of each
// service with one of its dependencies. A new dependency or service changes none of these trials, so it displaces nothing.

// quickLength is the size of the core of a service, and the most that a dependency adds.
const quickLength = 10

// Quick reports whether the situation is in the quick list.
func (s Situation) Quick() bool { return s.quick }

// markQuick marks the quick list among the situations of a map, and makes it a part of the short list.
func (s *Setting) markQuick(m *Map, list []Situation, parsed parsedRows) {
	names, ofVersion1 := s.quickNames(m, parsed), s.firstNames(*m, parsed, m.Services...)
	for i := range list {
		x := &list[i]
		x.quick = x.quick || !x.Advisory && slices.Contains(names, x.Name)
		x.lateInQuick = x.quick && !slices.Contains(ofVersion1, x.Name)
		if x.quick && !x.Likely() {
			x.rank.level = likely.level
		}
	}
}

func (s *Setting) quickNames(m *Map, parsed parsedRows) (names []string) {
	onTrial := xslices.Filter(m.Services, func(v Service) bool { return slices.Contains(s.Machines, v.Machines[0]) })
	if len(onTrial) == 0 {
		return s.firstNames(*m, parsed)
	}
	undeployed := *s
	undeployed.Deployed = nil
	for _, v := range onTrial {
		for _, part := range append(v.withEachDependency(), v.plain()) {
			names = append(names, undeployed.firstNames(*m, parsed, part)...)
		}
		if len(s.Deployed) > 0 {
			names = append(names, s.firstNames(*m, parsed, v.plain())...)
		}
	}
	return names
}

// firstNames returns the first required situations of a map that has only some services. Their names depend on no seed.
func (s *Setting) firstNames(m Map, parsed parsedRows, only ...Service) []string {
	m.Services = only
	l := &lister{Setting: s, Map: &m, Stream: engine.NewStream(0, "service/quick"), forQuick: true, parsed: parsed}
	l.addRows()
	sortByLevel(l.list)
	s.putHeadFirst(l.list)
	return xslices.Map(l.list[:min(len(l.list), quickLength)], func(x Situation) string { return x.Name })
}

// plain returns the service without its dependencies, and without its lines of code, which change with them.
func (s Service) plain() Service {
	s.Peers, s.Transactions, s.Volumes, s.WritesFiles, s.Lines = nil, 0, nil, false, nil
	s.Steps = xslices.Filter(s.Steps, func(step faults.RequestKind) bool { return step != faults.SyncRequest })
	return s
}

// withEachDependency returns the service once for each dependency, without the other ones.
func (s Service) withEachDependency() (list []Service) {
	for _, p := range s.Peers {
		v := s.plain()
		v.Peers = []Peer{p}
		list = append(list, v)
	}
	if s.Transactions > 0 {
		v := s.plain()
		v.Transactions = s.Transactions
		list = append(list, v)
	}
	if len(s.Volumes) > 0 || s.WritesFiles {
		v := s.plain()
		v.Volumes, v.WritesFiles, v.Steps = s.Volumes, s.WritesFiles, s.Steps
		list = append(list, v)
	}
	return list
}
