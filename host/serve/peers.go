package serve

import (
	"crypto/sha256"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// Peer is one node of a cluster in which each node is a separate process. It has the addresses for
// clients and for the other nodes.
type Peer struct {
	ID             int32
	Host           string
	Port           int // for clients and brokers
	ControllerPort int // for the metadata quorum
}

// controllerOffset is the default difference between the port of a controller and that of its
// broker.
const controllerOffset = 1000

// firstVoters is the number of peers that form the metadata quorum of a new cluster. The list of
// peers can grow at its end, and nodes with the shorter list still belong to the same cluster.
const firstVoters = 3

// ParsePeers parses host:port for each node of a cluster, as in
// "kafka1:9092,kafka2:9092,kafka3:9092". The k-th is node k, unless all have ids, as in
// "0@kafka0:9092,1@kafka1:9092". The port of the controller is that of the broker plus 1000, or the
// number after a slash, as in "kafka1:9092/9093".
func ParsePeers(list string) (peers []Peer, err error) {
	if strings.TrimSpace(list) == "" {
		return nil, fmt.Errorf("write each node as host:port, as in kafka1:9092,kafka2:9092,kafka3:9092")
	}
	numbered := 0
	for k, text := range strings.Split(list, ",") {
		text = strings.TrimSpace(text)
		p := Peer{ID: int32(k + 1)}
		addr := text
		if id, rest, ok := strings.Cut(text, "@"); ok {
			n, err := strconv.ParseInt(id, 10, 32)
			if err != nil || n < 0 {
				return nil, fmt.Errorf("peer %q: the node id before @ must be a number from 0", text)
			}
			p.ID, addr = int32(n), rest
			numbered++
		}
		addr, controller, slash := strings.Cut(addr, "/")
		if p.Host, p.Port, err = splitAddr(addr); err != nil {
			return nil, fmt.Errorf("peer %w", err)
		}
		if p.ControllerPort = p.Port + controllerOffset; slash {
			p.ControllerPort, err = strconv.Atoi(controller)
		}
		switch {
		case p.Host == "" || isUnspecified(p.Host):
			return nil, fmt.Errorf("peer %q: use a host that the other nodes and clients can reach", text)
		case p.Port == 0:
			return nil, fmt.Errorf("peer %q: the port is missing; the other nodes connect to it", text)
		case err != nil || p.ControllerPort < 1 || p.ControllerPort > 65535 || p.ControllerPort == p.Port:
			return nil, fmt.Errorf("peer %q: its controller needs a port of its own from 1 to 65535: write it after a slash, as in kafka1:9092/9093", text)
		}
		peers = append(peers, p)
	}
	if numbered != 0 && numbered != len(peers) {
		return nil, fmt.Errorf("%d of %d peers have a node id: set it for all peers, as in 1@kafka1:9092, or for none", numbered, len(peers))
	}
	return peers, distinct(peers)
}

func distinct(peers []Peer) error {
	taken := map[string]int32{}
	ids := map[int32]bool{}
	for _, p := range peers {
		if ids[p.ID] {
			return fmt.Errorf("two peers are node %d", p.ID)
		}
		ids[p.ID] = true
		for _, addr := range []string{p.Addr(), p.Controller()} {
			if other, ok := taken[addr]; ok {
				return fmt.Errorf("nodes %d and %d would both listen on %s; the controller of a node uses the port plus %d, unless another port follows after a slash",
					other, p.ID, addr, controllerOffset)
			}
			taken[addr] = p.ID
		}
	}
	return nil
}

// Addr returns the address for clients and brokers.
func (p Peer) Addr() string { return net.JoinHostPort(p.Host, strconv.Itoa(p.Port)) }

// Controller returns the address for the metadata quorum.
func (p Peer) Controller() string { return net.JoinHostPort(p.Host, strconv.Itoa(p.ControllerPort)) }

func peerIDs(peers []Peer) (ids []int32) {
	for _, p := range peers {
		ids = append(ids, p.ID)
	}
	return ids
}

// commonID returns a cluster id that all nodes compute without communication. It is derived from
// the ids and addresses of the first voters.
func commonID(peers []Peer) string {
	var text strings.Builder
	for _, p := range peers[:min(len(peers), firstVoters)] {
		fmt.Fprintf(&text, "%d@%s/%d\n", p.ID, strings.ToLower(p.Addr()), p.ControllerPort)
	}
	return clusterIDFrom(text.String())
}

// clusterIDFrom derives a cluster id from a text.
func clusterIDFrom(text string) string {
	for sum := sha256.Sum256([]byte(text)); ; sum = sha256.Sum256(sum[:]) {
		if id, ok := formatClusterID([16]byte(sum[:16])); ok {
			return id
		}
	}
}

// self returns the peer that this process runs.
func (c *Config) self() Peer {
	return c.Peers[slices.IndexFunc(c.Peers, func(p Peer) bool { return p.ID == c.Node })]
}

func isUnspecified(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && ip.IsUnspecified()
}
