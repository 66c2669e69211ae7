package invariant

import (
	"encoding/binary"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

func (w *world) answers(n int32, req kmsg.Request, resp kmsg.Response) {
	w.OnResponse(&traffic.Exchange{Node: n, Arrived: w.at, Now: w.at, Request: req, Response: resp, Forced: func(int16) bool { return false }})
}

func TestOffsetsInResponses(t *testing.T) {
	// n2 leads epoch 2 from offset 2 on, and has committed the records below an offset.
	lists := func(committed, query, offset int64, code int16) func(w *world) {
		return func(w *world) {
			w.append(0, 1, 2, 3)
			w.append(0, 1, 2, 3)
			w.isr(2, 2, 2, 3)
			w.lead(2, 2)
			if committed > 0 {
				w.advance(2, 2, committed, 2, 3)
			}
			w.answers(2, &kmsg.ListOffsetsRequest{ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{{Topic: "t", Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: query}}}}},
				&kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{Topic: "t", Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: offset, ErrorCode: code}}}}})
		}
	}
	diverges := func(asked, epoch int32, end int64) func(w *world) {
		return func(w *world) {
			lists(2, latestOffset, 2, 0)(w)
			w.append(2, 2)
			var got kmsg.FetchResponseTopicPartition
			got.DivergingEpoch.Epoch, got.DivergingEpoch.EndOffset = epoch, end
			w.answers(2, &kmsg.FetchRequest{Version: 15, Topics: []kmsg.FetchRequestTopic{{TopicID: tp.ID, Partitions: []kmsg.FetchRequestTopicPartition{{LastFetchedEpoch: asked}}}}},
				&kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{TopicID: tp.ID, Partitions: []kmsg.FetchResponseTopicPartition{got}}}})
		}
	}
	unavailable := kerr.OffsetNotAvailable.Code
	run(t, []testCase{
		{name: "the high watermark", events: lists(2, latestOffset, 2, 0)},
		{name: "W6 another offset", want: []string{"W6"}, events: lists(2, latestOffset, 1, 0)},
		{name: "a new leader waits", events: lists(0, latestOffset, -1, unavailable)},
		{name: "W6 it does not wait", want: []string{"W6"}, events: lists(0, latestOffset, 0, 0)},
		{name: "W6 it waits for too long", want: []string{"W6"}, events: lists(2, latestOffset, -1, unavailable)},
		{name: "the end of the epoch before an unknown one", events: diverges(1, 0, 2)},
		{name: "W19 the unknown epoch", want: []string{"W19"}, events: diverges(1, 1, 2)},
		{name: "W19 the log end", want: []string{"W19"}, events: diverges(0, 0, 3)},
	})
}

func TestGrantedVotes(t *testing.T) {
	grants := func(n int32, behind int64, stored string) func(w *world) {
		return func(w *world) {
			w.OnStored(&StoredFile{At: w.at, Node: n, Path: bytes.QuorumState, Data: []byte(stored), Synced: int64(len(stored))})
			asked := kmsg.VoteRequestTopicPartition{CandidateEpoch: 2, CandidateID: 3, LastOffsetEpoch: 1, LastOffset: w.meta - behind}
			w.answers(n, &kmsg.VoteRequest{Topics: []kmsg.VoteRequestTopic{{Partitions: []kmsg.VoteRequestTopicPartition{asked}}}},
				&kmsg.VoteResponse{Topics: []kmsg.VoteResponseTopic{{Partitions: []kmsg.VoteResponseTopicPartition{{VoteGranted: true}}}}})
		}
	}
	const voted = `{"leaderEpoch":2,"votedId":3}`
	run(t, []testCase{
		{name: "a stored vote for an equal log", events: grants(2, 0, voted)},
		{name: "W14 for a shorter log", want: []string{"W14"}, events: grants(2, 1, voted)},
		{name: "W14 before it is stored", want: []string{"W14"}, events: grants(2, 0, `{"leaderEpoch":2,"votedId":-1}`)},
		{name: "W14 by the leader", want: []string{"W14"}, events: grants(1, 0, voted)},
	})
}

