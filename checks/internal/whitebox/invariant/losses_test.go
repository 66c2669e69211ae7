package invariant

import (
	"fmt"
	"strings"
	"testing"

	"trial/checks"
	"trial/engine"
	"trial/engine/kafka/view"
)

// briefly lists losses with their case, leader epoch and offsets.
func briefly(list []checks.Loss) string {
	var all []string
	for _, l := range list {
		s := fmt.Sprintf("%s in %d from %d", l.Case, l.Epoch, l.Offset)
		for _, r := range l.Ranges {
			s += fmt.Sprintf(" to %d", r.To)
		}
		all = append(all, s)
	}
	return strings.Join(all, ", ")
}

// registered is a committed change of a broker, without its offset.
func registered(id int32, epoch int64, fenced bool) view.BrokerRegistered {
	return view.BrokerRegistered{ID: id, Epoch: epoch, Incarnation: [16]byte{byte(id), byte(epoch)}, Fenced: fenced}
}

// atOnce commits an unclean election of n2 and the changes of brokers after it as one batch.
func atOnce(w *world, brokers ...view.BrokerRegistered) {
	w.commit(func(o int64) engine.Fact {
		w.pe++
		w.fact(1, view.PartitionRegistered{TP: tp, Offset: o, Leader: 2, LeaderEpoch: 2, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: []int32{2}, Recovering: true, Unclean: true})
		for i := range brokers {
			brokers[i].Offset = o + 1 + int64(i)
			w.fact(1, brokers[i])
		}
		return brokers[len(brokers)-1]
	})
}

// returnAsLeader restarts a crashed broker, and elects it as the only member of the ISR.
func (w *world) returnAsLeader(n, epoch int32) {
	w.reopen(n, false)
	w.broker(n, 50, true, false)
	w.broker(n, 50, false, false)
	w.isr(n, epoch, n)
	w.lead(n, epoch)
}

// killAndStart begins the next incarnation of a broker, which has not opened its log yet.
func (w *world) killAndStart(n int32) {
	w.OnKill(w.at, n)
	w.OnRestart(w.at, n)
	w.inc[n]++
}

