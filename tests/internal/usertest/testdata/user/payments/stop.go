package main

import (
	"os"
	"os/signal"
	"syscall"
)

func init() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		if os.Args[1] == "stop" {
			_ = os.Args[9]
		}
		os.Exit(1) // a stop may end with any status
	}()
}
