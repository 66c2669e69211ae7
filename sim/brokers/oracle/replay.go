package oracle

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/view"
	"trial/net/simnet"
	"trial/sim"
)

const brokerID, clientID = 1, 501

// replay is one run of Trial's engine with the requests of a recording.
type replay struct {
	*Recording
	world     *sim.World
	ids       ids
	outcomes  []Outcome   // by index of the exchange
	forgotten []*Exchange // see forgetsGroup
	joining   *Exchange   // the latest request, until it has got Kafka's id for a new member
}

// Replay sends the requests of a recording to Trial's engine, and compares the outcomes. The error is a failure of the
// engine itself, such as a panic.
func Replay(rec *Recording) (*Result, error) {
	r, client := &replay{Recording: rec, ids: newIDs(), outcomes: make([]Outcome, len(rec.Exchanges))}, new(Client)
	broker := kafka.New(kafka.Config{
		NodeID: brokerID, ClusterID: rec.ClusterID, Settings: rec.Settings, LogDirs: []string{LogDir},
		Listeners: kafka.Listeners{Client: brokerAddr, Controller: controllerAddr}, Voters: []kafka.Voter{{ID: brokerID, Addr: controllerAddr}},
		ChooseID: r.chooseID,
	})
	cost := simdisk.Cost{Base: 2 * clock.Microsecond}
	net, disk := simnet.Climate{Base: 20 * clock.Microsecond, BytesPerSec: 1e9}, simdisk.Climate{Write: cost, Read: cost, Sync: cost, Name: cost}
	r.world = sim.New(sim.Options{Seed: rec.Seed, Net: net, Disk: disk, Nodes: []sim.NodeSpec{
		{ID: brokerID, Factory: func() engine.Program { return broker }, Listeners: []string{brokerAddr, controllerAddr}, Volumes: 1},
		{ID: clientID, Factory: func() engine.Program { return client }},
	}})
	r.world.Start(brokerID)
	r.world.Start(clientID)
	for i, x := range rec.Exchanges {
		r.world.RunUntil(x.At)
		if i%inspectEvery == 0 && r.world.Violation() == nil {
			r.inspect(broker)
		}
		if r.world.Violation() == nil && forgetsGroup(x, broker) {
			r.forgotten = append(r.forgotten, x)
		}
		r.world.Call(clientID, func(engine.Host) {
			r.joining = x
			client.Send(x.Conn, r.ids.translate(x), func(o Outcome) {
				r.outcomes[i] = o
				r.ids.learn(x, o)
			})
		})
	}
	r.world.RunUntil(rec.End)
	if v := r.world.Violation(); v != nil {
		return nil, v
	}
	return r.compare(), nil
}

// inspectEvery is the number of requests between two checks of the broker's own invariants.
const inspectEvery = 500

func (r *replay) inspect(b *kafka.Broker) {
	if why := kafka.Inconsistency(b, func(string) (none view.Exceptions) { return none }); why != "" {
		r.world.Fail(sim.Violation{Rule: "ASSERT", Node: brokerID, Reason: why})
	}
}

// chooseID implements kafka.Config.ChooseID with the ids that Kafka has drawn.
func (r *replay) chooseID(topic string, drawn [16]byte) [16]byte {
	if x := r.joining; topic == "" && x != nil {
		r.joining = nil
		return r.newMemberID(x, drawn)
	}
	for _, t := range r.Topics {
		if t.Name == topic && t.At >= r.world.Now() {
			return t.ID
		}
	}
	return drawn
}
