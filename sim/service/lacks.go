package service

import (
	"cmp"
	"slices"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/where"
)

// gap returns what keeps the executor from having an entry of a round.
func (s *Setting) gap(f faults.Fault) where.Gap {
	hitsMachine := slices.ContainsFunc(f.Left, s.isMachine)
	if g := where.Of(s.Executor, where.LongPause); hitsMachine && f.Action == faults.Pause && Stays(f) && g.Need != catalog.Nothing {
		return g
	}
	return where.OfFault(s.Executor, f, hitsMachine || IsEvent(f))
}

// Lacks names what the selection would have for programs in virtual time, but does not have for this executor, as in "thread stalls
// and clock changes". It returns "" if nothing is missing.
func (s *Search) Lacks() string {
	if s.Map == nil || s.Setting.Executor == catalog.VirtualTime {
		return ""
	}
	var names []string
	for _, x := range s.asPrograms().Selected() {
		names = xslices.Union(names, xslices.Map(x.Round, s.Lack))
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return phrase.List(names, "and")
}

// asPrograms returns the search for the same services as programs whose load, replicas and partitions Trial chooses.
func (s *Search) asPrograms() *Search {
	setting, m := *s.Setting, *s.Map
	setting.Executor, setting.Possible, setting.OpenPartitions = catalog.VirtualTime, nil, true
	setting.Topics = xslices.Map(setting.Topics, func(t Topic) Topic {
		t.Loaded = true
		return t
	})
	m.Events = Events()
	m.Services = xslices.Map(m.Services, func(v Service) Service {
		v.Lines = []string{"main.go:1"} // it stands for the lines that only a program shows
		return v
	})
	return &Search{Setting: &setting, Map: &m, Seed: s.Seed, Selection: s.Selection}
}

// Lack returns the name of an entry that this search cannot have, or "".
func (s *Search) Lack(f faults.Fault) string {
	name := where.Of(s.Setting.Executor, f.Action).Name
	switch isEvent := slices.Contains(events, f.Action); {
	case isEvent && len(s.Map.Events) == 0:
		name = "input variations (they need SendEvery)"
	case isEvent && !slices.Contains(s.Map.Events, f.Action):
	case IsEvent(f) || s.Setting.Possible == nil || s.Setting.Possible(f):
		name = ""
	case Stays(f):
		name = "sustained outages"
	}
	return cmp.Or(s.Setting.gap(f).Name, name)
}
