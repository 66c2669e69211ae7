// Command split-event writes three records for each order.
package main

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/examples/mistakes/internal/kit"
)

func main() {
	client := kit.Client(kgo.AutoCommitMarks())
	defer client.Close()
	steps := []string{"delete", "forget", "create"}
	for kit.Running.Err() == nil {
		orders := client.PollRecords(kit.Running, 100).Records()
		for _, order := range orders {
			for _, step := range steps {
				if kit.Running.Err() != nil {
					return
				}
				kit.Send(client, &kgo.Record{Key: order.Key, Value: fmt.Appendf(nil, `{"op":%q,"row":%s}`, step, order.Value)})
				if !kit.Fixed {
					client.MarkCommitRecords(order) // the mistake
				}
			}
			client.MarkCommitRecords(order)
		}
	}
}
