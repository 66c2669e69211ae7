// Command cmd is the relay as a program.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"example.com/shop/user/relay"
)

func main() {
	log.Fatal(relay.Run(context.Background(), strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), os.Args[1]))
}
