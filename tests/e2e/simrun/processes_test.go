package simrun

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/testkit/fleet"
	"trial/tests/internal/suite"
)

func TestNothingIsLostWhenProcessesAreKilled(t *testing.T) {
	t.Parallel()
	fleet.Storm(t, suite.Simrun(t), 2, 1)
}

// Every controller must know the endpoints and node ids of all controllers (KIP-919).
func TestControllersOfProcessesAreRegistered(t *testing.T) {
	t.Parallel()
	f := fleet.New(t, suite.Simrun(t), 3)
	for node := 1; node <= 3; node++ {
		f.Start(node)
	}
	ctx, cancel := context.WithTimeout(t.Context(), fleet.WaitLimit)
	defer cancel()
	f.Await(ctx, 1, 2, 3)
	var want, seeds []string
	for i, peer := range f.Peers {
		host, port, _ := net.SplitHostPort(peer)
		n, _ := strconv.Atoi(port)
		seeds = append(seeds, net.JoinHostPort(host, strconv.Itoa(n+fleet.ControllerPort)))
		want = append(want, fmt.Sprintf("%d@%s", i+1, seeds[i]))
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(seeds...), kgo.DisableClientMetrics())
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	for _, seed := range cl.SeedBrokers() {
		for {
			req := kmsg.NewPtrDescribeClusterRequest()
			req.EndpointType = 2
			resp, err := seed.RetriableRequest(ctx, req)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, c := range resp.(*kmsg.DescribeClusterResponse).Brokers {
				got = append(got, fmt.Sprintf("%d@%s:%d", c.NodeID, c.Host, c.Port))
			}
			if slices.Equal(got, want) {
				break
			}
			time.Sleep(10 * time.Millisecond) // the last controller is still registering
		}
	}
	f.Stop(ctx, 1, 2, 3)
}
