package service

import (
	"regexp"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// A name finds its situation again after the services have changed. Its faults come from the present map.

// incidental matches the parts of a name that a harmless edit changes: line numbers, and brokers, whose roles follow from names.
var incidental = regexp.MustCompile(`:\d+\b|\bn\d+\b`)

// MeansSame reports whether two names or titles of situations differ only in line numbers and brokers.
func MeansSame(a, b string) bool {
	return essenceOf(a) == essenceOf(b)
}

func essenceOf(name string) string { return incidental.ReplaceAllString(storedName(name), "#") }

// like returns the situations whose names differ from one only in incidental parts. That with the same name is the first.
func like(list []Situation, name string) []Situation {
	same, essence := xslices.Filter(list, func(x Situation) bool { return x.Name == name }), essenceOf(name)
	return append(same, xslices.Filter(list, func(x Situation) bool { return x.Name != name && essenceOf(x.Name) == essence })...)
}

// expected lists the situations with those that appear when later runs show more of a member of a group, such as a late commit.
func (s *Search) expected(secondTry bool) []Situation {
	m := *s.Map
	m.Services = xslices.Map(m.Services, func(v Service) Service {
		if len(v.Groups) > 0 {
			v.ListsOffsets, v.ReadsNewTopics = true, true
			v.Requests = xslices.Union(v.Requests, afterFaults)
			v.CommitsSeldom, v.Steps = true, xslices.Union(v.Steps, []faults.RequestKind{faults.CommitRequest})
		}
		return v
	})
	return s.Setting.Situations(&m, s.Seed, secondTry)
}

// Named returns the listed situations that a name or a title may mean today.
func (s *Search) Named(name string, secondTry bool) []Situation {
	name = storedName(name)
	if strings.HasPrefix(name, densePrefix) {
		seed := s.Seed
		if secondTry {
			seed++
		}
		return s.sized(s.dense().named(name, seed, s.dense().odd), secondTry)
	}
	list := like(s.Setting.Situations(s.Map, s.Seed, secondTry), name)
	if len(list) == 0 {
		return like(append(s.expected(true), s.atGuards(s.Map.Guards, Situation{})...), name)
	}
	return s.sized(list, secondTry)
}

// Parents returns the listed situations at whose reactions a situation with a name may aim.
func (s *Search) Parents(name string) []Situation {
	parent, _, isDerived := strings.Cut(name, "; ")
	if !isDerived {
		return nil
	}
	return xslices.Map(s.Named(parent, false), Situation.AtUsualSize)
}

// Aimed returns the situations that a name may mean, among those that aim at the error handlers of a parent's run.
func (s *Search) Aimed(name string, parent Situation, b Behaviour) []Situation {
	return like(s.atGuards(b.Guards, parent), name)
}

// Stretched returns a pair whose second fault comes later, so that a longer interval of commits or flushes ends before it.
// The first result stays within a usual session. Other situations have no such timings.
func (s *Search) Stretched(x Situation) []Situation {
	mayWait := !slices.ContainsFunc(s.Map.Services, func(v Service) bool { return !v.mayWait() })
	if x.Family != Pairs || x.aimed || !mayWait || len(x.Round) < 2 || x.Round[0].For >= longWait {
		return nil
	}
	return xslices.Map([]clock.Duration{25 * clock.Second, clock.Minute}, func(by clock.Duration) Situation {
		later := x
		later.Round = slices.Concat(x.Round[:1], x.Round[1:].Shifted(by))
		later.Round[0].For += by
		return later
	})
}

// otherTimings are shifts that reach other records of a batch, and another part of the usual interval of commits.
var otherTimings = []clock.Duration{370 * clock.Millisecond, 2500 * clock.Millisecond}

// laterCalls is the number of calls that an edit may add to the work on a record.
const laterCalls = 3

// Variants aims the faults of a kept failure again: at other brokers, at other times, and at the next calls of the service.
func (s *Setting) Variants(schedule Schedule) []Schedule {
	list := s.rotations(schedule)
	for _, by := range otherTimings {
		list = append(list, xslices.Map(schedule, func(round Round) Round { return round.Shifted(by) }))
	}
	atCall := func(f faults.Fault) bool { return f.Request.Kind == faults.CallRequest }
	for by := 1; by <= laterCalls && slices.ContainsFunc(slices.Concat(schedule...), atCall); by++ {
		later := func(f faults.Fault) faults.Fault {
			if atCall(f) {
				f.Request.Skip += by
			}
			return f
		}
		list = append(list, xslices.Map(schedule, func(round Round) Round { return xslices.Map(round, later) }))
	}
	return list
}

// rotations returns a schedule once for each other broker that may have the role of one that it names.
func (s *Setting) rotations(schedule Schedule) (list []Schedule) {
	brokers := (&lister{Setting: s}).brokers()
	for by := 1; by < len(brokers); by++ {
		text := faultWord.ReplaceAllStringFunc(schedule.String(), func(word string) string {
			if i := slices.Index(brokers, word); i >= 0 {
				return brokers[(i+by)%len(brokers)]
			}
			return word
		})
		other, err := ParseSchedule(text, func(string, faults.Fault) error { return nil })
		if err == nil && text != schedule.String() {
			list = append(list, other)
		}
	}
	return list
}

// isName reports whether a word of a selection may be the name of one situation. Only a run shows whether it exists.
func isName(word string) bool {
	return strings.Contains(strings.TrimSpace(word), " ") || slices.Contains(events, faults.Action(word))
}

// Names returns the words that name single situations, without the family that a report prints after a name. It turns a title
// into the stored name.
func (s Selection) Names() []string {
	return xslices.Map(xslices.Filter(s, isName), func(name string) string {
		for _, f := range Families {
			name = strings.TrimSuffix(strings.TrimSpace(name), " ("+string(f)+")")
		}
		return storedName(name)
	})
}

// Lists returns the words that name lists and families.
func (s Selection) Lists() Selection { return slices.DeleteFunc(slices.Clone(s), isName) }

// HasOnlyNames reports whether the selection has single situations, and no list or family.
func (s Selection) HasOnlyNames() bool { return len(s) > 0 && len(s.Lists()) == 0 }

var listedName = regexp.MustCompile(`(?:"(?:[^"\\]|\\.)*"|, |[^,])+`)

// ParseSelection reads a list with commas. The names of situations have quotes, and commas before spaces.
func ParseSelection(text string) Selection {
	return xslices.Map(listedName.FindAllString(text, -1), func(word string) string {
		if isName(word) {
			return word
		}
		return strings.Trim(word, `"`) // as in other lists
	})
}
