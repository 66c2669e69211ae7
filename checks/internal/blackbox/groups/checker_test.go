package groups_test

import (
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/groups"
	. "trial/checks/internal/histest"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

var (
	offsets   = checks.Part{Topic: history.TopicID{8}}
	txnStates = checks.Part{Topic: history.TopicID{9}}
	r0        = ID(1, 1)
	r1        = ID(1, 2)
	r2        = ID(1, 3)
)

var settlesInAMinute = checks.Timeouts{Group: clock.Minute - 1, Slack: 1}

type testCase struct {
	name    string
	events  func(h *H)
	want    string // rules that must be violated; all others must pass
	message string // part of the reported text
	ends    []checks.EraEnd
	faulty  bool
	kept    clock.Duration
	topic   checks.Topic
	deleted history.TopicID
	weak    []checks.Weakness
}

func run(t *testing.T, s testCase) {
	t.Run(s.name, func(t *testing.T) {
		h := New()
		h.Group = 3
		s.events(h)
		s.topic.Name = "t"
		in := &checks.Allowances{
			Ends: s.ends, Weaknesses: s.weak, Timeouts: settlesInAMinute, Default: s.topic, OffsetsKept: map[int32]clock.Duration{h.Group: s.kept},
			Topics: map[history.TopicID]checks.KnownTopic{
				offsets.Topic: {Topic: checks.Topic{Name: checks.GroupTopic}}, txnStates.Topic: {Topic: checks.Topic{Name: checks.TxnTopic}},
			},
		}
		if s.faulty {
			in.Faults = []checks.FaultEvent{{Kind: checks.Kill}}
		}
		if s.deleted != (history.TopicID{}) {
			in.Topics[s.deleted] = checks.KnownTopic{Topic: s.topic, Removed: true}
		}
		f := groups.Check(&h.History, in)
		var rules []string
		said := s.message == ""
		for _, v := range f.Violations() {
			t.Log(v)
			rules = append(rules, v.Rule)
			said = said || strings.Contains(v.Reason, s.message)
		}
		slices.Sort(rules)
		if got := strings.Join(slices.Compact(rules), " "); got != s.want || !said {
			t.Errorf("broken rules %q, want %q saying %q", got, s.want, s.message)
		}
	})
}

// stored writes a group with committed offset 5 by a member of generation 1, which has left.
func stored(h *H) {
	h.Assign(9, 1, 99)
	h.Commit(1, 5, history.OK)
	h.Revoke(1, 99)
}

func TestOneOwner(t *testing.T) {
	for _, s := range []testCase{
		{name: "two in one generation", want: "G2", message: "t-0 has two owners in generation 2 of group 3: client 1 and client 2", events: func(h *H) {
			stored(h)
			h.Assign(1, 2, 1)
			h.Assign(2, 2, 2)
		}},
		{name: "two owners in different generations", events: func(h *H) {
			stored(h)
			h.Assign(1, 2, 1)
			h.Revoke(2, 1)
			h.Assign(2, 3, 2)
		}},
		{name: "a removed member has not been notified", events: func(h *H) {
			stored(h)
			h.Assign(1, 2, 1)
			h.Assign(2, 3, 2)
			h.Client = 1
			h.Lose(2, 1)
		}},
		{name: "an owner from an older generation is a member of this one", want: "G2", events: func(h *H) {
			stored(h)
			h.Assign(1, 2, 1)
			h.Partition = 1
			h.Assign(1, 3, 2)
			h.Partition = 0
			h.Assign(2, 3, 3)
		}},
		{name: "an owner from an older generation becomes a member of this one", want: "G2", events: func(h *H) {
			stored(h)
			h.Assign(1, 2, 1)
			h.Assign(2, 3, 3)
			h.Partition = 1
			h.Assign(1, 3, 2)
		}},
		{name: "two processes of one static member", events: func(h *H) {
			stored(h)
			h.Static = "i"
			h.Assign(1, 2, 1)
			h.Start(2)
			h.Assign(2, 2, 2)
		}},
		{name: "two static members", want: "G2", events: func(h *H) {
			stored(h)
			h.Static = "i"
			h.Assign(1, 2, 1)
			h.Static = "k"
			h.Assign(2, 2, 2)
		}},
		{name: "one owner crashed", events: func(h *H) {
			stored(h)
			h.Assign(1, 2, 1)
			h.Crash(1)
			h.Assign(2, 2, 2)
		}},
	} {
		run(t, s)
	}
}

func TestPartitionsWithoutAnOwner(t *testing.T) {
	work := func(quiet clock.Duration, parts ...int32) func(h *H) {
		return func(h *H) {
			for i, p := range parts {
				h.Partition = p
				h.Assign(int32(i+1), 1, int32(i+1))
			}
			h.Later(quiet)
			h.Commit(1, 0, history.OK)
		}
	}
	two := checks.Topic{Partitions: 2}
	run(t, testCase{name: "a partition without an owner", want: "G3", message: "group 3 has no owner for t-1", topic: two, events: work(2*clock.Minute, 0)})
	run(t, testCase{name: "every partition has one", topic: two, events: work(2*clock.Minute, 0, 1)})
	run(t, testCase{name: "the group is not idle", topic: two, events: work(clock.Second, 0)})
	run(t, testCase{name: "there are faults", topic: two, faulty: true, events: work(2*clock.Minute, 0)})

	missed := func(partition int32) []checks.Weakness {
		return []checks.Weakness{{Kind: weakness.DelayedHeartbeat, Group: "g3", GroupNumber: 3, Part: checks.Part{Topic: Topic, Partition: partition}, Until: clock.Never}}
	}
	run(t, testCase{name: "its owner has missed the assignment", topic: two, weak: missed(1), events: work(2*clock.Minute, 0)})
	run(t, testCase{name: "another assignment was missed", want: "G3", topic: two, weak: missed(0), events: work(2*clock.Minute, 0)})

	lost := []checks.EraEnd{{Part: txnStates}}
	pending := func(h *H) { h.Assign(1, 1, 1); h.CommitIn(1, 1, 0, history.OK); work(2*clock.Minute, 0)(h) }
	run(t, testCase{name: "a pending commit lost its coordinator state", topic: two, ends: lost, events: pending})
	run(t, testCase{name: "a pending commit without a loss", want: "G3", topic: two, events: pending})
	run(t, testCase{name: "a loss without transactional commits", want: "G3", topic: two, ends: lost, events: work(2*clock.Minute, 0)})
}

func TestFencing(t *testing.T) {
	late := func(generation int32, out history.Outcome) func(h *H) {
		return func(h *H) {
			h.Assign(1, 2, 1)
			h.Assign(2, 3, 2)
			h.Client = 1
			h.Commit(generation, 5, out)
		}
	}
	run(t, testCase{name: "a commit from an old generation", want: "G5", message: "group 3 accepted offset 5 of t-0 from client 1 in generation 2, but the partition already had an owner in generation 3", events: late(2, history.OK)})
	run(t, testCase{name: "a commit from an old generation is rejected", events: late(2, history.Fail)})
	run(t, testCase{name: "a transactional commit from an old generation", want: "G5", events: func(h *H) {
		h.Assign(1, 2, 1)
		h.Assign(2, 3, 2)
		h.Client = 1
		h.CommitIn(h.Begin(1), 2, 5, history.OK)
	}})
	run(t, testCase{name: "requested before", events: func(h *H) {
		h.Assign(1, 2, 1)
		op := h.RequestCommit(2, 5)
		h.Assign(2, 3, 2)
		h.Committing(op, history.OK)
	}})
	twin := func(out history.Outcome) func(h *H) {
		return func(h *H) {
			h.Static = "i"
			h.Assign(1, 2, 1)
			h.Start(2)
			h.Assign(2, 2, 2)
			h.Client = 1
			h.Commit(2, 5, out)
		}
	}
	run(t, testCase{name: "the older process of a static member", want: "G5", message: "but another process had already joined with its group.instance.id", events: twin(history.OK)})
	run(t, testCase{name: "the older process is rejected", events: twin(history.Fail)})
	run(t, testCase{name: "it has joined again since, in a new process", events: func(h *H) {
		h.Static = "i"
		h.Assign(1, 2, 1)
		h.Start(2)
		h.Assign(2, 2, 2)
		h.Start(1)
		h.Assign(1, 2, 3)
		h.Commit(2, 5, history.OK)
	}})
	run(t, testCase{name: "a partition that the client does not own", want: "G6", message: "client 1 committed offset 5 of t-0 for group 3, but it did not own the partition", events: func(h *H) {
		h.Assign(1, 2, 1)
		h.Revoke(2, 1)
		h.Commit(2, 5, history.OK)
	}})
}

func TestStartOffsetsOfNewOwners(t *testing.T) {
	// Offset 5 is committed, then `between` happens, then a new member starts.
	begin := func(offset int64, why string, between func(h *H)) func(h *H) {
		return func(h *H) {
			stored(h)
			if between != nil {
				between(h)
			}
			h.Committed = true
			h.Assign(1, 8, 1)
			h.Position(1, offset, why)
		}
	}
	commit := func(out history.Outcome) func(h *H) {
		return func(h *H) {
			h.Assign(2, 2, 2)
			h.Commit(2, 7, out)
			h.Revoke(2, 2)
		}
	}
	inTxn := func(end bool, out history.Outcome) func(h *H) {
		return func(h *H) {
			h.Assign(2, 2, 2)
			n := h.Begin(1)
			h.CommitIn(n, 2, 7, history.OK)
			h.End(n, end, out)
			h.Revoke(2, 2)
		}
	}
	// A member receives its assignment of generation 3 only after generation 4 has ended.
	sleeper := func(offset int64) func(h *H) {
		return func(h *H) {
			stored(h)
			h.Assign(2, 2, 2)
			h.Revoke(2, 2)
			h.Assign(2, 4, 3)
			h.Commit(4, 7, history.OK)
			h.Revoke(4, 3)
			h.Assign(4, 3, 4)
			h.Position(4, offset, history.WhyStart)
			h.Lose(3, 4)
		}
	}
	for _, s := range []testCase{
		{name: "paused, and starts at the committed offset of that time", events: sleeper(5)},
		{name: "paused, and starts at another offset", want: "G6", events: sleeper(4)},
		{name: "starts at the committed offset", events: begin(5, history.WhyStart, nil)},
		{name: "starts at another offset", want: "G6", message: "group 3 got offset 3 of t-0, but the last committed offset is 5", events: begin(3, history.WhyStart, nil)},
		{name: "starts at an older offset", want: "G6", events: begin(5, history.WhyStart, commit(history.OK))},
		{name: "a new coordinator has lagged", weak: stale(5), events: begin(5, history.WhyStart, commit(history.OK))},
		{name: "it has returned another offset", want: "G6", weak: stale(4), events: begin(5, history.WhyStart, commit(history.OK))},
		{name: "a commit of unknown outcome had no effect", events: begin(5, history.WhyStart, commit(history.Info))},
		{name: "a commit of unknown outcome had an effect", events: begin(7, history.WhyStart, commit(history.Info))},
		{name: "a rejected commit had an effect", want: "G6", events: begin(7, history.WhyStart, commit(history.Fail))},
		{name: "a transaction was committed", events: begin(7, history.WhyStart, inTxn(true, history.OK))},
		{name: "a committed transaction had no effect", want: "G6", events: begin(5, history.WhyStart, inTxn(true, history.OK))},
		{name: "an aborted transaction had an effect", want: "G6", events: begin(7, history.WhyStart, inTxn(false, history.OK))},
		{name: "a rejected end of a transaction had an effect", want: "G6", events: begin(7, history.WhyStart, inTxn(true, history.Fail))},
		{name: "a lower offset that was committed later", events: begin(2, history.WhyStart, func(h *H) {
			h.Assign(2, 2, 2)
			h.Commit(2, 2, history.OK)
			h.Revoke(2, 2)
		})},
		{name: "an earlier commit was repeated", events: begin(4, history.WhyStart, func(h *H) {
			h.Assign(2, 2, 2)
			h.Commit(2, 4, history.OK)
			h.Events[len(h.Events)-1].Again = true
			h.Commit(2, 7, history.OK)
			h.Revoke(2, 2)
		})},
		{name: "a transaction of unknown outcome", events: begin(7, history.WhyStart, inTxn(true, history.Info))},
		{name: "the offset is missing", want: "G10", message: "group 3 has no committed offset of t-0, but offset 5 was committed only", events: begin(0, history.WhyReset, nil)},
		{name: "the offset is missing after a week", events: begin(0, history.WhyReset, func(h *H) { h.Later(8 * 24 * clock.Hour) })},
		{name: "the offset is missing after the retention time of its group", kept: clock.Minute, events: begin(0, history.WhyStart, func(h *H) { h.Later(2 * clock.Minute) })},
		{name: "the offset is missing before that time", kept: clock.Minute, want: "G6", events: begin(0, history.WhyStart, func(h *H) { h.Later(clock.Second) })},
		{name: "the offset is missing after an allowed loss", ends: []checks.EraEnd{{Part: offsets, Epoch: 1}}, events: begin(0, history.WhyReset, nil)},
		{name: "an administrator has deleted the offset", events: begin(0, history.WhyPolicy, func(h *H) { h.Commit(0, -1, history.OK) })},
		{name: "the deletion was rejected", want: "G6", events: begin(0, history.WhyPolicy, func(h *H) { h.Commit(0, -1, history.Fail) })},
		{name: "no offset was committed", events: func(h *H) {
			h.Assign(1, 1, 1)
			h.Position(1, 0, history.WhyReset)
		}},
		{name: "the commit overlaps the query", events: func(h *H) {
			stored(h)
			h.Assign(2, 2, 2)
			op := h.RequestCommit(2, 7)
			h.Assign(1, 3, 1)
			h.Position(1, 5, history.WhyStart)
			h.Committing(op, history.OK)
			h.Final(7)
		}},
		{name: "the final offset is the committed one", want: "G6", events: func(h *H) { stored(h); h.Final(4) }},
		{name: "at the end, an offset without a commit", want: "G6", message: "but no client committed it", events: func(h *H) { h.Assign(1, 1, 1); h.Final(4) }},
		{name: "the final offset is missing", want: "G10", events: func(h *H) { stored(h); h.Final(-1) }},
	} {
		run(t, s)
	}
}

// The order of the records in the coordinator's log decides, not the end of a transaction.
func TestCommitsDuringATransaction(t *testing.T) {
	// A transaction commits offset 7. An administrator sets another offset before or after the member has sent it.
	events := func(other int64, during bool, read int64, why string) func(h *H) {
		return func(h *H) {
			stored(h)
			h.Assign(2, 2, 2)
			n := h.Begin(1)
			if !during {
				h.Commit(0, other, history.OK)
			}
			h.CommitIn(n, 2, 7, history.OK)
			if during {
				h.Commit(0, other, history.OK)
			}
			h.End(n, true, history.OK)
			h.Revoke(2, 2)
			h.Committed = true
			h.Assign(1, 8, 1)
			h.Position(1, read, why)
		}
	}
	run(t, testCase{name: "a later deletion wins", events: events(-1, true, 0, history.WhyPolicy)})
	run(t, testCase{name: "a later commit wins", events: events(3, true, 3, history.WhyStart)})
	run(t, testCase{name: "an earlier deletion wins", want: "G6", events: events(-1, false, 0, history.WhyPolicy)})
	run(t, testCase{name: "an earlier commit wins", want: "G6", events: events(3, false, 3, history.WhyStart)})
	run(t, testCase{name: "the offset before both is back", want: "G6", events: events(3, true, 5, history.WhyStart)})
}

// The retention time of an offset starts when it is sent, not when its transaction ends.
func TestRetentionOfTransactionalOffsets(t *testing.T) {
	events := func(open clock.Duration) func(h *H) {
		return func(h *H) {
			h.Assign(2, 2, 2)
			n := h.Begin(1)
			h.CommitIn(n, 2, 7, history.OK)
			h.Later(open)
			h.End(n, true, history.OK)
			h.Revoke(2, 2)
			h.Final(-1)
		}
	}
	run(t, testCase{name: "after the retention time", kept: 5 * clock.Second, events: events(6 * clock.Second)})
	run(t, testCase{name: "before it", want: "G10", kept: 5 * clock.Second, events: events(clock.Second)})
}

func TestProcessedRecords(t *testing.T) {
	log := func(h *H) { h.Dump(At(r0, 0), At(r1, 0), Hole, At(r2, 0)) }
	begin := func(h *H, client, generation int32, from int64, why string) {
		h.Assign(client, generation, client)
		h.Position(client, from, why)
		for o, id := range []history.RecordID{r0, r1, 0, r2} {
			if int64(o) >= from && id != 0 {
				h.Deliver(client, int64(o), id, 0)
			}
		}
	}
	read := func(h *H, client, generation int32, from int64) { begin(h, client, generation, from, history.WhyStart) }
	resetToEarliest := func(h *H) {
		h.Assign(1, 1, 1)
		h.Position(1, 0, history.WhyStart)
		h.Position(1, 3, history.WhyReset)
		h.Deliver(1, 3, r2, 0)
		h.Process(1, 3, r2)
		h.Commit(1, 4, history.OK)
		log(h)
	}
	for _, s := range []testCase{
		{name: "committed after processing", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Process(1, 1, r1)
			h.Commit(1, 3, history.OK) // committed after an offset without a record
			log(h)
		}},
		{name: "committed an offset above the processed records", want: "G7", message: "client 1 committed offset 4 of t-0 for group 3, but no member had processed record 1/3 at offset 3", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Process(1, 1, r1)
			h.Commit(1, 4, history.OK)
			h.Process(1, 3, r2)
			log(h)
		}},
		{name: "committed an offset above records that an administrator had deleted", events: func(h *H) {
			h.Delete(4, 4, 0)
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Process(1, 1, r1)
			h.Commit(1, 4, history.OK)
			h.Process(1, 3, r2)
			log(h)
		}},
		{name: "committed above the processed records, but the application seeks", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Position(1, 9, history.WhySeek)
			h.Commit(1, 4, history.OK)
			log(h)
		}},
		{name: "processed again in one session", want: "G7", message: "client 1 processed the record in t-0 at offset 0 in session 1, but it had already processed all records below offset 1", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Process(1, 0, r0)
		}},
		{name: "processed again after a seek", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Position(1, 0, history.WhySeek)
			h.Deliver(1, 0, r0, 0)
			h.Process(1, 0, r0)
		}},
		{name: "not delivered", want: "G7", message: "but the record had not been delivered in session 1", events: func(h *H) {
			h.Assign(1, 1, 1)
			h.Position(1, 0, history.WhyStart)
			h.Process(1, 0, r0)
		}},
		{name: "delivered before the log was truncated", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Position(1, 1, history.WhyTruncation)
			h.Process(1, 1, r1)
			h.Process(1, 2, r2)
			h.Deliver(1, 1, r0, 1)
			h.Process(1, 1, r0)
		}},
		{name: "delivered before the record was deleted", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Position(1, 3, history.WhyReset)
			h.Process(1, 1, r1)
			h.Process(1, 2, r2)
		}},
		{name: "processed again by the next owner after a crash", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Crash(1)
			read(h, 2, 2, 0)
			h.Process(2, 0, r0)
			log(h)
		}},
		{name: "processed again by the next owner, but the first one had committed", want: "G6 G7", message: "group 3 processed the record in t-0 at offset 0 twice, but there was no fault", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Commit(1, 1, history.OK)
			h.Revoke(1, 1)
			read(h, 2, 2, 0)
			h.Process(2, 0, r0)
			log(h)
		}},
		{name: "processed in part by each of two owners", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Commit(1, 1, history.OK)
			h.Revoke(1, 1)
			read(h, 2, 2, 1)
			h.Process(2, 1, r1)
			h.Process(2, 3, r2)
			h.Commit(2, 4, history.OK)
			h.Final(4)
			log(h)
		}},
		{name: "the next owner started at the latest offset, because nothing was committed", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Crash(1)
			begin(h, 2, 2, 3, history.WhyPolicy)
			h.Process(2, 3, r2)
			h.Commit(2, 4, history.OK)
			log(h)
		}},
		{name: "the next owner started at the latest offset without a reset", want: "G7", message: "client 2 committed offset 4", events: func(h *H) {
			read(h, 1, 1, 0)
			h.Process(1, 0, r0)
			h.Crash(1)
			read(h, 2, 2, 3)
			h.Process(2, 3, r2)
			h.Commit(2, 4, history.OK)
			log(h)
		}},
		{name: "retention deleted the records at the position, and they came back", topic: checks.Topic{Retention: checks.Retention{ByTime: true}}, events: resetToEarliest},
		{name: "a reset skipped records that nothing may delete", want: "G7", events: resetToEarliest},
		{name: "the position was out of range, and it was reset to the latest offset", events: func(h *H) {
			h.Assign(1, 1, 1)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 0, r0, 0)
			h.Process(1, 0, r0)
			h.Position(1, 3, history.WhyLatest)
			h.Deliver(1, 3, r2, 0)
			h.Process(1, 3, r2)
			h.Commit(1, 4, history.OK)
			log(h)
		}},
	} {
		run(t, s)
	}
}

// stale says that a coordinator has returned an old offset of group 3.
func stale(offset int64) []checks.Weakness {
	return []checks.Weakness{{Kind: weakness.StaleOffset, Group: "g3", GroupNumber: 3, Name: "t-0", Ranges: []checks.Range{{From: offset, To: offset + 1}}}}
}
