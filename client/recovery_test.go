package client_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
)

// recovery is a client whose metadata has the brokers 1 and 2. Broker 3 is its bootstrap server.
type recovery struct {
	w *world
	c *client.Cluster
}

const bootstrapServer = 3

func startRecovery(t *testing.T, change func(cfg *client.Config)) *recovery {
	t.Helper()
	w := newWorld(t, 1, bootstrapServer)
	w.cluster.create("t", 1).parts[0].elect(1)
	w.cluster.alter = hideBootstrapServer
	r := &recovery{w: w}
	cfg := client.DefaultConfig("n3:9092")
	change(&cfg)
	c, err := client.NewCluster(w.Boot(101), cfg)
	if err != nil {
		t.Fatal(err)
	}
	r.c = c
	c.Want("t")
	r.run(10 * clock.Second)
	r.expect(t, 0, 1, 2)
	return r
}

func hideBootstrapServer(_ *broker, resp *kmsg.MetadataResponse) bool {
	resp.Brokers = slices.DeleteFunc(resp.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == bootstrapServer })
	return true
}

func (r *recovery) run(d clock.Duration) { r.w.Run(d) }

// expect compares how often the client has replaced its metadata by the bootstrap servers, and the
// brokers that it knows now.
func (r *recovery) expect(t *testing.T, times int, brokers ...int32) {
	t.Helper()
	if got := r.w.Probe("client.rebootstrap"); got != times || !slices.Equal(r.c.Brokers(), brokers) {
		t.Fatalf("at %v: %d times bootstrapped again, brokers %v; want %d, %v", r.w.Now(), got, r.c.Brokers(), times, brokers)
	}
}

// stop ends a broker and its connections.
func (w *world) stop(id int32) {
	w.cluster.brokers[id-1].down = true
	w.Kill(engine.NodeID(id))
}

// slowToReconnect keeps a broker in its back-off for a long time after a disconnect.
func slowToReconnect(cfg *client.Config) {
	cfg.ReconnectBackoff, cfg.ReconnectBackoffMax = 30*clock.Second, 30*clock.Second
}

func TestRebootstrapWhenNoKnownBrokerIsAvailable(t *testing.T) {
	for _, c := range []struct {
		name     string
		strategy client.RecoveryStrategy
		stop     []int32
		throttle int32
		want     int
	}{
		{"all in back-off", client.RecoverRebootstrap, []int32{1, 2}, 0, 1},
		{"strategy none", client.RecoverNone, []int32{1, 2}, 0, 0},
		{"one available", client.RecoverRebootstrap, []int32{2}, 0, 0},
		{"one throttled", client.RecoverRebootstrap, []int32{2}, 10_000, 1},
		{"one throttled, strategy none", client.RecoverNone, []int32{2}, 10_000, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := startRecovery(t, func(cfg *client.Config) {
				slowToReconnect(cfg)
				cfg.MetadataRecoveryStrategy = c.strategy
			})
			r.c.Ready(1) // connects
			r.c.Ready(2)
			r.run(clock.Second)
			r.w.cluster.alter = func(b *broker, resp *kmsg.MetadataResponse) bool {
				if b.id != bootstrapServer {
					resp.ThrottleMillis = c.throttle
				}
				return hideBootstrapServer(b, resp)
			}
			for _, id := range c.stop {
				r.w.stop(id)
			}
			r.run(clock.Second)
			r.c.RequestUpdate()
			r.run(5 * clock.Second)
			if got := r.w.Probe("client.rebootstrap"); got != c.want {
				t.Errorf("bootstrapped again %d times, want %d", got, c.want)
			}
		})
	}
}

