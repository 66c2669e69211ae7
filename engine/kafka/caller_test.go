package kafka

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
	"trial/sim"
	"trial/sim/testhost"
)

// cluster is a simulated world with brokers and one client node.
type cluster struct {
	*testhost.World
	t       testing.TB
	brokers []*Broker
	client  *caller
	config  func(cfg *Config) // called before each start; may be nil
}

// newCluster starts n brokers.
func newCluster(t testing.TB, n, volumes int, config func(cfg *Config)) *cluster {
	return newClusterIn(t, sim.Options{}, n, volumes, config)
}

func newClusterIn(t testing.TB, opt sim.Options, n, volumes int, config func(cfg *Config)) *cluster {
	c := &cluster{t: t, brokers: make([]*Broker, n), config: config}
	for i := range n {
		opt.Nodes = append(opt.Nodes, sim.NodeSpec{
			ID: engine.NodeID(i + 1), Volumes: volumes, Listeners: []string{fmt.Sprintf("n%d:9092", i+1), fmt.Sprintf("n%d:9093", i+1)},
			Factory: func() engine.Program {
				c.brokers[i] = New(c.configOf(i + 1))
				return c.brokers[i]
			},
		})
	}
	opt.Nodes = append(opt.Nodes, sim.NodeSpec{ID: 101, Factory: func() engine.Program { return c.client }})
	c.World = testhost.New(t, opt)
	c.client = &caller{t: t, w: c.World}
	for _, n := range opt.Nodes {
		c.Start(n.ID)
	}
	c.Run(0)
	return c
}

func (c *cluster) configOf(id int) Config {
	cfg := Config{NodeID: int32(id), ClusterID: "AAAAAAAAAAAAAAAAAAAAAQ", Settings: map[string]string{}}
	for i := range c.brokers {
		cfg.Voters = append(cfg.Voters, Voter{ID: int32(i + 1), Addr: fmt.Sprintf("n%d:9093", i+1)})
	}
	cfg.Listeners = Listeners{fmt.Sprintf("n%d:9092", id), fmt.Sprintf("n%d:9093", id)}
	if c.config != nil {
		c.config(&cfg)
	}
	return cfg
}

func (c *cluster) broker(id int32) *Broker { return c.brokers[id-1] }

// withRepairs is a config for tests of behaviour that Kafka lacks.
func withRepairs(cfg *Config) { cfg.Settings[configs.WeaknessesRepaired] = "true" }

// up waits until all brokers serve.
func (c *cluster) up() {
	c.t.Helper()
	c.Until("all brokers run", 20*clock.Second, func() bool {
		for _, b := range c.brokers {
			if b.lifecycle.state != Running {
				return false
			}
		}
		return true
	})
}

// isolate cuts a broker off from the other brokers, but not from the client.
func (c *cluster) isolate(id engine.NodeID) {
	for i := range c.brokers {
		c.cutPair(id, engine.NodeID(i+1))
	}
}

func (c *cluster) cutPair(a, b engine.NodeID) { c.Cut([]engine.NodeID{a}, []engine.NodeID{b}) }

// file returns the content of a file; nil if it does not exist.
func (c *cluster) file(node engine.NodeID, vol engine.VolumeID, name string) []byte {
	data, _ := c.Volume(node, vol).ReadFile(name)
	return data
}

// files returns the paths of all files and directories of a volume.
func (c *cluster) files(node engine.NodeID, vol engine.VolumeID) (paths []string) {
	for _, f := range c.Volume(node, vol).Snapshot() {
		paths = append(paths, f.Path)
	}
	return paths
}

// refuse makes the operations of a node fail for which f returns an error.
func (c *cluster) refuse(node engine.NodeID, f func(op *engine.DiskOp) error) {
	for v := range c.Volumes(node) {
		c.Volume(node, engine.VolumeID(v)).Refuse(f)
	}
}

// caller is a client that sends raw requests.
type caller struct {
	t testing.TB
	w *testhost.World
	h engine.Host
}

func (c *caller) Boot(h engine.Host)                                                 { c.h = h }
func (c *caller) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }
func (c *caller) Stop()                                                              {}

// rawConn is one connection of the caller. It keeps the frames that arrive.
type rawConn struct {
	c      *caller
	id     engine.ConnID
	frames [][]byte
	closed error
	corr   int32
}

func (c *caller) dial(addr string) *rawConn {
	r := &rawConn{c: c}
	r.id = c.h.Dial(addr, r)
	return r
}

func (r *rawConn) Opened(engine.ConnID) {}
func (r *rawConn) Frame(_ engine.ConnID, b *engine.Buf) {
	r.frames = append(r.frames, append([]byte(nil), b.B...))
	r.c.h.Release(b)
}
func (r *rawConn) Closed(_ engine.ConnID, err error) { r.closed = err }

func (r *rawConn) sendRaw(frame []byte) {
	b := r.c.h.Buf(len(frame))
	b.B = append(b.B, frame...)
	r.c.h.Send(r.id, b)
}

// send sends a request without waiting for the response.
func (r *rawConn) send(req kmsg.Request) {
	r.corr++
	id := "test"
	r.sendRaw(wire.AppendRequest(nil, req, r.corr, &id))
}

