package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/climate"
)

// Node describes a node that differs from the default. By default the nodes are brokers, and the
// first five are controllers, too. They have no zone, and one volume that survives the pod.
type Node struct {
	ID    int32
	Roles Roles
	Rack  string // broker.rack, which the brokers report; "" for none
	Zone  string // failure zone of the machine, which the brokers may not know; "" for Rack
	// Volumes is the number of log directories; 0 means 1. The first one contains the metadata log.
	Volumes int32
	// Storage is Persistent (the default) or Ephemeral for each volume. One element is for all
	// volumes. Ephemeral volumes are empty after the pod is replaced.
	Storage []string
	// From is the time when the node joins the cluster. At Until, its replicas are moved to other
	// nodes; then it stops. 0 means the start and the end of the run.
	From, Until clock.Instant
	// Grace is the time for the clean shutdown of its pod, after which it is killed; nil for faults.Grace.
	Grace *clock.Duration
}

// Roles is process.roles of a node.
type Roles string

// The roles.
const (
	DefaultRoles   Roles = ""
	BrokerOnly     Roles = "broker"
	ControllerOnly Roles = "controller"
	BothRoles      Roles = "broker,controller"
)

// Storage words.
const (
	Persistent = "persistent" // a network disk, which is attached to the machine of the pod
	Ephemeral  = "ephemeral"  // a directory of the machine, which is deleted with the pod
)

// MaxVolumes is the largest number of volumes of a node.
const MaxVolumes = 16

// Node returns the description of a node, also if it is the default.
func (p *Plan) Node(id int32) Node {
	for _, n := range p.Nodes {
		if n.ID == id {
			return n
		}
	}
	return Node{ID: id}
}

// NodeName returns the name of a node in plans, faults and messages.
func NodeName(id int32) string {
	const usual = "n0n1n2n3n4n5n6n7n8n9" // observers ask for a name with each event, so these don't allocate
	if 0 <= id && int(id) < len(usual)/2 {
		return usual[2*id : 2*id+2]
	}
	return "n" + strconv.Itoa(int(id))
}

// PartitionName returns the name of a partition in plans, faults and messages, such as t-0.
func PartitionName(topic string, partition int32) string {
	return topic + "-" + strconv.Itoa(int(partition))
}

// SplitPartition is the inverse of PartitionName. The partition is -1 if the name has none.
func SplitPartition(of string) (topic string, partition int32) {
	i := strings.LastIndexByte(of, '-')
	if i < 0 {
		return of, -1
	}
	n, err := strconv.ParseInt(of[i+1:], 10, 32)
	if err != nil {
		return of, -1
	}
	return of[:i], int32(n)
}

// IsBroker reports whether a node hosts partitions.
func (p *Plan) IsBroker(id int32) bool {
	return p.Node(id).Roles != ControllerOnly && !p.Engine.IsEnsemble()
}

// IsVoter reports whether a node is a voter of the metadata quorum. If no node has roles, the first
// maxVoters nodes are voters. With ZooKeeper, the voters are its servers.
func (p *Plan) IsVoter(id int32) bool {
	if p.UsesZooKeeper() {
		return id <= p.Brokers && !p.IsBroker(id)
	}
	switch p.Node(id).Roles {
	case ControllerOnly, BothRoles:
		return true
	case BrokerOnly:
		return false
	}
	return id <= maxVoters && id <= p.Brokers
}

// NodesWhere returns the nodes for which f returns true.
func (p *Plan) NodesWhere(f func(int32) bool) []int32 {
	var out []int32
	for id := int32(1); id <= p.Brokers; id++ {
		if f(id) {
			out = append(out, id)
		}
	}
	return out
}

// Voters returns the controllers.
func (p *Plan) Voters() []int32 { return p.NodesWhere(p.IsVoter) }

// Hosts returns the brokers, which host partitions.
func (p *Plan) Hosts() []int32 { return p.NodesWhere(p.IsBroker) }

// NumVolumes returns the number of log directories.
func (n *Node) NumVolumes() int { return int(max(n.Volumes, 1)) }

// Ephemeral reports whether a volume is deleted with the pod of the node.
func (n *Node) Ephemeral(volume int) bool {
	switch len(n.Storage) {
	case 0:
		return false
	case 1:
		return n.Storage[0] == Ephemeral
	}
	return n.Storage[volume] == Ephemeral
}

func (n *Node) zone() string { return cmp.Or(n.Zone, n.Rack) }