func TestDutiesOfTheController(t *testing.T) {
	fences := func(silent clock.Duration, asks bool) func(w *world) {
		return func(w *world) {
			w.isr(1, 0, 1, 2)
			w.fact(1, view.BrokerContact{Epoch: 1, ID: 3, BrokerEpoch: 3, WantShutdown: asks})
			w.at = w.at.Add(silent)
			w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 1, Hash: uint64(w.meta)})
			w.broker(3, 3, true, true)
		}
	}
	unfences := func(applied int64) func(w *world) {
		return func(w *world) {
			w.isr(1, 0, 1, 2)
			w.broker(3, 9, true, true)
			w.fact(1, view.BrokerContact{Epoch: 1, ID: 3, BrokerEpoch: 9, RegisteredAt: 5, MetadataOffset: applied})
			w.broker(3, 9, false, true)
		}
	}
	run(t, []testCase{
		{name: "a silent broker is fenced", events: fences(9*clock.Second, false)},
		{name: "one that shuts down", events: fences(0, true)},
		{name: "W10 one with a session", want: []string{"W10"}, events: fences(clock.Second, false)},
		{name: "a broker that has caught up is unfenced", events: unfences(5)},
		{name: "W10 one that has not", want: []string{"W10"}, events: unfences(4)},
		{name: "W14 a follower accepts a heartbeat", want: []string{"W14"}, events: func(w *world) {
			w.fact(2, view.QuorumRole{Role: "follower", Epoch: 1, Leader: 1})
			w.fact(2, view.BrokerContact{Epoch: 1, ID: 3, BrokerEpoch: 3})
		}},
		{name: "W8 a heartbeat of an earlier incarnation", want: []string{"W8"}, events: func(w *world) { w.fact(1, view.BrokerContact{Epoch: 1, ID: 3, BrokerEpoch: 2}) }},
		{name: "V12 no leader is elected", want: []string{"V12"}, events: func(w *world) {
			w.fact(1, view.BrokerContact{Epoch: 1, ID: 2, BrokerEpoch: 2})
			w.isr(-1, 1, 2)
		}},
		{name: "V12 the directory of the leader has failed", want: []string{"V12"}, events: func(w *world) {
			w.fact(1, view.BrokerContact{Epoch: 1, ID: 1, BrokerEpoch: 1})
			w.part().reg.dirs = [][16]byte{{1}, {2}, {3}}
			w.commit(func(o int64) engine.Fact {
				return view.BrokerRegistered{Offset: o, ID: 1, Epoch: 1, Incarnation: [16]byte{1, 1}, Dirs: [][16]byte{{9}}}
			})
		}},
		{name: "a delayed registration lists the failed directory again", events: func(w *world) {
			registers := func(dirs ...[16]byte) {
				w.commit(func(o int64) engine.Fact {
					return view.BrokerRegistered{Offset: o, ID: 2, Epoch: 2, Incarnation: [16]byte{2, 2}, Dirs: dirs}
				})
			}
			registers([16]byte{9})
			w.isr(-1, 1, 2)
			w.part().reg.dirs = [][16]byte{{1}, {2}, {3}}
			w.fact(1, view.BrokerContact{Epoch: 1, ID: 2, BrokerEpoch: 2})
			registers([16]byte{9}, [16]byte{2})
		}},
		{name: "W2 a needless unclean election", want: []string{"W2"}, events: func(w *world) {
			w.isr(1, 0, 1, 2)
			w.commit(func(o int64) engine.Fact {
				return view.PartitionRegistered{TP: tp, Offset: o, Leader: 3, LeaderEpoch: 1, PartitionEpoch: w.pe + 1, Replicas: []int32{1, 2, 3}, ISR: []int32{3}, Unclean: true}
			})
		}},
	})
}

