// Command revoke-drops collects the orders of each partition for three seconds, and then writes their invoices.
package main

import (
	"context"
	"log"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/examples/mistakes/internal/kit"
)

var (
	mu      sync.Mutex
	batches = map[int32][]*kgo.Record{}
)

func revoked(ctx context.Context, client *kgo.Client, gone map[string][]int32) {
	mu.Lock()
	defer mu.Unlock()
	for _, partition := range gone["orders"] {
		if kit.Fixed {
			kit.Send(client, batches[partition]...)
		}
		client.MarkCommitRecords(batches[partition]...) // the mistake
		delete(batches, partition)
	}
	err := client.CommitMarkedOffsets(ctx)
	if err != nil {
		log.Print("commit: ", err)
	}
}

func lost(_ context.Context, _ *kgo.Client, gone map[string][]int32) {
	mu.Lock()
	defer mu.Unlock()
	for _, partition := range gone["orders"] {
		delete(batches, partition)
	}
}

func collect(client *kgo.Client) {
	window, cancel := context.WithTimeout(kit.Running, 3*time.Second)
	defer cancel()
	for window.Err() == nil {
		orders := client.PollFetches(window).Records()
		mu.Lock()
		for _, order := range orders {
			batches[order.Partition] = append(batches[order.Partition], order)
		}
		mu.Unlock()
		client.AllowRebalance()
	}
}

func write(client *kgo.Client) {
	mu.Lock()
	defer mu.Unlock()
	for _, batch := range batches {
		kit.Send(client, batch...)
		client.MarkCommitRecords(batch...)
	}
	clear(batches)
}

func main() {
	client := kit.Client(kgo.AutoCommitMarks(), kgo.BlockRebalanceOnPoll(), kgo.OnPartitionsRevoked(revoked), kgo.OnPartitionsLost(lost))
	defer client.CloseAllowingRebalance()
	for kit.Running.Err() == nil {
		collect(client)
		write(client)
	}
}
