package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// noteMembership reads from a response whether its machine is a member of a group.
func (t *Tap) noteMembership(c *conn, at time.Duration, response kmsg.Response) {
	switch {
	case c == nil:
	case confirmsMember(response):
		t.useBy(c).Member = at
	case kmsg.Key(response.Key()) == kmsg.Heartbeat:
		t.refusedBeats.add(at, t.machines[c.client], response)
	}
}

// HeartbeatErrors returns those of classic groups, which Errors lacks.
func (t *Tap) HeartbeatErrors() []ErrorSeries { return t.refusedBeats.series }

// RefusedHeartbeats returns the errors of a machine's classic heartbeats, since it has last been a member or has asked to join.
func (t *Tap) RefusedHeartbeats(machine string) (list []ErrorSeries) {
	use := t.UseOf(machine)
	for _, e := range t.refusedBeats.series {
		first, _ := slices.BinarySearch(e.Times, max(use.Member, use.Latest[kmsg.JoinGroup]))
		e.Times = e.Times[first:]
		if e.Machine == machine && len(e.Times) > 0 {
			list = append(list, e)
		}
	}
	return list
}

// confirmsMember reports whether a response shows that its client is in a group. A negative epoch confirms that it has left.
func confirmsMember(response kmsg.Response) bool {
	switch resp := response.(type) {
	case *kmsg.JoinGroupResponse:
		return resp.ErrorCode == 0
	case *kmsg.HeartbeatResponse:
		return resp.ErrorCode == 0
	case *kmsg.ConsumerGroupHeartbeatResponse:
		return resp.ErrorCode == 0 && resp.MemberEpoch >= 0
	case *kmsg.StreamsGroupHeartbeatResponse:
		return resp.ErrorCode == 0 && resp.MemberEpoch >= 0
	case *kmsg.ShareGroupHeartbeatResponse:
		return resp.ErrorCode == 0 && resp.MemberEpoch >= 0
	}
	return false
}
