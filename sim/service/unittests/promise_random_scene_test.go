package unittests_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/view"
	"trial/sim/service/promise"
)

// randomScene plays a run with random work, commits, rebalances, kills and elections. In some runs, app passes its records to relay
// through the topic mid.
func randomScene(t *testing.T, seed uint64) *scene {
	rng := rand.New(rand.NewPCG(seed, 0))
	s := newScene(t, "a", "b", "c")
	s.w.Tap.AddTopic("mid", [16]byte{3})
	isPipeline, hasStore, hasTransactions := seed%3 == 0, seed%4 == 1, seed%5 == 2
	logs, held := map[string][]string{"in": s.keys}, map[string]int64{}
	for range 8 + rng.IntN(25) {
		who := fmt.Sprint("app-", 1+rng.IntN(2))
		if s.topic = "in"; isPipeline && len(logs["mid"]) > 0 && rng.IntN(2) == 0 {
			who, s.topic = "relay-1", "mid"
		}
		n, has := held[who]
		if s.epoch = 0; hasTransactions {
			s.epoch = 1
		}
		switch move := rng.IntN(24); {
		case move < 5 || !has:
			n = rng.Int64N(int64(len(logs[s.topic])))
			s.fetchWith(who, n, s.holding(n, logs[s.topic][n]))
			held[who] = n
		case move < 11 && isPipeline && s.topic == "in":
			s.produce(who, "mid", s.keys[n])
			logs["mid"] = append(logs["mid"], s.keys[n])
		case move < 11:
			s.produce(who, "out", logs[s.topic][n])
			sent := s.w.Sent()
			s.out.AddRecord(logs[s.topic][n], sent[len(sent)-1])
		case move < 14 && hasTransactions:
			s.endTxn(who, n+rng.Int64N(2))
		case move < 14:
			s.commit(who, n+1, 0)
		case move == 14:
			s.commit(who, n+1, kerr.IllegalGeneration.Code)
		case move == 15:
			s.stored = rng.Int64N(4) - 1
			s.assign(who, false)
		case move == 16:
			s.leave(who)
		case move == 17:
			s.fault([]string{"kill ", "stop "}[rng.IntN(2)]+who+" for 1s", time.Second)
		case move == 18:
			s.now += time.Second
			s.check.Crashes = append(s.check.Crashes, promise.Crash{At: s.now, Machine: who, Why: "exit status 1"})
		case move == 19:
			s.silent = true
			s.produce(who, "out", logs[s.topic][n])
			s.silent = false
			s.disconnect(who)
		case move == 20 && rng.IntN(3) == 0:
			s.fact("n2", view.BecameLeader{TP: view.TP{Topic: []string{"in", "out"}[rng.IntN(2)]}, Start: rng.Int64N(3)})
		case move == 21:
			s.exchange(who, 2,
				&kmsg.ListOffsetsRequest{ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{{Topic: s.topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: -1}}}}},
				&kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{Topic: s.topic, Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: 3}}}}})
			s.fetchWith(who, 3, kmsg.FetchResponseTopicPartition{})
		case move == 22:
			s.now += 2 * time.Minute
		case hasStore:
			s.redis(who, []string{"+OK", "+OK", "-ERR full", ""}[rng.IntN(4)], "SET", "done:"+logs[s.topic][n], "1")
			delete(s.stores, who)
		}
	}
	return s
}
