package plan

import (
	"cmp"
	"slices"
	"strconv"

	"trial/client/workload"
)

// Started returns the clients that the actions of the plan start, in the order of their nodes. The configuration of a
// client has its role, and the settings acks and group.
func (p *Plan) Started() []Client {
	c, groups := CastOf(p), p.namedGroups()
	var started []Client
	for i := range p.Actions {
		a := &p.Actions[i]
		if a.administers() && !slices.ContainsFunc(started, func(k Client) bool { return k.Name == AdminName }) {
			started = append(started, Client{Name: AdminName, Config: workload.Default(workload.Admin)})
		}
		if n := len(c.clients); c.Add(a) == nil && len(c.clients) > n {
			k := c.clients[n]
			if k.Config = workload.Default(k.Role); k.Role == workload.Worker {
				k.Group = workload.FirstNamedGroup + slices.Index(groups, a.Value(groupID, ""))
			} else if acks, err := strconv.Atoi(a.Value("acks", "")); err == nil {
				k.Acks = acks
			}
			started = append(started, k)
		}
	}
	return started
}

const groupID = "group.id"

// namedGroups returns the groups of the consumers that actions start, in the order of their numbers.
func (p *Plan) namedGroups() (groups []string) {
	for i := range p.Actions {
		if a := &p.Actions[i]; (a.Verb == "consumer" || a.Verb == ShareVerb) && !slices.Contains(groups, a.Value(groupID, "")) {
			groups = append(groups, a.Value(groupID, ""))
		}
	}
	return groups
}

// GroupName returns the group.id of a group by its number in the history.
func (p *Plan) GroupName(number int) string {
	if groups, i := p.namedGroups(), number-workload.FirstNamedGroup; i >= 0 && i < len(groups) {
		return groups[i]
	}
	name := "g" + strconv.Itoa(number)
	return cmp.Or(ConfigValue(p.Names, name), name)
}
