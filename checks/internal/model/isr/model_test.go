package isr

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
)

// script plays the facts of n1, which leads a partition with the replicas 1, 2 and 3 from offset 5 on. Each broker has
// the epoch 10, min.insync.replicas is 2, and replica.lag.time.max.ms 10 s.
type script struct {
	*Model
	at     clock.Instant
	offset int64
	state  view.PartitionRegistered
}

const start = "lag 10000; min 2; broker 1 10; broker 2 10; broker 3 10; "

func (s *script) emit(f engine.Fact) { s.OnFact(s.at, 1, f) }

func (s *script) applied() {
	s.offset++
	s.emit(view.MetadataApplied{Offset: s.offset})
}

func (s *script) play(text string) {
	for step := range strings.SplitSeq(text, ";") {
		words := strings.Fields(step)
		numbers := xslices.Map(words[1:], func(w string) int32 { n, _ := strconv.Atoi(w); return int32(n) })
		s.step(words[0], numbers)
	}
}

func (s *script) step(verb string, n []int32) {
	tp := view.TP{Topic: "t"}
	optional := func(i int, usual int32) int32 {
		if i < len(n) {
			return n[i]
		}
		return usual
	}
	switch verb {
	case "lag":
		s.emit(view.StaticConfigs{Configs: []view.StaticConfig{{Name: "replica.lag.time.max.ms", Value: strconv.Itoa(int(n[0]))}}})
	case "min":
		f := view.TopicConfigsUsed{TP: tp}
		f.Values[slices.Index(view.TopicConfigNames[:], "min.insync.replicas")] = int64(n[0])
		s.emit(f)
	case "broker", "fence":
		s.emit(view.BrokerRegistered{Offset: s.offset, ID: n[0], Epoch: int64(optional(1, 10)), Fenced: verb == "fence"})
		s.applied()
	case "commit": // only another node knows it
		s.state = view.PartitionRegistered{TP: tp, Offset: s.offset, Leader: 1, LeaderEpoch: s.state.LeaderEpoch, PartitionEpoch: s.state.PartitionEpoch + 1, Replicas: []int32{1, 2, 3}, ISR: n}
		s.OnFact(s.at, 2, s.state)
		s.offset++
	case "apply":
		s.applied()
	case "lead":
		s.state.LeaderEpoch++
		s.step("commit", n)
		s.applied()
		s.emit(view.BecameLeader{TP: tp, LeaderEpoch: s.state.LeaderEpoch, PartitionEpoch: s.state.PartitionEpoch, Start: 5, HW: 3, ISR: n})
	case "use": // partition epoch, ISR
		s.emit(view.ISRUsed{TP: tp, PartitionEpoch: n[0], ISR: n[1:]})
	case "end":
		s.emit(&view.Appended{TP: tp, AsLeader: true, Batch: view.Batch{Last: int64(n[0] - 1)}})
	case "fetch": // follower, offset, broker epoch, leader epoch
		s.emit(&view.FollowerFetched{TP: tp, Follower: n[0], Offset: int64(n[1]), BrokerEpoch: int64(optional(2, 10)), AskedEpoch: optional(3, s.state.LeaderEpoch)})
	case "idled": // follower
		s.emit(view.FollowerIdled{TP: tp, Follower: n[0], Until: int64(s.at)})
	case "ack": // offset, acks
		s.emit(&view.ProduceAcked{TP: tp, Batch: view.Batch{Base: int64(n[0])}, Acks: int16(n[1])})
	case "hw":
		s.emit(&view.HWMoved{TP: tp, Leader: true, To: int64(n[0])})
	case "propose":
		s.emit(view.ISRProposed{TP: tp, ISR: xslices.Map(n, func(id int32) view.ISRMember { return view.ISRMember{Broker: id, Epoch: 10} })})
	case "error":
		s.emit(view.ISRChangeFailed{TP: tp, Code: int16(n[0])})
	case "retry":
		s.emit(view.ISRChangeRetried{TP: tp})
	case "skip":
		s.emit(view.ISRCheckSkipped{TP: tp})
	case "move":
		s.emit(view.ReplicaMoved{TP: tp})
	case "wait":
		s.at = s.at.Add(clock.Duration(n[0]) * clock.Second)
		s.emit(view.FetchApplied{})
	case "pause", "resume", "stop", "kill":
		kinds := map[string]checks.FaultKind{"pause": checks.Pause, "resume": checks.Resume, "stop": checks.Stop, "kill": checks.Kill}
		s.OnFault(&checks.FaultEvent{At: s.at, Node: 1, Kind: kinds[verb]})
	default:
		panic("unknown step " + verb)
	}
}

