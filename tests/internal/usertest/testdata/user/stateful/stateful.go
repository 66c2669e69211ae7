// Package stateful is a consumer with several ways to keep records and other state.
package stateful

import (
	"context"
	"flag"
	"net/http"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Queue has the records between their commit and their work.
type Queue interface {
	Put(id string)
	Take() []string
}

// Buffer is memory of the service.
type Buffer struct{ items []string }

func (b *Buffer) Put(id string) { b.items = append(b.items, id) }

func (b *Buffer) Take() (all []string) {
	all, b.items = b.items, nil
	return all
}

// Ring is a buffer that still holds an id after it has been flushed.
type Ring struct {
	items       [64]string
	read, write int
}

func (r *Ring) Put(id string) {
	r.items[r.write%len(r.items)] = id
	r.write++
}

func (r *Ring) Take() (all []string) {
	for ; r.read < r.write; r.read++ {
		all = append(all, r.items[r.read%len(r.items)])
	}
	return all
}

// Table is a fake database outside the files of the test.
type Table struct{ rows []string }

func (t *Table) Put(id string) {
	time.Sleep(time.Millisecond)
	t.rows = append(t.rows, id)
}

func (t *Table) Take() (all []string) {
	all, t.rows = t.rows, nil
	return all
}

// Injected is set by the test.
var Injected Queue

var (
	pointer = &Buffer{}
	lazy    = sync.OnceValue(func() *Buffer { return new(Buffer) })
	channel = make(chan string, 100)
	numbers []int
	worker  sync.Once
	ready   = make(chan struct{})
	history []string // harmless
	recent  []string // harmless, although it drops ids as a buffer does
	ring    Ring
	group   sync.WaitGroup
	signals sync.Once
	seen    = map[string]bool{}
	total   int
)

// Run commits each record when it is in a queue.
func Run(ctx context.Context, brokers []string, form string, q Queue, charge func(string)) error {
	start := func(f func()) { f() }
	log := func(string) {}
	switch form {
	case "ring":
		q, log = &ring, q.Put
	case "lazy-logs":
		q, log = lazy(), q.Put
	case "recent":
		log = func(id string) { recent = append([]string{id}, recent[:min(len(recent), 4)]...) }
	case "pointer":
		q = pointer
	case "lazy":
		q = lazy()
	case "injected":
		q = Injected
	case "worker":
		start = worker.Do
	case "closes":
		close(ready)
	case "blocks":
		<-channel
	case "registers":
		time.Sleep(time.Second)
		http.Handle("/health", http.NotFoundHandler())
		flag.Bool("debug", false, "")
	}
	start(func() { go work(q, charge) })
	cl, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("app"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.SessionTimeout(6*time.Second))
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		batch := cl.PollFetches(ctx).Records()
		for _, r := range batch {
			switch id := string(r.Value); form {
			case "channel":
				channel <- id
			case "numbers":
				n, _ := strconv.Atoi(id)
				numbers = append(numbers, n)
			default:
				history = append(history, id)
				log(id)
				q.Put(id)
			}
		}
		_ = cl.CommitRecords(ctx, batch...)
	}
	return nil
}

// Bill commits nothing, so a restart gets every record again. It charges each with the number of bills so far.
func Bill(ctx context.Context, brokers []string, form string, isNew func(id string) bool, charge func(id string, n int)) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumeTopics("orders"))
	for err == nil && ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			id := string(r.Value)
			history = append(history, id)
			if form == "seen" && !seen[id] || form != "seen" && isNew(id) {
				seen[id] = true
				total++
				charge(id, total)
			}
		})
	}
	return err
}

// Idle only waits for its stop.
func Idle(ctx context.Context, form string) error {
	defer time.Sleep(time.Second)
	switch form {
	case "closes":
		defer close(ready)
	case "closes-twice":
		defer close(ready)
		defer close(ready)
	case "group":
		group.Add(1)
		defer group.Wait()
		defer group.Done()
	case "signals":
		ctx = context.Background()
		signals.Do(func() { ctx, _ = signal.NotifyContext(ctx, syscall.SIGTERM) })
	case "deaf":
		ctx, history = context.Background(), append(history, form)
	}
	<-ctx.Done()
	return nil
}

func work(q Queue, charge func(string)) {
	for range time.Tick(5 * time.Second) {
		for _, id := range q.Take() {
			charge(id)
		}
		for len(channel) > 0 {
			charge(<-channel)
		}
		for ; len(numbers) > 0; numbers = numbers[1:] {
			charge(strconv.Itoa(numbers[0]))
		}
	}
}