func TestLossesThatTheConfigurationPermits(t *testing.T) {
	unclean := checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 1, Unclean: true}}}
	clean := checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 1}}}
	elr := checks.Config{ELR: true, Topics: clean.Topics}
	two := checks.Config{ELR: true, Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 2}}}
	flushing := checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 1, FlushEach: true}}}
	onTwo := func(w *world) { // n1 and n2 have a record that n3 lacks
		w.replicated(1, 0, 2, 3)
		w.isr(1, 0, 1, 2)
		w.replicated(1, 0, 2)
	}
	alone := func(w *world) { // n1 is the only member of the ISR, and has a record that no other replica has
		w.replicated(1, 0, 2, 3)
		w.isr(1, 0, 1)
		b := w.append(0, 1)
		w.advance(1, 0, 2, 1)
		w.ack(1, 0, b, 1)
	}
	diesAlone := func(w *world) {
		alone(w)
		w.OnKill(w.at, 1)
		w.isr(-1, 1, 1)
		w.broker(1, 1, true, true)
	}
	behind := func(w *world) { // n3 lacks a record, and n1 is the last member of the ISR
		w.replicated(1, 0, 2, 3)
		w.isr(1, 0, 1, 2)
		w.replicated(1, 0, 2)
		w.isr(1, 0, 1)
		w.isr(-1, 1, 1)
	}
	elected := func(w *world, epoch int32) {
		w.commit(func(o int64) engine.Fact {
			w.pe++
			return view.PartitionRegistered{TP: tp, Offset: o, Leader: 2, LeaderEpoch: epoch, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: []int32{2}, Recovering: true, Unclean: true}
		})
		w.lead(2, epoch)
		w.append(epoch, 2)
		w.advance(2, epoch, 2, 2)
	}
	leadsLate := func(w *world) { // n3 applies its election after that of n2
		w.isr(3, 2, 3)
		w.isr(-1, 3, 3)
		w.broker(3, 3, true, true)
		elected(w, 4)
		w.lead(3, 2)
	}
	standing := func(w *world) { // n1 loses power, restarts and leads again
		w.OnPower(w.at, 1, loss(w, 1, 1))
		w.isr(-1, 1, 1)
		w.broker(1, 1, true, false)
		w.returnAsLeader(1, 2)
		if w.append(2, 1); w.part().needed() == 1 {
			w.advance(1, 2, 2, 1)
		}
	}
	stopsTwice := func(starting bool) func(w *world) { // the controller drops n2 from the ELR, and then n1 loses power
		return func(w *world) {
			onTwo(w)
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Stop, Node: 2})
			w.eligible(1, 0, []int32{1}, []int32{2})
			w.reopen(2, true)
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Stop, Node: 2, Starting: starting})
			w.reopen(2, false)
			w.eligible(1, 0, []int32{1}, nil)
			w.broker(2, 40, true, false)
			w.OnPower(w.at, 1, loss(w, 1, 1))
			w.eligible(-1, 1, nil, []int32{1})
			w.reopen(1, false)
			w.eligible(-1, 1, nil, nil)
			w.broker(1, 50, true, false)
			w.broker(1, 50, false, false)
			w.isr(1, 2, 1)
			w.lead(1, 2)
		}
	}
	run(t, []testCase{
		{name: "D unclean election without a live replica", loses: "D in 2 from 1", cfg: unclean, events: func(w *world) {
			diesAlone(w)
			elected(w, 2)
		}},
		{name: "D no live replica at the election, but one returns before the new leader applies it", cfg: unclean, events: func(w *world) {
			alone(w)
			atOnce(w, registered(1, 1, true), registered(1, 1, false))
			w.lead(2, 2)
		}},
		{name: "D a cancelled reassignment whose new replica was the only one in sync", cfg: unclean, events: func(w *world) {
			alone(w)
			w.commit(func(o int64) engine.Fact {
				w.pe++
				return view.PartitionRegistered{TP: tp, Offset: o, Leader: 2, LeaderEpoch: 2, PartitionEpoch: w.pe, Replicas: []int32{2, 3}, ISR: []int32{2}, Recovering: true, Unclean: true}
			})
			w.lead(2, 2)
		}},
		{name: "violation: that broker is still a replica", cfg: unclean, want: []string{"W2"}, events: func(w *world) {
			alone(w)
			w.commit(func(o int64) engine.Fact {
				w.pe++
				return view.PartitionRegistered{TP: tp, Offset: o, Leader: 2, LeaderEpoch: 2, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: []int32{2}, Recovering: true, Unclean: true}
			})
			w.lead(2, 2)
		}},
		{name: "D one replica was alive, and was fenced only later", cfg: unclean, want: []string{"W2"}, events: func(w *world) {
			alone(w)
			atOnce(w, registered(3, 3, false), registered(1, 1, true), registered(1, 1, false))
			w.lead(2, 2)
		}},
		{name: "D the previous leader continues to write", loses: "D in 2 from 1", cfg: unclean, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.isr(1, 0, 1)
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Cut, Node: 1})
			w.isr(-1, 1, 1)
			w.broker(1, 1, true, true)
			elected(w, 2)
			b := w.append(0, 1)
			w.advance(1, 0, 2, 1)
			w.ack(1, 0, b, 1)
		}},
		{name: "D the elected broker applies only its next, clean election", loses: "D in 4 from 1", cfg: unclean, events: func(w *world) {
			diesAlone(w)
			w.isr(2, 2, 2)
			w.isr(-1, 3, 2)
			w.isr(2, 4, 2)
			w.lead(2, 4)
		}},
		{name: "D a second unclean election restores records, some of which a follower had deleted", cfg: unclean, events: func(w *world) {
			w.isr(1, 0, 1, 2)
			w.replicated(1, 0, 2)
			w.truncate(3, view.Truncated{Full: true, To: 1})
			w.replicated(1, 0, 2, 3)
			w.fact(2, view.HWMoved{TP: tp, To: 2, End: 2})
			w.shorten(w.part(), 0, 1)
			elected(w, 2)
			w.fact(3, view.HWMoved{TP: tp, LeaderEpoch: 2, From: 1, To: 2, End: 2})
		}},
		{name: "D the elected broker applies the election after the next leader", cfg: unclean, events: func(w *world) {
			behind(w)
			w.broker(1, 1, true, true)
			leadsLate(w)
		}},
		{name: "W3 the same, but its election was clean", cfg: unclean, want: []string{"W3"}, events: func(w *world) {
			behind(w)
			w.isr(-1, 1, 1, 3)
			leadsLate(w)
		}},
		{name: "D the topic does not permit it", cfg: clean, want: []string{"W2"}, events: func(w *world) {
			diesAlone(w)
			elected(w, 2)
		}},
		{name: "D an in-sync replica is alive", cfg: unclean, want: []string{"W2"}, events: func(w *world) {
			alone(w)
			elected(w, 1)
		}},
		{name: "C3 the last in-sync replica loses power and leads again", loses: "C3 in 2 from 1 to 2", cfg: clean, events: func(w *world) {
			alone(w)
			standing(w)
		}},
		{name: "C1 another replica still has the records", loses: "C1 in 2 from 1 to 2", events: func(w *world) {
			onTwo(w)
			w.isr(1, 0, 1)
			standing(w)
		}},
		{name: "E every replica has lost the records", loses: "E in 2 from 1 to 2", events: func(w *world) {
			onTwo(w)
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.isr(1, 0, 1)
			standing(w)
		}},
		{name: "F the last in-sync replica truncates its log at damage, although it has flushed", cfg: flushing, loses: "F in 2 from 1 to 2", events: func(w *world) {
			alone(w)
			w.rot(1, 0, 1)
			w.killAndStart(1)
			w.fact(1, view.LogOpened{TP: tp, End: 1, Batches: []view.Batch{batch(0, 0)}, Epochs: []view.EpochStart{{}}})
			w.isr(1, 2, 1)
			w.lead(1, 2)
		}},
		{name: "W the last in-sync replica restarts empty, although it has flushed", cfg: flushing, loses: "W in 2 from 0 to 2", events: func(w *world) {
			alone(w)
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Wipe, Node: 1, Lost: loss(w, 1, 0)})
			w.reopen(1, false)
			w.isr(1, 2, 1)
			w.lead(1, 2)
		}},
		{name: "not C3: the topic was created with min.insync.replicas=2", cfg: clean, want: []string{"W2"}, events: func(w *world) {
			w.fact(1, view.ConfigSet{Topic: true, Resource: "t", Name: "min.insync.replicas", Value: "2"})
			alone(w)
			standing(w)
		}},
		{name: "C3 a reassignment had left one replica, which capped min.insync.replicas", cfg: clean, loses: "C3 in 2 from 1 to 2", events: func(w *world) {
			w.fact(1, view.ConfigSet{Topic: true, Resource: "t", Name: "min.insync.replicas", Value: "2"})
			w.reassign(nil, []int32{1}, 1)
			alone(w)
			standing(w)
		}},
		{name: "C3 the topic got min.insync.replicas=2 after the commit", cfg: clean, loses: "C3 in 2 from 1 to 2", events: func(w *world) {
			alone(w)
			w.commit(func(o int64) engine.Fact {
				return view.ConfigSet{Offset: o, Topic: true, Resource: "t", Name: "min.insync.replicas", Value: "2"}
			})
			standing(w)
		}},
		{name: "no loss: the last in-sync replica loses only uncommitted records", cfg: clean, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.isr(1, 0, 1)
			w.append(0, 1)
			standing(w)
		}},
		{name: "D a late leader lowers the offset of the loss after it", cfg: unclean, loses: "D in 4 from 1, D in 2 from 1", events: func(w *world) {
			behind(w) // n2 has two records, n3 has one
			w.OnKill(w.at, 1)
			w.broker(1, 1, true, true)
			leadsLate(w)
		}},
		{name: "D the log of the second leader begins above the records of the first", cfg: unclean, loses: "D in 2 from 1, D in 4 from 1", events: func(w *world) {
			diesAlone(w)
			elected(w, 2) // n2 commits another record at offset 1
			w.Mute()      // the next events leave out what the other rules need
			w.reopen(1, false)
			w.fact(1, view.LogStartMoved{TP: tp, To: 2})
			w.part().rematch(w.part().rep(w.node(1)))
			w.isr(-1, 3, 2)
			w.broker(2, 2, true, true)
			w.isr(1, 4, 1)
			w.lead(1, 4)
		}},
		{name: "not C2: each message was flushed", cfg: checks.Config{ELR: true, Topics: flushing.Topics}, want: []string{"W2"}, events: func(w *world) {
			alone(w)
			w.OnPower(w.at, 1, loss(w, 1, 1))
			w.isr(-1, 1)
			w.returnAsLeader(1, 2)
		}},
		{name: "a muted checker allows the same losses", cfg: clean, loses: "C3 in 2 from 1 to 2", events: func(w *world) {
			w.Mute()
			alone(w)
			standing(w)
		}},
		{name: "a muted checker allows no loss that violates W2", cfg: flushing, events: func(w *world) {
			w.Mute()
			alone(w)
			standing(w)
		}},
		{name: "not C3: each message was flushed", want: []string{"W2"},
			cfg: checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 1, FlushEach: true}}}, events: func(w *world) {
				alone(w)
				standing(w)
			}},
		{name: "killed without a power failure: no record may be lost", cfg: clean, want: []string{"W18", "W2", "W3"}, events: func(w *world) {
			alone(w)
			w.killAndStart(1)
			w.fact(1, view.LogOpened{TP: tp, End: 1, Batches: []view.Batch{batch(0, 0)}, Epochs: []view.EpochStart{{}}})
			w.isr(1, 2, 1)
			w.lead(1, 2)
		}},
		{name: "a replica that lost power leads, but another replica is in sync", want: []string{"W2"}, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.replicated(1, 0, 2, 3)
			w.OnPower(w.at, 1, loss(w, 1, 1))
			w.reopen(1, false)
			w.isr(1, 1, 1, 2, 3)
			w.lead(1, 1)
		}},
		{name: "N eligible by a min.insync.replicas that the leader did not have", loses: "N in 2 from 1", cfg: changing(false), events: tooEarly},
		{name: "not N: the controller waits for the leader", cfg: changing(true), want: []string{"W2", "W3", "W4"}, events: tooEarly},
		{name: "N still eligible by a min.insync.replicas that the leader did not have", loses: "N in 2 from 1", cfg: changing(false), events: tooLong},
		{name: "not N: still eligible, and the controller waits for the leader", cfg: changing(true), want: []string{"W2", "W3", "W4"}, events: tooLong},
		{name: "C2 the last known leader leads again", loses: "C2 in 2 from 1 to 2", cfg: elr, events: func(w *world) {
			alone(w)
			w.OnPower(w.at, 1, loss(w, 1, 1))
			w.isr(-1, 1)
			w.returnAsLeader(1, 2)
		}},
		{name: "C2 a replica that got the records after their commit counts as crashed", loses: "C2 in 2 from 0 to 1", cfg: two, events: func(w *world) {
			w.isr(1, 0, 1, 2)
			b := w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.advance(1, 0, 1, 1, 2)
			w.fact(3, view.Appended{TP: tp, Batch: b})
			w.fetched(1, 0, 3)
			w.isr(1, 0, 1, 2, 3)
			w.isr(1, 0, 1, 3)
			w.killAndStart(3)
			w.isr(1, 0, 1)
			w.OnPower(w.at, 1, loss(w, 1, 0))
			w.isr(-1, 1)
			w.returnAsLeader(1, 2)
		}},
		{name: "C2 a replica with corrupt records counts as crashed", loses: "C2 in 3 from 0 to 1", cfg: two, events: func(w *world) {
			w.isr(1, 0, 1, 2)
			w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.advance(1, 0, 1, 1, 2)
			w.rot(1, 0, 0)
			w.isr(2, 1, 2)
			w.lead(2, 1)
			w.follow(1, 2, 1)
			w.truncate(1, view.Truncated{To: 0, End: 1, LeaderEpoch: 1})
			w.OnPower(w.at, 2, loss(w, 2, 0))
			w.isr(-1, 2)
			w.returnAsLeader(2, 3)
		}},
		{name: "not C2: no other replica crashed", cfg: two, want: []string{"W2"}, events: func(w *world) {
			w.isr(1, 0, 1, 2)
			b := w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.advance(1, 0, 1, 1, 2)
			w.fact(3, view.Appended{TP: tp, Batch: b})
			w.isr(1, 0, 1)
			w.OnPower(w.at, 1, loss(w, 1, 0))
			w.isr(-1, 1)
			w.returnAsLeader(1, 2)
		}},
		{name: "C2 the other replica was stopped during its start", loses: "C2 in 2 from 1 to 2", cfg: two, wholeELR: true, events: stopsTwice(true)},
		{name: "not C2: it registers as unclean after a graceful stop", want: []string{"W2", "W29"}, cfg: two, wholeELR: true, events: stopsTwice(false)},
		{name: "C2 another broker leads", cfg: elr, want: []string{"W2"}, events: func(w *world) {
			alone(w)
			w.OnPower(w.at, 1, loss(w, 1, 1))
			w.isr(-1, 1)
			w.isr(2, 2, 2)
			w.lead(2, 2)
		}},
		{name: "W3 the lost records were committed later, because of its earlier fetch", events: func(w *world) {
			w.append(0, 1, 2, 3)
			w.append(0, 1, 2, 3)
			w.fetched(1, 0, 2, 3)
			w.OnPower(w.at, 3, loss(w, 3, 1))
			w.advance(1, 0, 1, 1, 2, 3)
			w.advance(1, 0, 2, 1, 2, 3)
			w.reopen(3, false)
		}},
		{name: "W9 a paused leader counts a fetch of an earlier incarnation", events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.OnPower(w.at, 2, loss(w, 2, 1))
			w.reopen(2, false)
			w.isr(3, 1, 3)
			w.lead(3, 1)
			w.broker(2, 60, true, false)
			w.broker(2, 60, false, false)
			w.fetched(3, 1, 2)
			w.fact(1, view.FollowerFetched{TP: tp, LeaderEpoch: 0, AskedEpoch: 0, Follower: 2, BrokerEpoch: 2, Offset: 1})
			w.isr(3, 1, 3, 2)
		}},
		{name: "W9 W10 it joins the ISR before it has caught up", want: []string{"W10", "W9"}, events: func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.OnPower(w.at, 2, loss(w, 2, 0))
			w.reopen(2, false)
			w.isr(1, 0, 1, 3)
			w.broker(2, 60, true, false)
			w.isr(1, 0, 1, 3, 2)
		}},
	})
}