// TestRebootstrapAfterTheTrigger stops brokers that are tried in turn: one of them is always
// available for a connection attempt, so that only the time limit leads to the bootstrap servers.
func TestRebootstrapAfterTheTrigger(t *testing.T) {
	for _, c := range []struct {
		name     string
		strategy client.RecoveryStrategy
		stop     []int32
		empty    bool // the brokers respond without brokers
		want     int
	}{
		{"no broker", client.RecoverRebootstrap, []int32{1, 2}, false, 1},
		{"strategy none", client.RecoverNone, []int32{1, 2}, false, 0},
		{"one broker", client.RecoverRebootstrap, []int32{1}, false, 0},
		{"empty metadata", client.RecoverRebootstrap, nil, true, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := startRecovery(t, func(cfg *client.Config) { cfg.MetadataRecoveryStrategy = c.strategy })
			r.w.cluster.alter = func(b *broker, resp *kmsg.MetadataResponse) bool {
				if c.empty && b.id != bootstrapServer {
					resp.Brokers = nil
				}
				return hideBootstrapServer(b, resp)
			}
			for _, id := range c.stop {
				r.w.stop(id)
			}
			r.c.RequestUpdate()
			r.run(5*clock.Minute - clock.Millisecond)
			if got := r.w.Probe("client.rebootstrap"); got != 0 {
				t.Fatal("bootstrapped again before metadata.recovery.rebootstrap.trigger.ms")
			}
			r.run(2 * clock.Second)
			if got := r.w.Probe("client.rebootstrap"); got != c.want {
				t.Errorf("bootstrapped again %d times, want %d", got, c.want)
			}
		})
	}
}

// TestTheTriggerEndsConnections uses brokers that accept requests and send no response.
func TestTheTriggerEndsConnections(t *testing.T) {
	r := startRecovery(t, func(cfg *client.Config) {
		cfg.RequestTimeout, cfg.MetadataRecoveryRebootstrapTrigger = clock.Hour, clock.Minute
	})
	r.w.cluster.fault = func(*broker, kmsg.Request) fault { return loseRequest }
	r.w.cluster.alter = func(b *broker, _ *kmsg.MetadataResponse) bool { return b.id == bootstrapServer }
	start, ended := r.w.Now(), clock.Instant(0)
	r.c.Do(1, kmsg.NewPtrInitProducerIDRequest(), func(reply *client.Reply) {
		if reply.Err == nil || !reply.Sent {
			t.Errorf("response %v, error %v", reply.Resp, reply.Err)
		}
		ended = r.w.Now()
	})
	r.c.RequestUpdate()
	r.run(2 * clock.Minute)
	if took := ended.Sub(start); took <= clock.Minute || took > clock.Minute+clock.Second {
		t.Errorf("the request in flight ended after %v", took)
	}
	r.expect(t, 1, 1, 2, 3)
}

func TestRebootstrapWhenABrokerRequiresIt(t *testing.T) {
	for strategy, want := range []int{client.RecoverRebootstrap: 1, client.RecoverNone: 0} {
		r := startRecovery(t, func(cfg *client.Config) { cfg.MetadataRecoveryStrategy = client.RecoveryStrategy(strategy) })
		r.w.cluster.alter = func(b *broker, resp *kmsg.MetadataResponse) bool {
			if b.id != bootstrapServer {
				resp.ErrorCode = 129
			}
			return true
		}
		r.c.RequestUpdate()
		r.run(5 * clock.Second)
		r.expect(t, want, 1, 2, 3)
	}
}

// TestOldMetadataAfterRebootstrap checks a weakness of Java's client. Without a topic id to compare
// it accepts a lower leader epoch.
func TestOldMetadataAfterRebootstrap(t *testing.T) {
	for strategy, want := range []int32{client.RecoverRebootstrap: 0, client.RecoverNone: 1} {
		r := startRecovery(t, func(cfg *client.Config) { cfg.MetadataRecoveryStrategy = client.RecoveryStrategy(strategy) })
		r.w.cluster.topics[0].parts[0].epoch = 0
		r.w.cluster.alter = func(b *broker, resp *kmsg.MetadataResponse) bool {
			if b.id != bootstrapServer {
				resp.ErrorCode = 129
			}
			return true
		}
		r.c.RequestUpdate()
		r.run(5 * clock.Second)
		if leader, epoch, ok := r.c.Leader("t", 0); leader != 1 || epoch != want || !ok {
			t.Errorf("strategy %d: leader %d, epoch %d, %v; want epoch %d", strategy, leader, epoch, ok, want)
		}
	}
}