// Zones returns the sorted names of all zones.
func (p *Plan) Zones() []string {
	var out []string
	for _, n := range p.Nodes {
		if z := n.zone(); z != "" {
			out = append(out, z)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// NodesInZone returns the names of the nodes in a zone.
func (p *Plan) NodesInZone(name string) []string {
	var out []string
	for id := int32(1); id <= p.Brokers; id++ {
		if n := p.Node(id); n.zone() == name {
			out = append(out, NodeName(id))
		}
	}
	return out
}

// String returns the line of the node in a plan, without its key.
func (n Node) String() string {
	words := []string{NodeName(n.ID)}
	add := func(key, value string) {
		if value != "" {
			words = append(words, key+"="+value)
		}
	}
	add("roles", string(n.Roles))
	add("rack", n.Rack)
	add("zone", n.Zone)
	if n.Volumes > 1 {
		add("volumes", strconv.Itoa(int(n.Volumes)))
	}
	add("storage", strings.Join(n.Storage, ","))
	if n.Grace != nil {
		add("grace", n.Grace.String())
	}
	return strings.Join(words, " ") + printSpan(n.From, n.Until)
}

// printSpan prints the times when a node or topic is added and removed.
func printSpan(from, until clock.Instant) (s string) {
	if from != 0 {
		s += " from=" + from.String()
	}
	if until != 0 {
		s += " until=" + until.String()
	}
	return s
}

func setInstant(v string, to *clock.Instant) error {
	at, err := clock.Parse(v)
	if err == nil {
		*to = clock.Instant(at)
	}
	return err
}

func (p *Plan) parseNode(words []string) error {
	if len(words) == 0 {
		return fmt.Errorf("it needs a node, as in: node n4 roles=broker rack=a volumes=2 storage=ephemeral")
	}
	var n Node
	id, ok := strings.CutPrefix(words[0], "n")
	if !ok || climate.Set(&n.ID, id) != nil {
		return fmt.Errorf("%q is not a node; the nodes are n1, n2 and so on", words[0])
	}
	for _, w := range words[1:] {
		k, v, ok := strings.Cut(w, "=")
		if !ok || v == "" {
			return fmt.Errorf("%q is not of the form key=value", w)
		}
		switch k {
		case "roles":
			n.Roles = Roles(v)
			if n.Roles == "controller,broker" {
				n.Roles = BothRoles
			}
		case "rack":
			n.Rack = v
		case "zone":
			n.Zone = v
		case "volumes":
			if err := climate.Set(&n.Volumes, v); err != nil {
				return fmt.Errorf("%s: %w", k, err)
			}
		case "storage":
			n.Storage = strings.Split(v, ",")
		case "grace":
			n.Grace = new(clock.Duration)
			if err := climate.Set(n.Grace, v); err != nil {
				return fmt.Errorf("%s: %w", k, err)
			}
		case "from", "until":
			to := &n.From
			if k == "until" {
				to = &n.Until
			}
			if err := setInstant(v, to); err != nil {
				return fmt.Errorf("%s: %w", k, err)
			}
		default:
			return fmt.Errorf("unknown key %q; known are roles, rack, zone, volumes, storage, grace, from, until", k)
		}
	}
	p.Nodes = append(p.Nodes, n)
	return nil
}

func (p *Plan) validateNodes() error {
	var seen []int32
	for i := range p.Nodes {
		n := &p.Nodes[i]
		name := NodeName(n.ID)
		switch {
		case n.ID < 1 || n.ID > p.Brokers:
			return fmt.Errorf("node %s: with brokers %d the nodes are n1 to n%d", name, p.Brokers, p.Brokers)
		case slices.Contains(seen, n.ID):
			return fmt.Errorf("node %s is defined twice", name)
		case !slices.Contains([]Roles{DefaultRoles, BrokerOnly, ControllerOnly, BothRoles}, n.Roles):
			return fmt.Errorf("node %s: roles=%s is none of broker, controller, broker,controller", name, n.Roles)
		case n.Volumes < 0 || n.Volumes > MaxVolumes:
			return fmt.Errorf("node %s: volumes=%d; 1 to %d are possible", name, n.Volumes, MaxVolumes)
		case len(n.Storage) > 1 && len(n.Storage) != n.NumVolumes():
			return fmt.Errorf("node %s: storage names %d volumes, the node has %d", name, len(n.Storage), n.NumVolumes())
		case n.Grace != nil && *n.Grace < 0:
			return fmt.Errorf("node %s: grace=%v; it must not be negative", name, *n.Grace)
		case strings.ContainsAny(n.Rack+n.Zone, " \t\n,|>=#"):
			return fmt.Errorf("node %s: the name of a rack or zone is one word without , | > = #", name)
		}
		for _, s := range n.Storage {
			if s != Persistent && s != Ephemeral {
				return fmt.Errorf("node %s: storage=%s is neither %s nor %s", name, s, Persistent, Ephemeral)
			}
		}
		if err := p.validateSpan(n); err != nil {
			return err
		}
		seen = append(seen, n.ID)
	}
	switch {
	case len(p.Voters()) == 0:
		return fmt.Errorf("no node is a controller; give one roles=controller or roles=broker,controller")
	case len(p.Hosts()) == 0 && !p.Engine.IsEnsemble():
		return fmt.Errorf("no node is a broker; give one roles=broker or roles=broker,controller")
	}
	for _, f := range p.Faults {
		for _, t := range slices.Concat(f.Left, f.Right) {
			if t.Node == "zone" && len(p.NodesInZone(t.Of)) == 0 {
				return fmt.Errorf("fault %q: no node is in zone %s; the plan has the zones: %s", f, t.Of, strings.Join(p.Zones(), ", "))
			}
			if n := p.Node(int32(slices.Index(p.BrokerNames(), t.Node) + 1)); n.ID > 0 && int(t.Volumes) > n.NumVolumes() {
				return fmt.Errorf("fault %q: %s has %d volumes, counted from 0", f, t.Node, n.NumVolumes())
			}
		}
	}
	return nil
}

// BrokerNames returns the names of all nodes: n1, n2 and so on.
func (p *Plan) BrokerNames() []string {
	out := make([]string, p.Brokers)
	for i := range out {
		out[i] = "n" + strconv.Itoa(i+1)
	}
	return out
}

// ClientNames returns the names of the client nodes.
func (p *Plan) ClientNames() []string {
	return xslices.Map(p.Clients, func(c Client) string { return c.Name })
}

// PartitionNames returns the partitions that triggers of the plan may name.
func (p *Plan) PartitionNames() []string {
	var out []string
	for _, t := range p.Topics {
		for i := range t.Partitions {
			out = append(out, PartitionName(t.Name, i))
		}
	}
	return out
}

// ValidNodeName reports whether faults can name a client node with this name.
func ValidNodeName(name string) bool {
	switch name {
	case "", faults.Leader, faults.Follower, faults.Controller, faults.Rest, faults.Everyone, "of", "for", "by", "from":
		return false
	}
	return strings.IndexFunc(name, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' || r == '_')
	}) < 0
}