func TestFilesThatARestartTrusts(t *testing.T) {
	segment, log := stored(0, 2, "a")
	var second bytes.Header
	bytes.Headers(segment, func(h bytes.Header) bool { second = h; return true })
	// opens gives n2 a log with two batches, beside other files.
	opens := func(w *world, files disk) {
		files[bytestest.Path("t-0")] = segment
		w.ReadFrom(files)
		w.fact(2, view.LogOpened{TP: tp, End: 2, Epochs: []view.EpochStart{{}}, Batches: log})
	}
	store := func(w *world, path string, data []byte, durable int) {
		w.OnStored(&StoredFile{At: w.at, Node: 2, Path: path, Data: data, Synced: int64(len(data)), Durable: func(string) (int64, bool) { return int64(durable), true }})
	}
	writes := func(suffix string, data []byte) func(w *world) {
		return func(w *world) { opens(w, disk{}); store(w, bytes.SegmentPath("t-0", 0, suffix), data, 0) }
	}
	offsetEntry := func(pos int) []byte { return binary.BigEndian.AppendUint32([]byte{0, 0, 0, 1}, uint32(pos)) }
	timeEntry := func(ms int64) []byte { return append(binary.BigEndian.AppendUint64(nil, uint64(ms)), 0, 0, 0, 0) }
	stops := func(epochs string, durable int) func(w *world) {
		return func(w *world) {
			opens(w, disk{"t-0/" + bytes.LeaderEpochs: []byte(epochs)})
			store(w, bytes.CleanShutdown, nil, durable)
		}
	}
	appendsBeside := func(snapshot int64) func(w *world) {
		return func(w *world) {
			opens(w, disk{bytes.SegmentPath("t-0", snapshot, ".snapshot"): nil})
			w.fact(2, view.Appended{TP: tp, Batch: view.Batch{Base: 2, Last: 2}})
		}
	}
	restartsAndStores := func(checkpoint string) func(w *world) {
		return func(w *world) {
			opens(w, disk{bytes.LogStarts: []byte("0\n1\nt 0 1\n")})
			w.OnKill(w.at, 2)
			store(w, bytes.LogStarts, []byte(checkpoint), 0)
		}
	}
	dropsHW := func(logOn int32) func(w *world) {
		return func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.part().rep(w.node(2)).volume = 1
			w.fact(2, view.HWMoved{TP: tp, To: 1, End: 1})
			w.ReadFrom(&shelf{logOn})
			store(w, bytes.HighWatermarks, []byte("0\n0\n"), 0)
			store(w, bytes.HighWatermarks, []byte("0\n0\n"), 0)
		}
	}
	aborts := func(index []byte) func(w *world) {
		return func(w *world) {
			w.ReadFrom(disk{bytes.SegmentPath("t-0", 0, bytes.TxnIndex): index})
			m := &producerState{complete: true, completed: []completedTxn{{producer: 5, first: 0, last: 1, aborted: true}}}
			w.checkTxnIndex(w.part(), &StoredFile{Node: 2, Durable: func(string) (int64, bool) { return 0, true }}, checks.Range{To: 2}, m)
		}
	}
	aborted := func(first, stable byte) []byte { return []byte{9: 5, 17: first, 25: 1, 33: stable} }
	run(t, []testCase{
		{name: "an offset index", events: writes(bytes.OffsetIndex, offsetEntry(second.Pos))},
		{name: "W20 with a wrong position", want: []string{"W20"}, events: writes(bytes.OffsetIndex, offsetEntry(second.Pos-1))},
		{name: "a time index", events: writes(bytes.TimeIndex, timeEntry(second.MaxTimestamp))},
		{name: "W20 with a wrong timestamp", want: []string{"W20"}, events: writes(bytes.TimeIndex, timeEntry(second.MaxTimestamp+1))},
		{name: "W20 without the largest one", want: []string{"W20"}, events: writes(bytes.TimeIndex, nil)},
		{name: "a transaction index", events: aborts(aborted(0, 2))},
		{name: "W20 it is missing", want: []string{"W20"}, events: aborts(nil)},
		{name: "W20 with a later start", want: []string{"W20"}, events: aborts(aborted(1, 2))},
		{name: "W20 with a high last stable offset", want: []string{"W20"}, events: aborts(aborted(0, 3))},
		{name: "W27 an unreadable producer snapshot", want: []string{"W27"}, events: writes(".snapshot", []byte("x"))},
		{name: "a snapshot at the log end", events: appendsBeside(2)},
		{name: "W27 one above it", want: []string{"W27"}, events: appendsBeside(3)},
		{name: "a clean shutdown", events: stops("0\n1\n0 0\n", len(segment))},
		{name: "W23 without a sync", want: []string{"W23"}, events: stops("0\n1\n0 0\n", second.Pos)},
		{name: "W19 with an outdated leader epoch file", want: []string{"W19"}, events: stops("0\n2\n0 0\n1 1\n", len(segment))},
		{name: "a move has renamed the directory", events: func(w *world) {
			opens(w, disk{})
			w.ReadFrom(disk{})
			store(w, bytes.RecoveryPoints, []byte("0\n1\nt 0 2\n"), 0)
		}},
		{name: "a checkpoint keeps an unopened log", events: restartsAndStores("0\n1\nt 0 1\n")},
		{name: "W23 it drops it", want: []string{"W23"}, events: restartsAndStores("0\n0\n")},
		{name: "W23 a high watermark stays outdated", want: []string{"W23"}, events: dropsHW(0)},
		{name: "a move has replaced that log", events: dropsHW(1)},
	})
}
