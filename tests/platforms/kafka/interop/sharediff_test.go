package interop

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
	batches "trial/internal/kafka/record"
	"trial/tests/internal/sharegroup"
)

// shareScript sends random requests of two members for one share partition. Its choices depend only on its seed
// and on the responses.
type shareScript struct {
	t      *testing.T
	broker *kgo.Broker
	topic  [16]byte
	group  string
	random *rand.Rand
	epochs map[string]int32
	held   map[string][][2]int64 // ranges that are not acknowledged
	lines  []string
	// waitMs holds MaxWaitMillis for the fetch at each index of lines. Kafka releases a partition's fetch lock only after it
	// has responded, so the next fetch can miss records unless it waits. The script runs on Trial first, and sets a wait
	// for each fetch that returns records there.
	waitMs *[shareLines]int32
}

const shareScripts, shareLines = 40, 250

func (s *shareScript) ask(req kmsg.Request) kmsg.Response {
	resp, err := s.broker.Request(s.t.Context(), req)
	if err != nil {
		s.t.Fatal(err)
	}
	return resp
}

func (s *shareScript) fetch(member string, waitMs int32) {
	req := &kmsg.ShareFetchRequest{
		GroupID: &s.group, MemberID: &member, ShareSessionEpoch: s.epochs[member], MaxWaitMillis: waitMs, MinBytes: 1, MaxBytes: 1 << (8 + s.random.IntN(5)),
		MaxRecords: 1 + s.random.Int32N(30), BatchSize: 1 + s.random.Int32N(30), ShareAcquireMode: int8(s.random.IntN(2)),
		Topics: []kmsg.ShareFetchRequestTopic{{TopicID: s.topic, Partitions: make([]kmsg.ShareFetchRequestTopicPartition, 1)}},
	}
	resp := s.ask(req).(*kmsg.ShareFetchResponse)
	line := fmt.Sprintf("%s fetches %d bytes, %d records by %d in mode %d: code %d", member, req.MaxBytes, req.MaxRecords, req.BatchSize, req.ShareAcquireMode, resp.ErrorCode)
	for _, t := range resp.Topics {
		line += fmt.Sprintf(", code %d, %d bytes", t.Partitions[0].ErrorCode, len(batches.Trim(t.Partitions[0].Records))) // Kafka may add a part of a batch
		for _, a := range t.Partitions[0].AcquiredRecords {
			line += fmt.Sprintf(" %d-%d#%d", a.FirstOffset, a.LastOffset, a.DeliveryCount)
			s.waitMs[len(s.lines)] = 5000
			s.held[member] = append(s.held[member], [2]int64{a.FirstOffset, a.LastOffset})
		}
	}
	s.lines = append(s.lines, line)
	s.epochs[member]++
}

// acknowledge acknowledges the start of a range, or a wrong range.
func (s *shareScript) acknowledge(member string) {
	a := kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{FirstOffset: s.random.Int64N(150), AcknowledgeTypes: []int8{4}}
	a.LastOffset = a.FirstOffset
	if held := s.held[member]; len(held) > 0 && s.random.IntN(10) > 0 {
		a.FirstOffset, a.LastOffset = held[0][0], min(held[0][1], held[0][0]+s.random.Int64N(30))
		if held[0][0] = a.LastOffset + 1; a.LastOffset == held[0][1] {
			s.held[member] = held[1:]
		}
		a.AcknowledgeTypes = make([]int8, max(1, s.random.Int64N(2)*(a.LastOffset-a.FirstOffset+1)))
		for i := range a.AcknowledgeTypes {
			a.AcknowledgeTypes[i] = []int8{0, 1, 2, 2, 2, 2, 2, 3}[s.random.IntN(8)]
		}
	}
	var p kmsg.ShareAcknowledgeRequestTopicPartition
	p.AcknowledgementBatches = append(p.AcknowledgementBatches, a)
	resp := s.ask(&kmsg.ShareAcknowledgeRequest{
		GroupID: &s.group, MemberID: &member, ShareSessionEpoch: s.epochs[member], IsRenewAck: true,
		Topics: []kmsg.ShareAcknowledgeRequestTopic{{TopicID: s.topic, Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{p}}},
	}).(*kmsg.ShareAcknowledgeResponse)
	if s.epochs[member]++; resp.ErrorCode != 0 {
		s.t.Fatalf("%+v", resp)
	}
	s.lines = append(s.lines, fmt.Sprintf("%s acknowledges %d-%d %v: code %d", member, a.FirstOffset, a.LastOffset, a.AcknowledgeTypes, resp.Topics[0].Partitions[0].ErrorCode))
}

