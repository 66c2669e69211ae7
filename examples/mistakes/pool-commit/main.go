// Command pool-commit writes invoices with eight workers.
package main

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/examples/mistakes/internal/kit"
)

func main() {
	client := kit.Client(kgo.AutoCommitMarks())
	defer client.Close()
	var busy sync.WaitGroup
	jobs := make(chan *kgo.Record)
	for range 8 {
		go func() {
			for order := range jobs {
				time.Sleep(time.Duration(20+rand.ExpFloat64()*200) * time.Millisecond) // in place of the work
				kit.Send(client, order)
				if !kit.Fixed {
					client.MarkCommitRecords(order) // the mistake
				}
				busy.Done()
			}
		}()
	}
	for kit.Running.Err() == nil {
		orders := client.PollRecords(kit.Running, 100).Records()
		for _, order := range orders {
			busy.Add(1)
			jobs <- order
		}
		if kit.Fixed {
			busy.Wait()
			client.MarkCommitRecords(orders...)
		}
	}
	busy.Wait()
}
