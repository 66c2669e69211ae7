package bubble_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"trial/sim/bubble"
)

func TestATestMayKeepItsBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var clusters []*bubble.Cluster
		for range 2 {
			c, err := bubble.Join(bubble.Config{Plan: quick(t, 1)})
			if err != nil {
				t.Fatal(err)
			}
			conn := dial(t, c, "n1:9092")
			if _, err := conn.Write(apiVersions(7)); err != nil {
				t.Fatal(err)
			}
			synctest.Wait() // beside the driver
			if got := answer(t, conn); got != 7 {
				t.Errorf("answer %d", got)
			}
			_ = conn.Close()
			clusters = append(clusters, c)
		}
		if a, b := clusters[0].Hash(), clusters[1].Hash(); a == 0 || b == 0 {
			t.Error("a cluster does not run")
		}
		for _, c := range append(clusters, clusters...) { // a second Close does nothing
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		}
		if _, err := clusters[0].Kill("n1"); err == nil || !strings.Contains(err.Error(), "ended") {
			t.Errorf("a closed cluster: %v", err)
		}
	})
}
