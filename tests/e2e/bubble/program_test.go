package bubble_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"trial/sim/bubble"
	"trial/sim/linux"
)

func TestTheSecretsOfAProgramAreHidden(t *testing.T) {
	if why := linux.VirtualTime(); why != nil {
		t.Skip(why)
	}
	bubble.Run(t, bubble.Config{Plan: quick(t, 1)}, func(t *testing.T, c *bubble.Cluster) {
		p, err := c.Program("app", 1, "DB_PASSWORD=first-sesame", "/bin/sh", "-c", `echo "$DB_PASSWORD $2" >&2; exec sleep 1000`, "app", "--token", "second-sesame")
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if got := fmt.Sprint(p.Output()); !strings.Contains(got, "[hidden DB_PASSWORD] [hidden --token]") {
			t.Error(got)
		}
	})
}