// changing is a configuration in which min.insync.replicas may change, but is at least 2.
func changing(awaited bool) checks.Config {
	return checks.Config{ELR: true, AwaitedMinISR: awaited, Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 2, MinISRChanges: true}}}
}

// tooEarly makes n3 eligible while n2, which has not applied the metadata, commits without it. Then
// n3 is elected.
func tooEarly(w *world) {
	w.isr(2, 1, 1, 2, 3)
	w.lead(2, 1)
	w.replicated(2, 1, 1, 3)
	w.eligible(2, 1, []int32{1, 2}, []int32{3})
	w.replicated(2, 1, 1)
	w.OnKill(w.at, 2)
	w.eligible(3, 2, []int32{3}, nil)
	w.lead(3, 2)
}

// tooLong is like tooEarly, but n3 was already eligible, and stays so when n1 joins the ISR.
func tooLong(w *world) {
	w.isr(2, 1, 1, 2, 3)
	w.lead(2, 1)
	w.replicated(2, 1, 1, 3)
	w.eligible(2, 1, []int32{2}, []int32{1, 3})
	w.eligible(2, 1, []int32{1, 2}, []int32{3})
	w.replicated(2, 1, 1)
	w.OnKill(w.at, 2)
	w.eligible(3, 2, []int32{3}, nil)
	w.lead(3, 2)
}

