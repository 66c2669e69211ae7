package assignors

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"trial/client/assignor"
	serverside "trial/engine/kafka/group/assign"
)

func uuid(id serverside.TopicID) string { return base64.RawURLEncoding.EncodeToString(id[:]) }

func readUUID(s string) (id serverside.TopicID) {
	b, _ := base64.RawURLEncoding.DecodeString(s)
	copy(id[:], b)
	return id
}

// Names with special properties: equal hash codes, hash codes that differ by 31, or characters of
// two UTF-16 units.
var (
	topicNames  = []string{"orders", "pay", "t-10", "t-20", "t-30", "t-11", "AaAa", "BBBB", "AaBB", "a.b_c", "x", "Z9", "orders-2", "a-rather-long-name-of-a-topic", "t", "0"}
	memberNames = []string{"consumer-shop-1-%08x", "AaAa%x", "BBBB%x", "m%d", "\U0001f600-%d", "\uffee-%d", "ü%x"}
	rackNames   = []string{"a", "b", "c"}
	assignors   = []string{"server-uniform", "server-range", "range", "roundrobin", "sticky", "cooperative-sticky"}
)

// Draw generates assignments of one group over several generations. Members, topics and
// subscriptions change between them.
func Draw(rng *rand.Rand) (lines []string) {
	g := &assignGroup{assignor: assignors[rng.IntN(len(assignors))]}
	d := drawing{rng, g, rng.IntN(3) > 0, rng.IntN(3) == 0, 1 + rng.IntN(12)}
	if rng.IntN(30) == 0 {
		d.most = 300
	}
	for range 1 + rng.IntN(8) {
		d.addTopic()
	}
	for range 1 + rng.IntN(7) {
		d.addMember()
	}
	if rng.IntN(20) == 0 {
		for range 60 {
			d.addMember()
		}
	}
	for generation := range int32(1 + rng.IntN(6)) {
		lines = append(lines, g.String())
		given, err := g.given()
		if err != nil {
			break
		}
		for i := range g.members {
			m := &g.members[i]
			server := strings.HasPrefix(g.assignor, "server-")
			if server || rng.IntN(12) > 0 { // otherwise the member has missed this generation
				m.has, m.generation = given[i], generation
			}
			if rng.IntN(40) == 0 && m.generation > 0 {
				m.generation = -1
			}
		}
		d.change()
	}
	return lines
}

// drawing generates and changes a group.
type drawing struct {
	*rand.Rand
	g     *assignGroup
	same  bool // all members have the same subscription
	racks bool
	most  int // maximum number of partitions of a topic
}

func (d *drawing) addTopic() {
	name := topicNames[d.IntN(len(topicNames))]
	if slices.ContainsFunc(d.g.topics, func(t assignTopic) bool { return t.name == name }) {
		return
	}
	t := assignTopic{name: name}
	for i := range t.id {
		t.id[i] = byte(d.Uint32())
	}
	d.g.topics = append(d.g.topics, t)
	d.grow(len(d.g.topics) - 1)
}

func (d *drawing) grow(topic int) {
	t := &d.g.topics[topic]
	for range 1 + d.IntN(d.most) {
		var racks []string
		for _, r := range rackNames {
			if d.racks && d.IntN(2) == 0 {
				racks = append(racks, r)
			}
		}
		t.racks = append(t.racks, racks)
	}
}

func (d *drawing) names() (names []string) {
	for _, t := range d.g.topics {
		if d.IntN(2) == 0 {
			names = append(names, t.name)
		}
	}
	if d.IntN(10) == 0 {
		names = append(names, "no-such-topic")
	}
	return names
}

func (d *drawing) addMember() {
	m := assignMember{id: fmt.Sprintf(memberNames[d.IntN(len(memberNames))], d.IntN(1<<20)), generation: -1}
	if slices.ContainsFunc(d.g.members, func(o assignMember) bool { return o.id == m.id }) {
		return
	}
	if d.IntN(4) == 0 {
		m.instance = "i" + m.id
	}
	if d.racks && d.IntN(5) > 0 {
		m.rack = rackNames[d.IntN(len(rackNames))]
	}
	if m.names = d.names(); d.same && len(d.g.members) > 0 {
		m.names = slices.Clone(d.g.members[0].names)
	}
	if d.g.assignor[0] == 's' && d.g.assignor != "sticky" && d.IntN(15) == 0 {
		m.matching = d.names()
	}
	d.g.members = append(d.g.members, m)
}

// change adds or removes members, changes subscriptions, or lets members claim partitions that
// they no longer own.
func (d *drawing) change() {
	for range 1 + d.IntN(3) {
		i := d.IntN(len(d.g.members))
		switch m := &d.g.members[i]; d.IntN(8) {
		case 0, 1, 2:
			d.addMember()
		case 3, 4:
			if len(d.g.members) > 1 {
				d.g.members = slices.Delete(d.g.members, i, i+1)
			}
		case 5:
			d.grow(d.IntN(len(d.g.topics)))
		case 6:
			if m.names = d.names(); d.same {
				for j := range d.g.members {
					d.g.members[j].names = slices.Clone(m.names)
				}
			}
		case 7:
			if d.g.assignor == "sticky" || d.g.assignor == "cooperative-sticky" {
				other := d.g.members[d.IntN(len(d.g.members))].has
				m.has = slices.Clone(m.has)
				for _, p := range other[:d.IntN(len(other)+1)] {
					if !slices.Contains(m.has, p) {
						m.has = append(m.has, p)
					}
				}
				slices.SortFunc(m.has, assignor.Compare)
			}
		}
	}
}