func TestDecisions(t *testing.T) {
	const (
		three     = "lead 1 2 3; fetch 2 5; fetch 3 5; hw 5; "
		two       = "lead 1 2; fetch 2 5; hw 5; "
		lagging   = three + "end 6; fetch 2 6; "
		shrinking = lagging + "wait 11; propose 1 2; "
		joining   = two + "fetch 3 5; propose 1 2 3; "
		expanding = joining + "wait 11; " // n3 is no longer caught up
	)
	for _, c := range []struct{ want, name, script string }{
		{"", "all have fetched", lagging + "fetch 3 6; hw 6"},
		{"V11", "the high watermark stays", lagging + "fetch 3 6"},
		{"V11", "it stays on the only member", "min 1; lead 1; hw 5; end 6"},
		{"V11", "it stays on a new leader", "min 1; lead 1"},
		{"W4", "a member is behind", lagging + "hw 6"},
		{"W4", "fetches of an earlier leader epoch", three + "lead 1 2 3; hw 5"},
		{"W4", "a fetch for another leader epoch", three + "fetch 2 5 10 0"},
		{"W4", "a fetch of an earlier process", three + "fetch 2 5 9"},
		{"W4", "a fetch beyond the log end", three + "fetch 2 6"},
		{"W4", "a fetch of no replica", three + "fetch 4 5"},
		{"", "a fetch without epochs", three + "fetch 2 5 -1 -1"},
		{"W4", "a pending removal", shrinking + "hw 6"},
		{"", "a committed removal", shrinking + "commit 1 2; use 2 1 2; hw 6"},
		{"V11", "no move after a removal", shrinking + "commit 1 2; use 2 1 2"},
		{"V11", "no move after a prompt removal", "lag 10900; " + shrinking + "commit 1 2; use 2 1 2"},
		{"", "too few members after a removal", shrinking + "min 3; commit 1 2; use 2 1 2"},
		{"W4", "a pending member", expanding + "end 6; fetch 2 6; hw 6"},
		{"W4", "a pending member after an unclear error", expanding + "commit 1 2 3; error 95; end 6; fetch 2 6; hw 6"},
		{"W4", "a pending member after the same state", expanding + "use 1 1 2; end 6; fetch 2 6; hw 6"},
		{"", "a rejected member", expanding + "error 107; end 6; fetch 2 6; hw 6"},
		{"V11", "it waits for a rejected member", expanding + "error 107; end 6; fetch 2 6"},
		{"W4", "a follower that is about to join", joining + "error 107; end 6; fetch 2 6; hw 6"},
		{"V11", "it waits for a fenced follower", joining + "error 107; fence 3; end 6; fetch 2 6"},
		{"W12", "too few members", "lead 1; hw 5"},
		{"W12", "a pending member counts for the minimum", "lead 1; fetch 2 5; propose 1 2; hw 5"},
		{"W12", "an append with too few members", "lead 1; end 6; commit 1 2; use 2 1 2; fetch 2 6; hw 6; ack 5 -1"},
		{"", "the same with acks=1", "lead 1; end 6; ack 5 1"},
		{"", "an append after a lower minimum", "lead 1; min 1; end 6; hw 6; ack 5 -1"},
		{"", "a minimum above the replicas", "min 4; " + three + "wait 1"},
		{"", "a moved log restores its high watermark", three + "lead 1; move; hw 5"},
		{"W12", "a moved log commits more", "lead 1; move; hw 5"},

		{"W11", "a new member without a fetch", two + "propose 1 2 3"},
		{"W11", "below the start of the epoch", "lead 1 2; fetch 3 4; propose 1 2 3"},
		{"W11", "below the high watermark", two + "end 6; fetch 2 6; hw 6; fetch 3 5; propose 1 2 3"},
		{"W11", "with another broker epoch", two + "broker 3 11; fetch 3 5 11; propose 1 2 3"},
		{"W11", "fenced", two + "fence 3; fetch 3 5; propose 1 2 3"},
		{"V12", "no expansion", two + "fetch 3 5"},
		{"", "a skipped expansion", two + "fetch 3 5; skip"},
		{"", "no expansion for an unknown process", two + "fetch 3 5 11"},

		{"W30", "a removal before the time", lagging + "wait 10; propose 1 2"},
		{"W30", "a removal at the log end", three + "wait 60; propose 1 2"},
		{"W30", "a removal one round behind", lagging + "wait 6; fetch 3 5; end 7; wait 6; fetch 3 6; hw 6; fetch 2 7; propose 1 2"},
		{"W30", "a removal soon after an election", "lead 1 2 3; wait 9; propose 1 2"},
		{"W30", "a removal of the leader", three + "propose 2 3"},
		{"W30", "two changes at once", shrinking + "propose 1 2"},
		{"W30", "a removal of an idle member", three + "wait 60; idled 3; end 6; fetch 2 6; propose 1 2"},
		{"", "no removal of an idle member yet", three + "wait 60; idled 3; end 6; fetch 2 6; wait 15"},
		{"V12", "no removal of a member that was idle", three + "wait 60; idled 3; end 6; fetch 2 6; wait 17"},
		{"", "no removal yet", lagging + "wait 15"},
		{"V12", "no removal", lagging + "wait 17"},
		{"V12", "no removal of a member that fetches in vain", lagging + "wait 9; fetch 3 5; wait 8"},
		{"V12", "no removal without a fetch", "lead 1 2 3; fetch 2 5; wait 17"},
		{"", "the first record after a long time", three + "wait 60; end 6; wait 4"},
		{"", "a lower offset after a long time", three + "wait 60; fetch 3 0; wait 4"},
		{"V12", "no removal after a lower offset", three + "wait 60; fetch 3 0; wait 4; fetch 3 1; wait 2"},
		{"", "a member that an earlier process proposed", two + "wait 60; commit 1 2 3; use 2 1 2 3; wait 4"},
		{"V12", "no removal of that member", two + "wait 60; commit 1 2 3; use 2 1 2 3; wait 6"},
		{"", "a skipped check", lagging + "wait 14; skip; wait 4"},
		{"", "a late result", shrinking + "wait 60; error 55; wait 4"},
		{"", "a paused leader", lagging + "pause; wait 60; resume"},
		{"V12", "no removal after a pause", lagging + "pause; resume; wait 60"},
		{"", "a stopped leader", lagging + "pause; stop; resume; wait 60"},
		{"", "a killed leader", lagging + "kill; wait 60"},
		{"", "a retry", shrinking + "error 7; retry; wait 2"},
		{"V12", "no retry", shrinking + "error 7; wait 2"},
		{"V12", "no retry without a response", shrinking + "error 0; wait 2"},
		{"V11", "a final error without a newer state", shrinking + "error 74"},

		{"W15", "an uncommitted ISR", three + "use 2 1 2"},
		{"W15", "another ISR", three + "commit 1 2; use 2 1 3"},
		{"W15", "an older ISR", three + "commit 1 2; use 2 1 2; use 1 1 2 3"},
		{"W15", "ignored metadata", three + "commit 1 2; apply"},
		{"", "metadata on its way", three + "commit 1 2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := script{Model: New(checks.Config{})}
			s.play(start + c.script + "; wait 1")
			found := s.Findings().Violations()
			rules := slices.Compact(xslices.Map(found, func(v checks.Violation) string { return v.Rule }))
			if strings.Join(rules, " ") != c.want || len(found) > 0 && (found[0].Node != 1 || found[0].Partition != "t-0") {
				t.Errorf("got %v, want %q for n1 and t-0", found, c.want)
			}
		})
	}
}

func TestLooseHighWatermarkIgnoresTheMinimum(t *testing.T) {
	s := script{Model: New(checks.Config{LooseHW: true})}
	s.play(start + "lead 1; hw 5")
	if s.Findings().Failed() {
		t.Error(s.Findings().Violations())
	}
}

func TestMarginCoversIdleFetchSessions(t *testing.T) {
	if unreported < clock.Ms(wire.ReviewMs) {
		t.Errorf("a broker skips idle partitions for %d ms", wire.ReviewMs)
	}
}
