package client_test

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// fakeClassic is a coordinator of the classic protocol. One member sends requests; the others, if
// any, do nothing.
type fakeClassic struct {
	others     []kmsg.JoinGroupResponseMember
	shares     []kmsg.SyncGroupRequestGroupAssignment // last assignment from the group leader
	ids        int
	generation int32
	beat       int16 // error code of heartbeat responses
	nextJoin   int16 // error code of the next JoinGroup response
}

// respondClassic responds to JoinGroup, SyncGroup and Heartbeat.
func (f *fakeGroup) respondClassic(req kmsg.Request) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		resp := kmsg.NewPtrJoinGroupResponse()
		if req.MemberID == "" {
			f.ids++
			resp.MemberID, resp.ErrorCode = fmt.Sprintf("m%d", f.ids), kerr.MemberIDRequired.Code
			return resp
		}
		if resp.ErrorCode, f.nextJoin = f.nextJoin, 0; resp.ErrorCode != 0 {
			return resp
		}
		f.generation++
		f.log = append(f.log, fmt.Sprintf("%s joins %d", req.MemberID, f.generation))
		kind := "consumer"
		resp.MemberID, resp.LeaderID, resp.Generation, resp.ProtocolType, resp.Protocol = req.MemberID, req.MemberID, f.generation, &kind, &req.Protocols[0].Name
		m := kmsg.NewJoinGroupResponseMember()
		m.MemberID, m.ProtocolMetadata = req.MemberID, req.Protocols[0].Metadata
		resp.Members = append(f.others, m)
		return resp
	case *kmsg.SyncGroupRequest:
		f.log = append(f.log, fmt.Sprintf("%s asks in %d", req.MemberID, req.Generation))
		resp := kmsg.NewPtrSyncGroupResponse()
		f.shares = req.GroupAssignment
		for _, s := range f.shares {
			if s.MemberID == req.MemberID {
				resp.MemberAssignment = s.MemberAssignment
			}
		}
		return resp
	case *kmsg.HeartbeatRequest:
		f.log = append(f.log, fmt.Sprintf("%s beats in %d", req.MemberID, req.Generation))
		resp := kmsg.NewPtrHeartbeatResponse()
		resp.ErrorCode, f.beat = f.beat, 0
		return resp
	}
	return nil
}
