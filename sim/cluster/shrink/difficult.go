package shrink

import (
	"regexp"
	"slices"
	"strings"

	"trial/client/workload"
	"trial/sim/cluster/plan"
)

// data replaces difficult data and names by harmless ones: first everything at once, then each kind, then
// client by client.
func (s *shrinker) data() {
	if s.try(Harmless(s.best)) {
		return
	}
	s.edit(func(p *plan.Plan) { *p = WithTopicNames(*p) })
	s.edit(func(p *plan.Plan) { p.Start = plan.Start{} })
	for _, n := range slices.Clone(s.best.Names) {
		s.edit(func(p *plan.Plan) {
			p.Names = slices.DeleteFunc(p.Names, func(o plan.Setting) bool { return o.Key == n.Key })
		})
	}
	for kind := range workload.DifficultKinds() {
		s.edit(func(p *plan.Plan) {
			for i := range p.Clients {
				p.Clients[i].Difficult &^= 1 << kind
			}
		})
	}
	for i := range s.best.Clients {
		s.edit(func(p *plan.Plan) { p.Clients[i].Difficult = 0 })
		s.edit(func(p *plan.Plan) { p.Clients[i].EdgeBytes = 0 })
	}
}

// edit tries a changed copy of the best plan, unless it is the same plan.
func (s *shrinker) edit(change func(*plan.Plan)) {
	p := s.best.Clone()
	if change(&p); p.String() != s.best.String() {
		s.try(p)
	}
}

// Harmless returns a copy of a plan without difficult data and names.
func Harmless(p plan.Plan) plan.Plan {
	p = WithTopicNames(p.Clone())
	p.Names, p.Start = nil, plan.Start{}
	for i := range p.Clients {
		p.Clients[i].Difficult, p.Clients[i].EdgeBytes = 0, 0
	}
	return p
}

var topicWord = regexp.MustCompile(`[A-Za-z0-9._-]+`)

// WithTopicNames gives the topics of a plan the default names. Faults, triggers and updates name them, too.
// It returns p itself if that is not possible.
func WithTopicNames(p plan.Plan) plan.Plan {
	names, inFaults := map[string]string{}, false
	for i := range p.Topics {
		names[p.Topics[i].Name] = workload.TopicName(i)
	}
	rename := func(word string) string {
		if name, ok := names[word]; ok && !inFaults { // faults name partitions, never topics
			return name
		}
		if i := strings.LastIndexByte(word, '-'); i > 0 && names[word[:i]] != "" {
			return names[word[:i]] + word[i:]
		}
		return word
	}
	lines := strings.Split(p.String(), "\n")
	for i, line := range lines {
		key, rest, _ := strings.Cut(line, " ")
		if inFaults || key == "update" || key == "do" {
			lines[i] = key + line[len(key):len(line)-len(rest)] + topicWord.ReplaceAllStringFunc(rest, rename)
		} else if key == "topic" {
			lines[i] = key + " " + strings.Replace(rest, strings.Fields(rest)[0], rename(strings.Fields(rest)[0]), 1)
		}
		inFaults = inFaults || key == "faults"
	}
	renamed, err := plan.ParsePlan(strings.Join(lines, "\n"))
	if err != nil {
		return p
	}
	renamed.Engine = p.Engine // the text has only its name
	for i := range renamed.Topics {
		renamed.Topics[i].Drawn = p.Topics[i].Drawn
	}
	return renamed
}