// eligible registers the partition's leader, leader epoch, ISR and ELR.
func (w *world) eligible(leader, epoch int32, isr, elr []int32) {
	w.commit(func(o int64) engine.Fact {
		w.pe++
		return view.PartitionRegistered{TP: tp, Offset: o, Leader: leader, LeaderEpoch: epoch, PartitionEpoch: w.pe, Replicas: []int32{1, 2, 3}, ISR: isr, ELR: elr}
	})
}

// A crash does not undo a clean shutdown until the broker opens a log.
func TestCrashAfterACleanShutdown(t *testing.T) {
	events := func(opens bool) func(w *world) {
		return func(w *world) {
			w.eligible(1, 0, []int32{1}, []int32{2})
			w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Stop, Node: 2})
			w.OnKill(w.at, 2)
			if w.OnRestart(w.at, 2); opens {
				w.reopen(2, true)
			}
			w.OnKill(w.at, 2)
			w.reopen(2, true)
			w.broker(2, 60, true, false)
			w.broker(2, 60, false, false)
			w.eligible(2, 1, []int32{2}, []int32{1})
		}
	}
	run(t, []testCase{
		{name: "before it opens a log", cfg: checks.Config{ELR: true}, events: events(false)},
		{name: "W9 after it has opened a log", cfg: checks.Config{ELR: true}, want: []string{"W9"}, events: events(true)},
	})
}

// A restarted broker fetches without a broker epoch while it waits for its old session to expire.
func TestAFollowerMayCatchUpBeforeItRegisters(t *testing.T) {
	events := func(fetches, restarts bool) func(w *world) {
		return func(w *world) {
			w.isr(1, 0, 1, 3)
			w.killAndStart(2)
			w.fact(2, view.LogOpened{TP: tp})
			if fetches {
				w.fact(1, view.FollowerFetched{TP: tp, Follower: 2, BrokerEpoch: -1})
			}
			w.broker(2, 60, true, false)
			w.broker(2, 60, false, false)
			if restarts {
				w.killAndStart(2)
				w.fact(2, view.LogOpened{TP: tp})
			}
			w.isr(1, 0, 1, 2, 3)
		}
	}
	run(t, []testCase{
		{name: "it has fetched", events: events(true, false)},
		{name: "the controller doesn't know of its next crash yet", events: events(true, true)},
		{name: "W9 it has not", want: []string{"W9"}, events: events(false, false)},
	})
}
