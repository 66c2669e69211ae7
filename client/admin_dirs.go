package client

import "github.com/twmb/franz-go/pkg/kmsg"

// LogDir is a log directory of a broker with the logs in it.
type LogDir struct {
	Path string
	Code int16 // 0: it is online
	Logs []DirLog
}

// DirLog is the log of one replica in a log directory.
type DirLog struct {
	Topic     string
	Partition int32
	Bytes     int64
	Lag       int64
	Future    bool // the replica is being moved to this directory (a future log)
}

// to returns the function adminCall.node for a call to one broker.
func to(broker int32) func() (int32, bool) { return func() (int32, bool) { return broker, true } }

// DescribeLogDirs queries the log directories of a broker (KIP-113).
func (a *Admin) DescribeLogDirs(broker int32, done func(AdminReply, []LogDir)) {
	a.start(&adminCall{
		node:  to(broker),
		build: func() kmsg.Request { return kmsg.NewPtrDescribeLogDirsRequest() },
		done:  func(r AdminReply) { done(r, logDirs(r)) },
	})
}

func logDirs(r AdminReply) (dirs []LogDir) {
	resp, ok := r.Resp.(*kmsg.DescribeLogDirsResponse)
	if !ok || r.Err != nil {
		return nil
	}
	for _, d := range resp.Dirs {
		dir := LogDir{Path: d.Dir, Code: d.ErrorCode}
		for _, t := range d.Topics {
			for _, p := range t.Partitions {
				dir.Logs = append(dir.Logs, DirLog{Topic: t.Topic, Partition: p.Partition, Bytes: p.Size, Lag: p.OffsetLag, Future: p.IsFuture})
			}
		}
		dirs = append(dirs, dir)
	}
	return dirs
}

// MoveReplica moves a replica of a broker to another log directory of that broker. The call ends
// when the move has started. It does not retry after an error, as in Kafka's admin client.
func (a *Admin) MoveReplica(broker int32, topic string, partition int32, dir string, done func(AdminReply)) {
	a.start(&adminCall{
		node: to(broker),
		build: func() kmsg.Request {
			req := kmsg.NewPtrAlterReplicaLogDirsRequest()
			req.Dirs = []kmsg.AlterReplicaLogDirsRequestDir{{Dir: dir,
				Topics: []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: topic, Partitions: []int32{partition}}}}}
			return req
		},
		final: anyCode,
		done:  done,
	})
}
