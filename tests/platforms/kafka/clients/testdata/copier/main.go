// Command copier copies a topic exactly once, as one member of a group of sarama clients. The tests
// of package clients start it. It is a module of its own, so that users of Trial do not get sarama.
//
//	copier ID GROUP FROM TO BROKER...
//
// It prints a line for each commit, abort and start of a session. It stops when standard input ends.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
)

func main() {
	if len(os.Args) < 6 {
		fmt.Fprintln(os.Stderr, "usage: sarama ID GROUP FROM TO BROKER...")
		os.Exit(2)
	}
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer stop()
		_, _ = io.Copy(io.Discard, os.Stdin)
	}()
	m := &member{id: os.Args[1], group: os.Args[2], from: os.Args[3], to: os.Args[4], brokers: os.Args[5:]}
	m.run(ctx)
}
