// Package assignors generates groups, and assigns their partitions with Trial's assignors, those of clients and of the broker.
// A group and its result each have a form in one line, so tests can compare them with Kafka's.
//
// Not here: Kafka's results (tests/platforms/kafka/interop), and the stored sample of them (tests/e2e/serve).
package assignors

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/client/assignor"
	serverside "trial/engine/kafka/group/assign"
)

// assignGroup is a group to assign partitions to. Its text form is one line, which
// Assignments.java reads as well: the assignor, then the topics with their ids and the racks
// of each partition, then the members. A member has an instance (i), a generation (g), a
// rack (k), topics (n), a topic expression (r) and its current partitions (h).
type assignGroup struct {
	assignor string
	topics   []assignTopic
	members  []assignMember
}

type assignTopic struct {
	name  string
	id    serverside.TopicID
	racks [][]string
}

type assignMember struct {
	id, instance, rack string
	generation         int32
	names, matching    []string
	has                []assignor.Partition
}

func (g *assignGroup) String() string {
	var b strings.Builder
	b.WriteString(g.assignor)
	for _, t := range g.topics {
		racks := make([]string, len(t.racks))
		for i, r := range t.racks {
			racks[i] = cmp.Or(strings.Join(r, "+"), "-")
		}
		fmt.Fprintf(&b, " %s=%s=%s", t.name, uuid(t.id), strings.Join(racks, "/"))
	}
	for _, m := range g.members {
		fmt.Fprintf(&b, " | %s", m.id)
		if m.instance != "" {
			fmt.Fprintf(&b, " i=%s", m.instance)
		}
		if m.rack != "" {
			fmt.Fprintf(&b, " k=%s", m.rack)
		}
		if m.generation >= 0 {
			fmt.Fprintf(&b, " g=%d", m.generation)
		}
		fmt.Fprintf(&b, " n=%s", strings.Join(m.names, ","))
		if m.matching != nil {
			fmt.Fprintf(&b, " r=%s", strings.Join(m.matching, ","))
		}
		if len(m.has) > 0 {
			fmt.Fprintf(&b, " h=%s", strings.ReplaceAll(strings.TrimSpace(byTopic(m.has)), " ", ";"))
		}
	}
	return b.String()
}

// byTopic formats partitions as " orders:0,1 pay:3".
func byTopic(parts []assignor.Partition) string {
	var b strings.Builder
	for i, p := range parts {
		if i == 0 || parts[i-1].Topic != p.Topic {
			fmt.Fprintf(&b, " %s:%d", p.Topic, p.Partition)
			continue
		}
		fmt.Fprintf(&b, ",%d", p.Partition)
	}
	return b.String()
}

func readByTopic(s string) (parts []assignor.Partition) {
	for topic := range strings.FieldsFuncSeq(s, func(r rune) bool { return r == ';' || r == ' ' }) {
		name, list, _ := strings.Cut(topic, ":")
		for p := range strings.SplitSeq(list, ",") {
			n, _ := strconv.Atoi(p)
			parts = append(parts, assignor.Partition{Topic: name, Partition: int32(n)})
		}
	}
	return parts
}

func parseGroup(line string) *assignGroup {
	parts := strings.Split(line, " | ")
	head := strings.Fields(parts[0])
	g := &assignGroup{assignor: head[0]}
	for _, s := range head[1:] {
		f := strings.Split(s, "=")
		t := assignTopic{name: f[0], id: readUUID(f[1])}
		for r := range strings.SplitSeq(f[2], "/") {
			var racks []string
			if r != "-" {
				racks = strings.Split(r, "+")
			}
			t.racks = append(t.racks, racks)
		}
		g.topics = append(g.topics, t)
	}
	for _, s := range parts[1:] {
		words := strings.Split(s, " ")
		m := assignMember{id: words[0], generation: -1}
		for _, w := range words[1:] {
			key, value, _ := strings.Cut(w, "=")
			list := strings.FieldsFunc(value, func(r rune) bool { return r == ',' })
			switch key {
			case "i":
				m.instance = value
			case "k":
				m.rack = value
			case "g":
				n, _ := strconv.Atoi(value)
				m.generation = int32(n)
			case "n":
				m.names = list
			case "r":
				m.matching = list
			case "h":
				m.has = readByTopic(value)
			}
		}
		g.members = append(g.members, m)
	}
	return g
}

// Assign runs Trial's assignor for the group in a line, and formats the result like Assignments.java.
func Assign(line string) string {
	g := parseGroup(line)
	given, err := g.given()
	if err != nil {
		return "error" // Kafka's assignor throws an exception
	}
	out := make([]string, len(g.members))
	for i, m := range g.members {
		out[i] = m.id + byTopic(given[i])
	}
	return strings.Join(out, " | ")
}

func (g *assignGroup) given() ([][]assignor.Partition, error) {
	if name, server := strings.CutPrefix(g.assignor, "server-"); server {
		return g.byServer(name), nil
	}
	members := make([]assignor.Member, len(g.members))
	for i, m := range g.members {
		members[i] = assignor.Member{ID: m.id, Instance: m.instance, Rack: m.rack, Topics: m.names, Owned: m.has, Generation: m.generation, Assigned: -1}
		if len(m.has) > 0 && g.assignor == "sticky" {
			members[i].Assigned = m.generation
		}
	}
	for a := assignor.Range; ; a++ {
		if a.String() == g.assignor {
			given, _, err := a.Assign(assignor.NewState(), members, func(name string) assignor.Topic {
				i := slices.IndexFunc(g.topics, func(t assignTopic) bool { return t.name == name })
				if i < 0 {
					return assignor.Topic{}
				}
				return assignor.Topic{Partitions: int32(len(g.topics[i].racks)), Racks: g.topics[i].racks}
			})
			return given, err
		}
	}
}

func (g *assignGroup) byServer(name string) [][]assignor.Partition {
	byName, byID := map[string]serverside.Topic{}, map[serverside.TopicID]string{}
	for _, t := range g.topics {
		byName[t.name], byID[t.id] = serverside.Topic{ID: t.id, Partitions: int32(len(t.racks))}, t.name
	}
	in := serverside.Group{Topic: func(name string) (serverside.Topic, bool) { t, ok := byName[name]; return t, ok }}
	for _, m := range g.members {
		to := serverside.Member{ID: m.id, Names: m.names, Matching: m.matching}
		if m.instance != "" {
			to.Instance = &m.instance
		}
		for _, p := range m.has {
			to.Assigned = append(to.Assigned, serverside.Partition{Topic: byName[p.Topic].ID, Index: p.Partition})
		}
		in.Members = append(in.Members, to)
	}
	how, _ := serverside.ByName(name)
	got, out := how(in), make([][]assignor.Partition, len(g.members))
	for i, m := range g.members {
		for _, p := range got[m.id] {
			out[i] = append(out[i], assignor.Partition{Topic: byID[p.Topic], Partition: p.Index})
		}
	}
	return out
}