// receive waits for the response to a request that was sent.
func (r *rawConn) receive(req kmsg.Request, limit clock.Duration) kmsg.Response {
	r.c.t.Helper()
	r.c.w.Until(fmt.Sprintf("answer to %s v%d", kmsg.NameForKey(req.Key()), req.GetVersion()), limit, func() bool {
		return len(r.frames) > 0 || r.closed != nil
	})
	if len(r.frames) == 0 {
		r.c.t.Fatalf("connection ended instead of an answer to %s v%d: %v", kmsg.NameForKey(req.Key()), req.GetVersion(), r.closed)
	}
	frame := r.frames[0]
	r.frames = r.frames[1:]
	resp := req.ResponseKind()
	corr, err := wire.ParseResponse(frame, resp)
	if err != nil {
		r.c.t.Fatalf("answer to %s v%d: %v", kmsg.NameForKey(req.Key()), req.GetVersion(), err)
	}
	if corr != r.corr {
		r.c.t.Fatalf("answer %d to request %d", corr, r.corr)
	}
	return resp
}

// call sends a request in a version and waits for the response.
func (r *rawConn) call(req kmsg.Request, version int16) kmsg.Response {
	r.c.t.Helper()
	req.SetVersion(version)
	r.send(req)
	return r.receive(req, 40*clock.Second)
}

// createTopic creates a topic and waits until all running brokers have opened
// their replicas.
func (c *cluster) createTopic(name string, partitions int32, replicas int16, configs ...string) [16]byte {
	c.t.Helper()
	id := c.requestTopic(name, partitions, replicas, configs...)
	c.awaitTopic(name)
	return id
}

func (c *cluster) requestTopic(name string, partitions int32, replicas int16, configs ...string) [16]byte {
	c.t.Helper()
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = 10000
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, partitions, replicas
	for i := 0; i < len(configs); i += 2 {
		cf := kmsg.NewCreateTopicsRequestTopicConfig()
		cf.Name, cf.Value = configs[i], &configs[i+1]
		t.Configs = append(t.Configs, cf)
	}
	req.Topics = append(req.Topics, t)
	resp := c.conn(1).call(req, 7).(*kmsg.CreateTopicsResponse)
	if code := resp.Topics[0].ErrorCode; code != 0 {
		c.t.Fatalf("creation of topic %s: code %d", name, code)
	}
	return resp.Topics[0].TopicID
}

func (c *cluster) awaitTopic(name string) {
	c.t.Helper()
	c.Until("topic is led", 10*clock.Second, func() bool {
		for i, b := range c.brokers {
			topic := b.image.Topic(name)
			if !c.Running(engine.NodeID(i + 1)) {
				continue
			}
			if topic == nil {
				return false
			}
			for j, p := range topic.Partitions {
				if h := b.parts.get(topic.ID, int32(j)); slices.Contains(p.Replicas, b.cfg.NodeID) && (h == nil || h.phase != online) {
					return false
				}
			}
		}
		return true
	})
}

// conn opens a connection to the client listener of a broker.
func (c *cluster) conn(broker int) *rawConn { return c.client.dial(fmt.Sprintf("n%d:9092", broker)) }

// batch returns a batch of records with these values.
func batch(values ...string) []byte {
	return producerBatch(-1, -1, -1, values...)
}

func producerBatch(id int64, epoch int16, sequence int32, values ...string) []byte {
	var b record.Builder
	b.Reset(nil)
	for _, v := range values {
		b.Add(1_700_000_000_000, nil, []byte(v))
	}
	if id >= 0 {
		b.SetProducer(id, epoch, sequence)
	}
	return append([]byte(nil), b.Batch()...)
}

// produceReq returns a produce request for one partition.
func produceReq(topic string, id [16]byte, partition int32, acks int16, records []byte) *kmsg.ProduceRequest {
	req := kmsg.NewPtrProduceRequest()
	req.Acks, req.TimeoutMillis = acks, 5000
	t := kmsg.NewProduceRequestTopic()
	t.Topic, t.TopicID = topic, id
	p := kmsg.NewProduceRequestTopicPartition()
	p.Partition, p.Records = partition, records
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// fetchReq returns a consumer's fetch of one partition, without a session.
func fetchReq(topic string, id [16]byte, partition int32, offset int64, maxWaitMs, minBytes int32) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.ReplicaID, req.ReplicaState.ID = -1, -1
	req.SessionEpoch, req.MaxWaitMillis, req.MinBytes, req.MaxBytes = -1, maxWaitMs, minBytes, 1<<20
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID = topic, id
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset, p.PartitionMaxBytes = partition, offset, 1<<20
	p.CurrentLeaderEpoch, p.LastFetchedEpoch = -1, -1
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// values returns the values of the records in data.
func values(t testing.TB, data []byte) []string {
	t.Helper()
	var out []string
	for len(data) > 0 {
		b, rest, err := record.Next(data)
		if err != nil {
			t.Fatalf("record set: %v", err)
		}
		if err := b.Check(); err != nil {
			t.Fatalf("batch: %v", err)
		}
		if err := b.Each(func(r record.Record) error {
			out = append(out, string(r.Value))
			return nil
		}); err != nil {
			t.Fatalf("records: %v", err)
		}
		data = rest
	}
	return out
}

// restartAfter shuts broker 1 down, calls change, and starts the broker again.
func (c *cluster) restartAfter(change func()) {
	c.t.Helper()
	c.Stop(1)
	if err := c.AwaitExit(1, 20*clock.Second); err != nil {
		c.t.Fatal(err)
	}
	change()
	c.Start(1)
	c.Run(0)
}