func (s *shareScript) readState() {
	state := s.ask(&kmsg.ReadShareGroupStateRequest{GroupID: s.group, Topics: []kmsg.ReadShareGroupStateRequestTopic{
		{TopicID: s.topic, Partitions: make([]kmsg.ReadShareGroupStateRequestTopicPartition, 1)},
	}}).(*kmsg.ReadShareGroupStateResponse)
	summary := s.ask(&kmsg.ReadShareGroupStateSummaryRequest{GroupID: s.group, Topics: []kmsg.ReadShareGroupStateSummaryRequestTopic{
		{TopicID: s.topic, Partitions: make([]kmsg.ReadShareGroupStateSummaryRequestTopicPartition, 1)},
	}}).(*kmsg.ReadShareGroupStateSummaryResponse)
	s.lines = append(s.lines, fmt.Sprint("state ", state.Topics[0].Partitions), fmt.Sprint("summary ", summary.Topics[0].Partitions))
}

func (s *shareScript) run() {
	start := s.random.Int64N(5)
	sharegroup.Await(s.t, "the share coordinator", func() bool {
		s.ask(&kmsg.FindCoordinatorRequest{CoordinatorType: 2, CoordinatorKeys: []string{"g:AAAAAAAAAAAAAAAAAAAAAQ:0"}})
		return s.ask(&kmsg.InitializeShareGroupStateRequest{GroupID: s.group, Topics: []kmsg.InitializeShareGroupStateRequestTopic{
			{TopicID: s.topic, Partitions: []kmsg.InitializeShareGroupStateRequestTopicPartition{{StartOffset: start}}},
		}}).(*kmsg.InitializeShareGroupStateResponse).Topics[0].Partitions[0].ErrorCode == 0
	})
	s.fetch("a", 60_000)
	s.fetch("b", 60_000)
	for len(s.lines) < shareLines {
		switch member, n := []string{"a", "b"}[s.random.IntN(2)], s.random.IntN(20); {
		case n == 0:
			s.readState()
		case n < 8:
			s.fetch(member, s.waitMs[len(s.lines)])
		default:
			s.acknowledge(member)
		}
	}
}

// shareTranscripts returns the requests and responses of all scripts.
func shareTranscripts(t *testing.T, addrs []string, waitMs *[shareScripts][shareLines]int32) (all [shareScripts][]string) {
	cl := client(t, addrs, kgo.DefaultProduceTopic(sharegroup.Topic), kgo.ProducerLinger(time.Minute), kgo.ProducerBatchCompression(kgo.NoCompression()))
	topic, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, nil, sharegroup.Topic)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 60 {
		now := time.Now()
		for range 1 + i*5%13 {
			cl.Produce(t.Context(), &kgo.Record{Value: []byte("x"), Timestamp: now}, nil)
		}
		if err := cl.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	var running sync.WaitGroup
	for seed := range all { // at the same time, because Kafka is slow to answer a fetch without records
		running.Go(func() {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				s := shareScript{t, client(t, addrs).Broker(1), topic.ID, fmt.Sprint("g", seed), rand.New(rand.NewPCG(uint64(seed), 0)), map[string]int32{}, map[string][][2]int64{}, nil, &waitMs[seed]}
				s.run()
				all[seed] = s.lines
			})
		})
	}
	if running.Wait(); t.Failed() {
		t.FailNow()
	}
	return all
}

// Both brokers must acquire the same ranges, return the same error codes and store the same state.
func TestSharePartitionsAnswerAsKafkas(t *testing.T) {
	settings := map[string]string{
		"share.coordinator.state.topic.num.partitions": "1", "share.coordinator.state.topic.replication.factor": "1", "share.coordinator.state.topic.min.isr": "1",
		"group.share.partition.max.record.locks": "100", "share.coordinator.append.linger.ms": "0",
		"group.share.record.lock.duration.ms": "3600000", "group.share.max.record.lock.duration.ms": "3600000", // no lock expires
	}
	c := ours(t, serve.Config{Brokers: 1, Settings: settings})
	var waitMs [shareScripts][shareLines]int32
	got := shareTranscripts(t, c.Addrs(), &waitMs)
	k := newKafka(t, c.ClusterID(), settings, t.TempDir())
	k.format()
	k.start()
	for seed, want := range shareTranscripts(t, k.addrs, &waitMs) {
		for i := range want {
			if got[seed][i] != want[i] {
				t.Errorf("seed %d, after\n%s\nKafka: %s\nTrial: %s", seed, strings.Join(want[:i], "\n"), want[i], got[seed][i])
				break
			}
		}
	}
}
