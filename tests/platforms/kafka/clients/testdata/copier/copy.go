package main

import (
	"context"
	"fmt"
	"time"

	"github.com/IBM/sarama"
)

// member is a member of the group that copies the records of its partitions. It uses one transactional
// producer per session, which sends the member's id and generation with the offsets (KIP-447).
type member struct {
	id, group, from, to string
	brokers             []string
}

func (m *member) config() *sarama.Config {
	cfg := sarama.NewConfig()
	cfg.Version = sarama.V4_1_0_0
	cfg.ClientID = m.id
	cfg.Metadata.Retry.Backoff = 50 * time.Millisecond
	cfg.Consumer.Group.Heartbeat.Interval = 200 * time.Millisecond
	cfg.Consumer.Group.Rebalance.Retry.Backoff = 100 * time.Millisecond
	cfg.Consumer.Retry.Backoff = 100 * time.Millisecond
	cfg.Consumer.IsolationLevel = sarama.ReadCommitted
	cfg.Consumer.Offsets.Initial = sarama.OffsetOldest
	cfg.Consumer.Offsets.AutoCommit.Enable = false
	cfg.Producer.Idempotent, cfg.Producer.RequiredAcks, cfg.Net.MaxOpenRequests = true, sarama.WaitForAll, 1
	cfg.Producer.Partitioner = sarama.NewManualPartitioner
	cfg.Producer.Return.Successes = true
	cfg.Producer.Retry.Max, cfg.Producer.Transaction.Retry.Max = 100, 100
	cfg.Producer.Transaction.ID = m.id
	return cfg
}

// run starts sessions until ctx ends.
func (m *member) run(ctx context.Context) {
	for ctx.Err() == nil {
		fmt.Println("session")
		if err := m.session(ctx); err != nil && ctx.Err() == nil {
			fmt.Println("error:", err)
		}
	}
}

// session is one run of the application, until ctx ends or an error occurs.
func (m *member) session(ctx context.Context) error {
	cfg := m.config()
	group, err := sarama.NewConsumerGroup(m.brokers, m.group, cfg)
	if err != nil {
		return err
	}
	defer group.Close()
	producer, err := sarama.NewSyncProducer(m.brokers, cfg)
	if err != nil {
		return err
	}
	defer producer.Close()
	for ctx.Err() == nil {
		g := &generation{m: m, producer: producer, turn: make(chan struct{}, 1)}
		if err := group.Consume(ctx, []string{m.from}, g); err != nil {
			return err
		}
		if g.err != nil {
			return g.err
		}
	}
	return nil
}

// generation is one generation of a member. Only one partition at a time uses the producer.
type generation struct {
	m        *member
	producer sarama.SyncProducer
	turn     chan struct{}
	err      error // why the application must start again; guarded by turn
}

func (*generation) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*generation) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim copies a partition. After it has returned, the next generation starts at the
// committed offsets.
func (g *generation) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for first := range claim.Messages() {
		records := []*sarama.ConsumerMessage{first}
		for more := true; more && len(records) < 100; {
			select {
			case r, ok := <-claim.Messages():
				if more = ok; ok {
					records = append(records, r)
				}
			default:
				more = false
			}
		}
		g.turn <- struct{}{}
		if g.err == nil && s.Context().Err() == nil {
			g.err = g.copy(s, records)
		}
		over := g.err != nil || s.Context().Err() != nil
		<-g.turn
		if over {
			return nil
		}
	}
	return nil
}

// copy copies records in one transaction.
func (g *generation) copy(s sarama.ConsumerGroupSession, records []*sarama.ConsumerMessage) error {
	if err := g.producer.BeginTxn(); err != nil {
		return err
	}
	out := make([]*sarama.ProducerMessage, len(records))
	for i, r := range records {
		out[i] = &sarama.ProducerMessage{Topic: g.m.to, Partition: r.Partition, Value: sarama.ByteEncoder(r.Value)}
	}
	err := g.producer.SendMessages(out)
	if err == nil {
		last := records[len(records)-1]
		err = g.producer.AddMessageToTxnWithGroupMetadata(last, &sarama.ConsumerGroupMetadata{
			GroupID: g.m.group, GenerationID: s.GenerationID(), MemberID: s.MemberID(),
		}, nil)
	}
	if err == nil {
		err = g.producer.CommitTxn()
	}
	if err != nil {
		fmt.Println("abort")
		return err // the next producer with this transactional id aborts the open transaction
	}
	fmt.Println("commit")
	return nil
}
