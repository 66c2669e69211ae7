package testapp

import (
	"context"
	"log"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// shutDown is what the test service does after its stop signal.
func (s testService) shutDown() {
	switch {
	case s.is("stops-slowly"):
		time.Sleep(2 * time.Minute)
	case s.is("says-goodbye"):
		awaitBrokers()
	case s.is("never-stops"):
		lockTwice(new(sync.Mutex))
	case s.is("closes-twice"):
		done := make(chan int)
		for range 2 {
			close(done)
		}
	}
}

func quitAtRevoke(_ context.Context, _ *kgo.Client, revoked map[string][]int32) {
	if len(revoked) > 0 {
		log.Fatal("lost its partitions ", revoked)
	}
}

// beatForEver sends the heartbeats of a member that its group has removed.
func beatForEver(_ context.Context, cl *kgo.Client, _ map[string][]int32) {
	member, generation := cl.GroupMetadata()
	for range time.Tick(3 * time.Second) {
		_, _ = cl.Request(context.Background(), &kmsg.HeartbeatRequest{Group: "g", MemberID: member, Generation: generation})
	}
}
