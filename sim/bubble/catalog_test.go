package bubble

import (
	"context"
	"testing"

	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/testkit/faulttest"
)

func TestAServiceGetsEachFaultThatLiveClaims(t *testing.T) {
	faulttest.EachClaim(t, catalog.Live, "app-1", func(t *testing.T, f faults.Fault) (why string) {
		withCluster(t, func(_ *testing.T, c *Cluster) {
			c.Service("app", 1, func(ctx context.Context, _ *Machine) error {
				<-ctx.Done()
				return nil
			})
			if err := c.Strike(f.String()); err != nil {
				why = err.Error()
			}
		})
		return why
	})
}
