package scenario

import (
	"math"
	"strconv"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// hardTopics are groups of names for the topics of a plan, except the first one, which is always t. A broker
// makes directories, metric names and records of them.
var hardTopics = [][]string{
	{"t-0", "t-0-0"}, // a partition of one topic looks like another topic
	{"__consumer_offsets-0", "__transaction_state-0"},
	{"T", "t-"},
	{"t-delete", "t-future"},
	{"...", "_"},
	{"-1", "0"},
	{"AaAa", "BBBB"}, // equal hash codes in Java
}

// hardNames are groups of names for groups, transactional ids and clients. All of them are valid in Kafka.
var hardNames = [][]string{
	{"a", "ab", "abc", "abcd", "abcde", "abcdef", "abcdefg", "abcdefgh"},
	{"AaAaAa", "AaAaBB", "AaBBAa", "AaBBBB", "BBAaAa", "BBAaBB", "BBBBAa", "BBBBBB"}, // equal hash codes in Java: one coordinator partition
	{"\u00e9", "e\u0301", "gr\u00f6\u00dfe", "\u7fa4\u7d44", "\U0001f600", "\U0001f600\U0001f600", "\u202ea", "\ufeffa"},
	// The first has the hash code Integer.MIN_VALUE. Names of white space alone are missing, because brokers
	// take them for empty names in requests of KIP-848.
	{"polygenelubricants", " a", "a ", "null", "-1", "/", "..", "\x00a"},
}

// longName returns a name of the given length that differs for each i.
func longName(i, size int) string {
	return strconv.Itoa(i) + strings.Repeat("l", size-len(strconv.Itoa(i)))
}

// drawNames gives the topics, groups, transactional ids or clients of some plans names that are easily
// confused, or as long as possible. fixed means that the caller has chosen the topics.
func drawNames(p *plan.Plan, s *engine.Stream, fixed bool) {
	// A coordinator writes several records with these names in one batch, which must fit into a segment.
	roomy := p.SettingOr("internal.segment.bytes", 1<<20) >= 1<<16
	if !fixed && s.Chance(1, 6) {
		drawTopicNames(p, s, roomy)
	}
	room := roomForNames(p)
	for _, kind := range []string{"g", "x", "i", ""} {
		list := namedParts(p, kind)
		if !s.Chance(1, 6) {
			continue
		}
		names := hardNames[s.Pick(len(hardNames))]
		if kind == "i" { // must be valid names of topics
			names = hardNames[s.Pick(2)]
		}
		if s.Chance(1, 4) {
			size := longSize(s, kind, roomy)
			if kind != "x" {
				size = max(min(size, room), shortestLongName)
				room -= size
			}
			names = longNames(len(list), size)
		}
		for i, key := range list[:min(len(list), len(names))] {
			p.Names = plan.SetConfig(p.Names, key, names[i])
		}
	}
}

// shortestLongName is the length of a long name if there is no room for more.
const shortestLongName = 16

// roomForNames returns how long a group id, an instance id and a client id may be together. A coordinator that
// converts a group to the consumer protocol (KIP-848) writes several records for each member in one batch. If that
// does not fit into a segment, the member can never join, as in Kafka.
func roomForNames(p *plan.Plan) int {
	const recordsOfMember, recordsOfGroup, otherBytes = 4, 8, 100
	room := math.MaxInt32
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Worker && c.Protocol == client.ConsumerProtocol {
			members := xslices.Count(p.Clients, func(o plan.Client) bool { return o.Role == workload.Worker && o.Group == c.Group })
			records := recordsOfGroup + members*recordsOfMember
			room = min(room, int(min(p.SettingOr("internal.segment.bytes", 1<<20), 1<<20))/records-otherBytes)
		}
	}
	return room
}

// drawTopicNames renames all topics except the first. If there is no other, it adds one.
func drawTopicNames(p *plan.Plan, s *engine.Stream, roomy bool) {
	if len(p.Topics) == 1 {
		p.Topics = plan.Plan{Topics: append(p.Topics, p.Topics[0])}.Clone().Topics
		p.Topics[1].Partitions = int32(s.Between(1, 2))
		for i := range p.Clients {
			p.Clients[i].Topics = 2
		}
	}
	names := hardTopics[s.Pick(len(hardTopics))]
	if roomy && s.Chance(1, 3) {
		names = longNames(2, 249)
	}
	for i := range min(len(p.Topics)-1, len(names)) {
		p.Topics[i+1].Name = names[i]
	}
}

// longSize chooses a length at a limit: that of a topic name, of a byte, or of Kafka's strings. A member id
// is 37 bytes longer than the client id. Error messages quote the group id, and Kafka can't send one that is
// too long, so an expired member would never learn that it must join again.
func longSize(s *engine.Stream, kind string, roomy bool) int {
	switch {
	case kind == "i":
		return 249
	case roomy && kind == "g":
		return [...]int{256, 1000, 1<<15 - 256}[s.Pick(3)]
	case roomy:
		return [...]int{256, 1000, 1<<15 - 38}[s.Pick(3)]
	}
	return [...]int{249, 255, 256}[s.Pick(3)]
}

func longNames(n, size int) (names []string) {
	for i := range n {
		names = append(names, longName(i, size))
	}
	return names
}

// namedParts returns the keys of plan.Names that the clients of a plan have: groups (g), transactional ids
// (x), group instance ids (i) or roles ("").
func namedParts(p *plan.Plan, kind string) (keys []string) {
	add := func(key string) { keys = xslices.AppendNew(keys, key) }
	for i := range p.Clients {
		switch c := &p.Clients[i]; {
		case kind == "g" && c.Group > 0:
			add("g" + strconv.Itoa(c.Group))
		case kind == "x" && c.TxnID > 0:
			add("x" + strconv.Itoa(c.TxnID))
		case kind == "i" && c.Static != 0 && c.Role == workload.Worker:
			add("i" + strconv.Itoa(plan.FirstClient+i))
		case kind == "":
			add(c.Role.String())
		}
	}
	return keys
}