// A consumer does not validate its position with a leader that is older than the position.
func TestNoValidationWithOldMetadataAfterRebootstrap(t *testing.T) {
	w := newWorld(t, 21, 3)
	p := w.cluster.create("t", 1).parts[0]
	p.fill(3)
	old := *p
	p.elect(2)
	p.fill(3)
	r := startConsumer(w, func(cfg *client.ConsumerConfig) { cfg.MetadataMaxAge = clock.Second })
	w.After(0, func() { r.k.Assign("t", 0, client.OffsetEarliest) })
	w.Run(2 * clock.Second)
	w.cluster.fault = func(_ *broker, req kmsg.Request) fault {
		if _, validates := req.(*kmsg.OffsetForLeaderEpochRequest); validates && p.epoch > old.epoch {
			return dropBefore
		}
		return none
	}
	p.elect(3)
	w.Run(2 * clock.Second)
	w.cluster.alter = func(_ *broker, resp *kmsg.MetadataResponse) bool {
		resp.ErrorCode, w.cluster.alter, *p = 129, nil, old
		return true
	}
	w.Run(5 * clock.Second)
	if w.Probe("client.rebootstrap") == 0 || len(r.positions[0]) != 1 || r.at(0) != 6 {
		t.Errorf("%d times bootstrapped again, positions %v", w.Probe("client.rebootstrap"), r.positions[0])
	}
}

// TestProducerFindsReplacedBrokers replaces all brokers that a producer knows.
func TestProducerFindsReplacedBrokers(t *testing.T) {
	for strategy, want := range []history.Outcome{client.RecoverRebootstrap: history.OK, client.RecoverNone: history.Fail} {
		w := newWorld(t, 3, bootstrapServer)
		top := w.cluster.create("t", 2)
		w.cluster.alter = hideBootstrapServer
		cfg := client.DefaultProducerConfig("n3:9092")
		cfg.MetadataRecoveryStrategy = client.RecoveryStrategy(strategy)
		r := startProducer(w, cfg)
		r.pace("t", 2, 20, clock.Millisecond)
		r.finish(20, clock.Instant(10*clock.Second))
		r.w.stop(1)
		r.w.stop(2)
		w.cluster.alter = nil
		for _, p := range top.parts {
			p.elect(bootstrapServer)
		}
		r.send("t", 0)
		r.send("t", 1)
		r.finish(22, clock.Instant(5*clock.Minute))
		for _, s := range r.msgs[20:] {
			if s.r.Outcome != want {
				t.Errorf("strategy %d: %s ended %v, want %v", strategy, s.value, s.r.Outcome, want)
			}
		}
	}
}

func TestRecoveryConfigIsChecked(t *testing.T) {
	cfg := client.DefaultConfig("n1:9092")
	if cfg.MetadataRecoveryStrategy != client.RecoverRebootstrap || cfg.MetadataRecoveryRebootstrapTrigger != 300*clock.Second {
		t.Errorf("defaults %v, %v are not Kafka's", cfg.MetadataRecoveryStrategy, cfg.MetadataRecoveryRebootstrapTrigger)
	}
	cfg.MetadataRecoveryRebootstrapTrigger = 0
	if err := cfg.Validate(); err != nil {
		t.Error(err)
	}
	cfg.MetadataRecoveryRebootstrapTrigger = -1
	if cfg.Validate() == nil {
		t.Error("a negative trigger is accepted")
	}
	cfg.MetadataRecoveryRebootstrapTrigger, cfg.MetadataRecoveryStrategy = 0, 2
	if cfg.Validate() == nil {
		t.Error("an unknown strategy is accepted")
	}
}
