package invariant

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/view"
	encode "trial/internal/kafka/record"
)

// commitsAt writes a committed offset of group "g" for a-0 with its times, in milliseconds.
func (w *world) commitsAt(commitMs, expireMs int64) {
	k, v := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "a"}, kmsg.NewOffsetCommitValue()
	v.Version, v.Offset, v.CommitTimestamp = 3, 4, commitMs
	if expireMs >= 0 {
		v.Version, v.ExpireTimestamp = 1, expireMs
	}
	var b encode.Builder
	b.Reset(nil)
	b.Add(commitMs, k.AppendTo(nil), v.AppendTo(nil))
	w.solo(groupAt, &b)
}

// generation writes a generation of group "g" that began at a time. Its members subscribe to a.
func (w *world) generation(stateMs int64, members ...string) {
	k, v := kmsg.GroupMetadataKey{Version: 2, Group: "g"}, kmsg.NewGroupMetadataValue()
	v.Version, v.ProtocolType, v.Generation, v.CurrentStateTimestamp = 3, "consumer", 1, stateMs
	if len(members) > 0 {
		v.Leader = &members[0]
	}
	f := view.GroupFormed{Group: "g", Generation: 1}
	for _, id := range members {
		s := kmsg.ConsumerMemberMetadata{Version: 1, Topics: []string{"a"}}
		v.Members = append(v.Members, kmsg.GroupMetadataValueMember{MemberID: id, Subscription: s.AppendTo(nil)})
		w.fact(1, view.GroupJoinReceived{Group: "g", ID: id})
		f.Members = append(f.Members, view.GroupMember{ID: id})
	}
	var b encode.Builder
	b.Reset(nil)
	b.Add(stateMs, k.AppendTo(nil), v.AppendTo(nil))
	w.solo(groupAt, &b)
	w.fact(1, f)
}

func TestExpiredOffsets(t *testing.T) {
	const minute = 60_000
	expire := func(w *world, nowMs int64) {
		w.fact(1, view.GroupOffsetsRemoved{Group: "g", Why: "expiry", End: w.Checker.part(&groupAt).rep(w.node(1)).end, NowMs: nowMs, Partitions: []view.TP{soloA}})
	}
	on := func(f func(w *world)) func(w *world) {
		return func(w *world) {
			w.alone()
			w.fact(1, view.StaticConfigs{Configs: []view.StaticConfig{{Name: "offsets.retention.minutes", Value: "1"}, {Name: "offsets.retention.check.interval.ms", Value: "500"}}})
			f(w)
		}
	}
	run(t, []testCase{
		{name: "without a member, the time of the commit counts", cfg: single(), events: on(func(w *world) { w.commitsAt(100, -1); expire(w, 100+minute) })},
		{name: "G10 too early after the commit", cfg: single(), want: []string{"G10"}, events: on(func(w *world) { w.commitsAt(100, -1); expire(w, 99+minute) })},
		{name: "the time when the group became empty counts", cfg: single(), events: on(func(w *world) { w.commitsAt(100, -1); w.generation(500); expire(w, 500+minute) })},
		{name: "G10 too early after the group became empty", cfg: single(), want: []string{"G10"}, events: on(func(w *world) { w.commitsAt(100, -1); w.generation(500); expire(w, 499+minute) })},
		{name: "the client gave an expiration time", cfg: single(), events: on(func(w *world) { w.commitsAt(100, 300); expire(w, 300) })},
		{name: "G10 before the expiration time", cfg: single(), want: []string{"G10"}, events: on(func(w *world) { w.commitsAt(100, 300); expire(w, 299) })},
		{name: "G10 a member subscribes to the topic", cfg: single(), want: []string{"G10"}, events: on(func(w *world) { w.commitsAt(100, 300); w.generation(200, "m"); expire(w, 9000) })},
		{name: "the member has left, but that is not in the log yet", cfg: single(), events: on(func(w *world) {
			w.commitsAt(100, 300)
			w.generation(200, "m")
			w.fact(1, view.GroupMemberRemoved{Group: "g", Generation: 1, ID: "m", Why: "left"})
			expire(w, 9000)
		})},
		{name: "G10 an open transaction has an offset", cfg: single(), want: []string{"G10"}, events: on(func(w *world) {
			w.commitsAt(100, 300)
			w.goes(empty, 0)
			w.goes(ongoing, 0, groupAt)
			w.commits(3, true)
			expire(w, 9000)
		})},
	})
}
