package replica

import (
	"github.com/twmb/franz-go/pkg/kmsg"
)

// handleOutOfRange queries the offsets of the leader's log, because the fetch offset is out
// of its range (AbstractFetcherThread.fetchOffsetAndTruncate). If the leader's log
// is shorter, this log is truncated to its end. If this log ends below the
// leader's log start, it restarts there.
//
// The round lasts until that is done, because Kafka's fetcher thread does it synchronously. A fetch of the other
// partitions could wait for replica.fetch.wait.max.ms, and by then the leader's log start may have moved again.
func (f *Fetcher) handleOutOfRange(item *roundItem) {
	f.h.Probe("replica.fetcher.out-of-range")
	it, gen, epoch := item.it, item.gen, item.epoch
	it.state = resolving
	f.appends++
	f.listOffset(it, gen, epoch, QueryLatest, func(end int64) {
		if end < it.p.log.End() {
			f.resumeAfter(it, func() { it.p.truncate(end) })
			return
		}
		f.listOffset(it, gen, epoch, QueryEarliest, func(start int64) {
			if start > it.p.log.End() {
				f.resumeAfter(it, func() { it.p.truncateFully(start) })
			} else {
				f.resumeFetching(it)
			}
		})
	})
}

// resumeFetching allows fetches of the partition again, and lets the round end.
func (f *Fetcher) resumeFetching(it *fetchedPartition) {
	it.state = following
	f.endAppend()
}

// resumeAfter is resumeFetching with a truncation first.
func (f *Fetcher) resumeAfter(it *fetchedPartition, truncate func()) {
	it.state, it.p.onIdle = following, f.endAppend
	truncate()
	it.p.finish()
}

// listOffset queries one offset of the leader. It calls then with the offset if the
// state of the partition has not changed meanwhile. After an error the partition
// backs off.
func (f *Fetcher) listOffset(it *fetchedPartition, gen uint32, epoch int32, query int64, then func(offset int64)) {
	p := it.p
	req := &kmsg.ListOffsetsRequest{
		Version: listOffsetsVersion, ReplicaID: f.self,
		Topics: []kmsg.ListOffsetsRequestTopic{{
			Topic: p.tp.Topic,
			Partitions: []kmsg.ListOffsetsRequestTopicPartition{{
				Partition: p.tp.Partition, CurrentLeaderEpoch: epoch, Timestamp: query,
			}},
		}},
	}
	f.t.ListOffsets(req, func(resp *kmsg.ListOffsetsResponse, err error) {
		if it.removed || it.gen != gen || it.state != resolving {
			f.endAppend()
			return
		}
		if p.leaderEpoch != epoch || p.role != RoleFollower || p.ops > 0 || p.Gone() {
			f.resumeFetching(it) // start again with the new state
			return
		}
		offset, ok := onlyOffset(resp, err)
		if !ok {
			f.backOff(it)
			f.resumeFetching(it)
			return
		}
		then(offset)
	})
}

func onlyOffset(resp *kmsg.ListOffsetsResponse, err error) (int64, bool) {
	if err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return 0, false
	}
	rp := &resp.Topics[0].Partitions[0]
	return rp.Offset, rp.ErrorCode == 0 && rp.Offset >= 0
}
