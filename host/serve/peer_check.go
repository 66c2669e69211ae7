package serve

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/sasl"
	"trial/internal/kafka/wire"
)

// queryLimit is the time limit for requests to peers.
const queryLimit = time.Second

// errRejected is the result of a connection between nodes with different credentials.
var errRejected = errors.New("the credentials differ")

// queryPeers queries the running peers for the voters of the metadata quorum. It returns nil if no
// peer responds. It returns an error if the configurations of the nodes differ: if a peer belongs to
// another cluster, or if most voters have other credentials.
func (c *Cluster) queryPeers(ctx context.Context) (voters []int32, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryLimit)
	defer cancel()
	heard := make([][]int32, len(c.cfg.Peers))
	strange, rejected := make([]error, len(c.cfg.Peers)), make([]error, len(c.cfg.Peers))
	var asked sync.WaitGroup
	for k, p := range c.cfg.Peers {
		if p.ID == c.cfg.Node {
			continue
		}
		asked.Go(func() {
			id, voters, err := c.queryPeer(ctx, p)
			switch {
			case errors.Is(err, errRejected):
				rejected[k] = fmt.Errorf("node %d at %s: %w", p.ID, p.Controller(), err)
			case err != nil: // the peer may not be running yet
			case id == c.data.clusterID:
				heard[k] = voters
			default:
				strange[k] = fmt.Errorf("node %d at %s belongs to cluster %s, but this node belongs to cluster %s: "+
					"give all nodes the same peers, or the same cluster id", p.ID, p.Addr(), id, c.data.clusterID)
			}
		})
	}
	asked.Wait()
	if k := slices.IndexFunc(heard, func(v []int32) bool { return len(v) > 0 }); k >= 0 {
		voters = heard[k]
	}
	first := min(len(rejected), firstVoters)
	if rejected = slices.DeleteFunc(rejected[:first], func(err error) bool { return err == nil }); len(rejected) > first/2 {
		return nil, fmt.Errorf("this node and the other nodes do not accept each other; give all of them the same secret, or the same users and TLS directory: %w", rejected[0])
	}
	return voters, errors.Join(strange...)
}

// connect opens a connection to the controller of a peer, with the credentials of this node.
func (p *identity) connect(ctx context.Context, conn net.Conn, host string) (_ net.Conn, err error) {
	if p.controlTLS != nil {
		if conn, err = p.controlTLS.Connect(ctx, conn, host); errors.As(err, new(x509.UnknownAuthorityError)) {
			return nil, errRejected
		} else if err != nil {
			return nil, err
		}
	}
	if p.control.Mechanism == "" {
		return conn, nil
	}
	client, err := sasl.NewClient(p.control, rand.Text)
	if err != nil {
		return nil, err
	}
	if _, err := wire.Exchange(conn, "simrun", &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: p.control.Mechanism}); err != nil {
		return nil, err
	}
	for message := []byte(nil); ; {
		if message, err = client.Step(message); err != nil || message == nil {
			return conn, err
		}
		resp, err := wire.Exchange(conn, "simrun", &kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: message})
		if err != nil {
			return nil, err
		}
		answer := resp.(*kmsg.SASLAuthenticateResponse)
		if message = answer.SASLAuthBytes; answer.ErrorCode != 0 {
			return nil, errRejected
		}
	}
}

// queryPeer queries a peer for its cluster id and the voters of its metadata quorum. It uses the
// controller if the address for clients may need other credentials, or may not be open yet.
func (c *Cluster) queryPeer(ctx context.Context, peer Peer) (clusterID string, voters []int32, err error) {
	self, addr, describe := c.nodes[0], peer.Addr(), kmsg.NewPtrDescribeClusterRequest()
	direct := c.opened != nil || len(self.more) > 0 || self.client.protocol != plaintext || self.controlProtocol != plaintext
	if direct {
		addr, describe.Version, describe.EndpointType = peer.Controller(), 1, 2 // 2: controllers
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return "", nil, err
	}
	defer conn.Close()
	if at, ok := ctx.Deadline(); ok {
		_ = conn.SetDeadline(at) // never fails on an open connection
	}
	if direct {
		if conn, err = self.connect(ctx, conn, peer.Host); err != nil {
			return "", nil, err
		}
	}
	resp, err := wire.Exchange(conn, "simrun", describe)
	if err != nil {
		return "", nil, err
	}
	cluster := resp.(*kmsg.DescribeClusterResponse)
	if cluster.ErrorCode != 0 || cluster.ClusterID == "" {
		return "", nil, fmt.Errorf("%s does not report its cluster id", addr)
	}
	req := kmsg.NewPtrDescribeQuorumRequest()
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic, topic.Partitions = quorum.TopicName, append(topic.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, topic)
	if resp, err = wire.Exchange(conn, "simrun", req); err != nil {
		return cluster.ClusterID, nil, nil // there is no active controller at the moment
	}
	for _, t := range resp.(*kmsg.DescribeQuorumResponse).Topics {
		for _, p := range t.Partitions {
			for _, v := range p.CurrentVoters {
				voters = append(voters, v.ReplicaID)
			}
		}
	}
	return cluster.ClusterID, voters, nil
}
