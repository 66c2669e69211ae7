package kfake

import (
	"context"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

// The brokers are also the voters of the metadata quorum. A removed broker leaves it (KIP-853), so that the others
// keep a majority.

// leaveQuorum removes a voter, and returns the request that adds it again.
func (c *Cluster) leaveQuorum(ctx context.Context, id int32) (voter, error) {
	var voters []kmsg.DescribeQuorumResponseTopicPartitionReplicaState
	var nodes []kmsg.DescribeQuorumResponseNode
	err := c.retry(ctx, func() error {
		req := kmsg.NewPtrDescribeQuorumRequest()
		req.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: "__cluster_metadata", Partitions: make([]kmsg.DescribeQuorumRequestTopicPartition, 1)}}
		resp, err := req.RequestWith(ctx, c.client)
		if err != nil {
			return err
		}
		if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
			return errors.Join(errors.New("no description of the quorum"), xkerr.ErrorForCode(resp.ErrorCode))
		}
		p := resp.Topics[0].Partitions[0]
		if voters, nodes = p.CurrentVoters, resp.Nodes; p.ErrorCode != 0 || voters[0].ReplicaDirectoryID != [16]byte{} {
			return xkerr.ErrorForCode(p.ErrorCode)
		}
		return errors.Join(errors.New("the voters are fixed"), c.allowVoterChanges(ctx))
	})
	i := slices.IndexFunc(voters, func(v kmsg.DescribeQuorumResponseTopicPartitionReplicaState) bool { return v.ReplicaID == id })
	if err != nil || i < 0 {
		return nil, err
	}
	if len(voters) == 1 {
		return nil, errors.New("it is the last voter; keep one of the first five brokers")
	}
	add := kmsg.NewPtrAddRaftVoterRequest()
	add.VoterID, add.VoterDirectoryID, add.TimeoutMillis = id, voters[i].ReplicaDirectoryID, 5000
	for _, n := range nodes {
		for _, l := range n.Listeners {
			if n.NodeID == id {
				add.Listeners = append(add.Listeners, kmsg.AddRaftVoterRequestListener{Name: l.Name, Host: l.Host, Port: l.Port})
			}
		}
	}
	return add, c.changeVoters(ctx, &kmsg.RemoveRaftVoterRequest{VoterID: id, VoterDirectoryID: add.VoterDirectoryID}, xkerr.VoterNotFound)
}

// allowVoterChanges raises kraft.version. Real brokers start with fixed voters.
func (c *Cluster) allowVoterChanges(ctx context.Context) error {
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: "kraft.version", MaxVersionLevel: 1, UpgradeType: 1}}
	resp, err := req.RequestWith(ctx, c.client)
	if err != nil {
		return err
	}
	return xkerr.ErrorForCode(resp.ErrorCode)
}

// changeVoters repeats a request until it succeeds. The error done means that an earlier attempt had its effect.
func (c *Cluster) changeVoters(ctx context.Context, req kmsg.Request, done *kerr.Error) error {
	return c.retry(ctx, func() error {
		resp, err := c.client.Request(ctx, req)
		if err != nil {
			return err
		}
		var code int16
		switch r := resp.(type) {
		case *kmsg.AddRaftVoterResponse:
			code = r.ErrorCode
		case *kmsg.RemoveRaftVoterResponse:
			code = r.ErrorCode
		}
		if code == done.Code {
			return nil
		}
		return xkerr.ErrorForCode(code)
	})
}
