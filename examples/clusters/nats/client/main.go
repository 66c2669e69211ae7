// Command client creates a replicated JetStream stream, publishes an id to it, or lists the ids that it holds.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
)

func main() {
	conn, err := nats.Connect("nats-1,nats-2,nats-3")
	check(err)
	js, err := conn.JetStream()
	check(err)
	switch os.Args[1] {
	case "create":
		for range 20 { // until the servers have elected a leader
			if _, err = js.AddStream(&nats.StreamConfig{Name: "orders", Replicas: 3}); err == nil {
				break
			}
			time.Sleep(time.Second)
		}
		check(err)
	case "publish":
		_, err := js.Publish("orders", []byte(os.Args[2]))
		check(err)
		fmt.Println("acked", os.Args[2])
	case "list":
		list(js)
	}
}

func list(js nats.JetStreamContext) {
	info, err := js.StreamInfo("orders")
	if errors.Is(err, nats.ErrStreamNotFound) {
		return // the whole stream is lost
	}
	check(err)
	for seq := range info.State.LastSeq {
		if m, err := js.GetMsg("orders", seq+1); !errors.Is(err, nats.ErrMsgNotFound) {
			check(err)
			fmt.Println(string(m.Data))
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
