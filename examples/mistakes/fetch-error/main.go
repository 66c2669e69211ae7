// Command fetch-error writes an invoice for each order, and logs each failed fetch.
package main

import (
	"context"
	"log"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/examples/mistakes/internal/kit"
)

func main() {
	client := kit.Client(kgo.DisableAutoCommit(), kgo.KeepRetryableFetchErrors())
	defer client.Close()
	for kit.Running.Err() == nil {
		fetches := client.PollFetches(kit.Running)
		if failed := fetches.Errors(); len(failed) > 0 {
			log.Printf("fetch: %v", failed)
			if !kit.Fixed {
				continue // the mistake
			}
		}
		orders := fetches.Records()
		if len(orders) == 0 {
			continue
		}
		kit.Send(client, orders...)
		err := client.CommitRecords(context.Background(), orders...)
		if err != nil {
			log.Print("commit: ", err)
		}
	}
}
