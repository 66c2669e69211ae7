package client

import "github.com/twmb/franz-go/pkg/kmsg"

// DescribeShareGroup reads the state and the members of a share group. AdminReply.Resp has them. It does not retry.
func (a *Admin) DescribeShareGroup(group string, done func(AdminReply)) {
	a.change(group, &kmsg.ShareGroupDescribeRequest{GroupIDs: []string{group}}, -1, shareResult, done)
}

// ShareGroupOffsets reads the start offset and the lag of each partition of a share group. AdminReply.Resp has them. It
// does not retry.
func (a *Admin) ShareGroupOffsets(group string, done func(AdminReply)) {
	a.change(group, &kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: group}}}, -1, shareResult, done)
}

// SetShareGroupOffset sets the start offset of a partition in a share group without members. The records from there
// on are delivered again, as new ones. It does not retry.
func (a *Admin) SetShareGroupOffset(group, topic string, partition int32, offset int64, done func(AdminReply)) {
	a.change(group, &kmsg.AlterShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{{
		Topic: topic, Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{Partition: partition, StartOffset: offset}},
	}}}, -1, shareResult, done)
}

// DeleteShareGroupOffsets makes a share group without members forget a topic. It does not retry.
func (a *Admin) DeleteShareGroupOffsets(group, topic string, done func(AdminReply)) {
	a.change(group, &kmsg.DeleteShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: topic}}}, -1, shareResult, done)
}

// shareResult is adminResult for the requests about one share group.
func shareResult(resp kmsg.Response) int16 {
	switch r := resp.(type) {
	case *kmsg.ShareGroupDescribeResponse:
		if len(r.Groups) == 1 {
			return r.Groups[0].ErrorCode
		}
	case *kmsg.DescribeShareGroupOffsetsResponse:
		if len(r.Groups) == 1 {
			return r.Groups[0].ErrorCode
		}
	case *kmsg.AlterShareGroupOffsetsResponse:
		if r.ErrorCode == codeNone && len(r.Topics) == 1 && len(r.Topics[0].Partitions) == 1 {
			return r.Topics[0].Partitions[0].ErrorCode
		}
		return r.ErrorCode
	case *kmsg.DeleteShareGroupOffsetsResponse:
		if r.ErrorCode == codeNone && len(r.Topics) == 1 {
			return r.Topics[0].ErrorCode
		}
		return r.ErrorCode
	}
	return codeUnknownServerError
}
