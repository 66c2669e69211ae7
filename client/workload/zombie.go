package workload

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/engine"
	"trial/engine/timers"
)

// zombieSettings are the settings of a zombie.
type zombieSettings struct {
	Replicas, MinISR int  // of its topic
	Members          int  // so many of its group members use the protocol of KIP-848
	Old              bool // its transactions have version 1
}

// ZombieMembers is the number of members in the group of a zombie.
const ZombieMembers = 3

// ZombieName returns the name of the topic, the group and the transactional id of a zombie on a node.
func ZombieName(node int) string { return "zombie" + strconv.Itoa(node) }

// zombie sends what correct clients send only after rare delays: requests with old and future epochs, and heartbeats of
// members that miss a step of a rebalance. It changes only its own topic, group and transactional id. It writes no
// history: the reference models read its frames.
type zombie struct {
	*program
	cfg     zombieSettings
	name    string
	startMs int64 // the timestamp of all its records, so that a repeated batch has the same bytes
	senders []*sender
	members []*zombieMember
}

// sender sends one request at a time, on connections of its own.
type sender struct {
	*zombie
	c     *client.Cluster
	timer engine.Timer
	// coordinators are those of the group and of the transactional id, by FindCoordinator's key type; -1: unknown.
	coordinators [2]int32
}

// The key types of FindCoordinator.
const ofGroup, ofTxn = 0, 1

func (z *zombie) boot() error {
	z.name, z.startMs = ZombieName(int(z.h.Node())), z.h.WallMs()
	for i := range ZombieMembers + 2 {
		cfg := client.DefaultConfig(z.run.Bootstrap...)
		z.clientConfig(&cfg)
		cfg.Stream += strconv.Itoa(i)
		c, err := client.NewCluster(z.h, cfg)
		if err != nil {
			return err
		}
		s := &sender{zombie: z, c: c, coordinators: [2]int32{-1, -1}}
		z.senders = append(z.senders, s)
	}
	return nil
}

func (z *zombie) begin() {
	for i, s := range z.senders {
		s.c.Want(z.topics()[0])
		var step func()
		switch {
		case i < ZombieMembers:
			z.members = append(z.members, newZombieMember(s, i))
			step = z.members[i].step
		case i == ZombieMembers:
			step = (&zombieTransactor{sender: s}).step
		default:
			step = (&zombieOfLeaders{sender: s, producer: -1}).step
		}
		s.timer.Class, s.timer.Fire = timers.Application, step
		s.pause()
	}
}

func (z *zombie) finished() bool { return z.over() || z.common.Until == 0 }

func (z *zombie) close(then func()) {
	for _, s := range z.senders {
		z.h.StopTimer(&s.timer)
		s.c.Close()
	}
	then()
}

// wrong returns an epoch near the right one, mostly an older one. It is not below least.
func (z *zombie) wrong(epoch, least int32) int32 {
	distances := [...]int32{-1, -1, -1, -2, -3, 1, 2}
	return max(epoch+distances[z.rng.Pick(len(distances))], least)
}

func (s *sender) pause() {
	if !s.over() {
		s.h.SetTimer(&s.timer, s.h.Now().Add(s.jittered(s.common.Every)))
	}
}

// send ends a step. handle gets the response, and returns its error code.
func send[R kmsg.Response](s *sender, node int32, req kmsg.Request, handle func(R) int16) {
	if req.GetVersion() == 0 {
		req.SetVersion(req.MaxVersion())
	}
	if first, changed := transactionsV2[kmsg.Key(req.Key())]; changed && s.cfg.Old {
		req.SetVersion(first - 1)
	}
	s.c.DoVersion(node, req, func(r *client.Reply) {
		code := kerr.NotCoordinator.Code
		if resp, ok := r.Resp.(R); ok {
			code = handle(resp)
		}
		if code == kerr.NotCoordinator.Code {
			s.coordinators = [2]int32{-1, -1}
		}
		if r.Err != nil || code == kerr.NotLeaderForPartition.Code {
			s.c.RequestUpdate()
		}
		s.pause()
	})
}

// ignore is the handler of a response that changes nothing.
func ignore(kmsg.Response) int16 { return 0 }

func (s *sender) anyBroker() int32 {
	ids := s.c.Brokers()
	if len(ids) == 0 {
		return -1
	}
	return ids[s.rng.Pick(len(ids))]
}

func (s *sender) findCoordinator(kind int8) {
	req := &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: s.name, CoordinatorType: kind}
	send(s, s.anyBroker(), req, func(r *kmsg.FindCoordinatorResponse) int16 {
		s.coordinators[kind] = r.NodeID
		return r.ErrorCode
	})
}
