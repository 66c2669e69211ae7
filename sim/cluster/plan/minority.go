package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/client/workload"
	"trial/faults"
)

// Minority is a fault that stays. It begins when the cluster has recovered from the other faults, and ends only after the
// clients have made progress without its nodes (rule V17). The zero value is no fault.
type Minority struct {
	Action faults.Action // Kill, Stop, Pause, Cut or Hold
	// Nodes are the candidates. Each one goes down if the cluster tolerates that together with those before it.
	// For Hold, and for Cut with Peers, they may instead be one member of a consumer group.
	Nodes []faults.Target
	// Peers are the other side of a Cut. Between brokers, only the first link that the cluster tolerates is cut.
	// Without Peers, the nodes are cut off from all nodes and clients.
	Peers  []faults.Target
	OneWay bool   // the Cut drops only the packets to the Peers
	Class  string // the requests that a Hold delays
}

// The requests that Kafka can do without, if one broker or one group member can't send them. checks/README.md says
// why it doesn't survive the loss of others.
var (
	lastingBrokerHolds = []string{ReplicationClass, HeartbeatClass}
	lastingMemberHolds = []string{HeartbeatClass, "join-group"}
)

// MinorityActions are the ways in which a minority can be down.
var MinorityActions = []faults.Action{faults.Kill, faults.Stop, faults.Pause, faults.Cut}

var errMinority = errors.New("it needs kill, stop, pause, cut or hold, and nodes without a duration, as in: minority pause leader of t-0, rest")

// String returns the line of a plan without its key.
func (m Minority) String() string {
	return faults.Fault{Action: m.Action, Class: m.Class, Left: m.Nodes, Right: m.Peers, OneWay: m.OneWay}.String()
}

// IsPartial reports whether the nodes of a minority keep running, and lose only a link or one class of messages.
func IsPartial(m Minority) bool { return m.Action == faults.Hold || len(m.Peers) > 0 }

// ImpairedMember returns the index of the client that the plan's minority names, or -1 if it names no group member.
func ImpairedMember(p *Plan) int {
	nodes := p.Minority.Nodes
	return slices.IndexFunc(p.Clients, func(c Client) bool { return len(nodes) == 1 && c.Name == nodes[0].Node && c.Role == workload.Worker })
}

func (p *Plan) parseMinority(words []string) error {
	line := strings.Join(words, " ")
	if strings.HasPrefix(line, "hold ") || strings.HasPrefix(line, "cut ") && strings.ContainsAny(line, "|>") {
		return p.parsePartialMinority(line)
	}
	if len(words) < 2 || !slices.Contains(MinorityActions, faults.Action(words[0])) {
		return errMinority
	}
	nodes, err := faults.ParseTargets(strings.Join(words[1:], " "))
	if err != nil {
		return fmt.Errorf("%w; %w", err, errMinority)
	}
	p.Minority = Minority{Action: faults.Action(words[0]), Nodes: nodes}
	return nil
}

// parsePartialMinority reads a cut or a hold in the syntax of a schedule, without its times.
func (p *Plan) parsePartialMinority(line string) error {
	f, err := faults.ParseFault("0s " + line + " for 1s")
	if err != nil {
		return errMinority // err quotes times that the user didn't write
	}
	p.Minority = Minority{Action: f.Action, Nodes: f.Left, Peers: f.Right, OneWay: f.OneWay, Class: f.Class}
	if f.For = 0; f.String() != p.Minority.String() { // it has more, such as an injection point
		return errMinority
	}
	return nil
}

func (p *Plan) validateMinority() error {
	m := p.Minority
	if m.Action == "" && len(m.Nodes) == 0 {
		return nil
	}
	holds := m.Action == faults.Hold
	if !holds && !slices.Contains(MinorityActions, m.Action) || len(m.Nodes) == 0 || holds != (m.Class != "") ||
		len(m.Peers) > 0 && m.Action != faults.Cut || m.OneWay && len(m.Peers) == 0 {
		return fmt.Errorf("minority: %w", errMinority)
	}
	ofMember := IsPartial(m) && ImpairedMember(p) >= 0
	switch {
	case holds && ofMember && !slices.Contains(lastingMemberHolds, m.Class), holds && !ofMember && !slices.Contains(lastingBrokerHolds, m.Class):
		return fmt.Errorf("minority %v: Kafka need not make progress then; hold %s from a broker, or %s from one group member",
			m, strings.Join(lastingBrokerHolds, " or "), strings.Join(lastingMemberHolds, " or "))
	case ofMember && !holds && !slices.Equal(m.Peers, []faults.Target{{Node: faults.Rest}}):
		return fmt.Errorf("minority %v: a member that still reaches its coordinator keeps its partitions, so cut it from rest", m)
	case ofMember:
		return nil
	}
	known := append(p.BrokerNames(), faults.Controller, faults.Rest, faults.Leader, faults.Follower, faults.Zone)
	for _, t := range slices.Concat(m.Nodes, m.Peers) {
		if !slices.Contains(known, t.Node) {
			return fmt.Errorf("minority: %v is no broker or controller; this cluster has %s", t, strings.Join(p.BrokerNames(), ", "))
		}
	}
	return nil
}
