package client

import "github.com/twmb/franz-go/pkg/kmsg"

// QuorumReplica is a replica of the metadata log, by node and log directory (KIP-853).
type QuorumReplica struct {
	ID  int32
	Dir [16]byte // zeros: the voters come from the configuration (controller.quorum.voters)
}

// QuorumInfo lists the replicas of the metadata log.
type QuorumInfo struct{ Voters, Observers []QuorumReplica }

// DescribeQuorum queries the members of the metadata quorum (KIP-595).
func (a *Admin) DescribeQuorum(done func(AdminReply, QuorumInfo)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrDescribeQuorumRequest()
			t := kmsg.NewDescribeQuorumRequestTopic()
			t.Topic, t.Partitions = "__cluster_metadata", []kmsg.DescribeQuorumRequestTopicPartition{{}}
			req.Topics = append(req.Topics, t)
			return req
		},
		done: func(r AdminReply) { done(r, quorumInfo(r)) },
	})
}

func quorumInfo(r AdminReply) (q QuorumInfo) {
	resp, ok := r.Resp.(*kmsg.DescribeQuorumResponse)
	if !ok || r.Err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return q
	}
	for _, v := range resp.Topics[0].Partitions[0].CurrentVoters {
		q.Voters = append(q.Voters, QuorumReplica{v.ReplicaID, v.ReplicaDirectoryID})
	}
	for _, v := range resp.Topics[0].Partitions[0].Observers {
		q.Observers = append(q.Observers, QuorumReplica{v.ReplicaID, v.ReplicaDirectoryID})
	}
	return q
}

// AddVoter makes a replica a voter. Its controller listener has the given address.
func (a *Admin) AddVoter(v QuorumReplica, host string, port uint16, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrAddRaftVoterRequest()
			req.VoterID, req.VoterDirectoryID, req.TimeoutMillis, req.AckWhenCommitted = v.ID, v.Dir, int32(a.cfg.RequestTimeout.Ms()), true
			req.Listeners = []kmsg.AddRaftVoterRequestListener{{Name: "CONTROLLER", Host: host, Port: port}}
			return req
		},
		done: done,
	})
}

// RemoveVoter removes a replica from the voters.
func (a *Admin) RemoveVoter(v QuorumReplica, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrRemoveRaftVoterRequest()
			req.VoterID, req.VoterDirectoryID = v.ID, v.Dir
			return req
		},
		done: done,
	})
}

// RaiseFeature finalizes a higher level of a feature (KIP-584).
func (a *Admin) RaiseFeature(name string, level int16, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrUpdateFeaturesRequest()
			u := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
			u.Feature, u.MaxVersionLevel, u.UpgradeType = name, level, 1
			req.FeatureUpdates = append(req.FeatureUpdates, u)
			return req
		},
		done: done,
	})
}
