package brokers

import (
	"encoding/base64"
	"fmt"
	"reflect"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
	"trial/sim/kafkadist"
)

// The ports of a ZooKeeper server.
const (
	zooKeeperPort = 2181
	quorumPort    = 2888 // of the leader of ZooKeeper
)

// Values are what the templates of a description can use.
type Values struct {
	Peer
	Port, ControllerPort int
	Broker, Controller   bool // the roles of the node
	Rack                 string
	Nodes, Voters        []Peer // with ZooKeeper, the voters are its servers
	ClusterID            string
	Volumes              []string // the mount points of the disks
	Data                 string   // the first of them
	Config               string   // the directory of the description's files
	Settings             map[string]string
	SessionMs            int64
	// The features of the plan.
	ELR        bool
	Txn, KRaft int
	ZooKeeper  bool
	Ensemble   bool // ZooKeeper runs alone, and the settings are its own
	// Replaced means that the node has run before, so a format is that of a new disk.
	Replaced bool

	// Java is the command of a JVM with the jars of a release of Apache Kafka.
	Java string
	// Protocol is the release with which the cluster has started, such as 3.9.
	Protocol string
	version  kafkadist.Version
}

// valueNames lists the fields of Values as templates write them.
func valueNames() string {
	var names []string
	for _, f := range reflect.VisibleFields(reflect.TypeFor[Values]()) {
		if f.IsExported() && !f.Anonymous {
			names = append(names, "."+f.Name)
		}
	}
	return strings.Join(names, ", ")
}

// Peer is a node of the cluster.
type Peer struct {
	ID   int32
	Host string
}

// DirectoryID returns the id of the node's first metadata directory, for a quorum with its voters in the log (KIP-853).
func (p Peer) DirectoryID() string {
	return base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "directory%7d", p.ID))
}

// Since reports whether the node runs this release of Apache Kafka or a later one.
func (v Values) Since(major, minor int) bool { return v.version.AtLeast(major, minor) }

// ValuesOf returns the values that depend neither on the engine nor on the time.
func ValuesOf(p *plan.Plan, id int32) Values {
	peer := func(id int32) Peer { return Peer{id, plan.NodeName(id)} }
	node := p.Node(id)
	clientPort, controllerPort := plan.Ports(p.Engine)
	v := Values{
		Peer: peer(id), Port: int(clientPort), ControllerPort: int(controllerPort), Broker: p.IsBroker(id), Controller: p.IsVoter(id), Rack: node.Rack,
		Nodes: xslices.Map(p.NodesWhere(func(int32) bool { return true }), peer), Voters: xslices.Map(p.Voters(), peer), ClusterID: world.ClusterID,
		Config: "/run/trial", ELR: p.ELR, Txn: p.Txn, KRaft: p.KRaft, ZooKeeper: p.UsesZooKeeper(), SessionMs: p.SessionTimeout().Ms(),
	}
	for i := range node.NumVolumes() {
		v.Volumes = append(v.Volumes, fmt.Sprint("/var/lib/trial/", i))
	}
	if v.Data = v.Volumes[0]; v.ZooKeeper && !v.Broker {
		v.Port = zooKeeperPort
	}
	if p.Engine != nil {
		v.Ensemble = p.Engine.IsEnsemble()
		v.Protocol = fmt.Sprintf("%d.%d", p.Engine.Release[0], p.Engine.Release[1])
	}
	return v
}
