package serve_test

import (
	"bytes"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// throttles is the last throttle time that a client was told, in ms.
type throttles struct{ ms atomic.Int64 }

func (h *throttles) OnBrokerThrottle(_ kgo.BrokerMetadata, d time.Duration, after bool) {
	if after {
		h.ms.Store(d.Milliseconds())
	}
}

// A client that exceeds the quota of its user is told for how long, and continues afterwards.
func TestAClientObeysTheQuotaOfItsUser(t *testing.T) {
	t.Parallel()
	config := strings.ReplaceAll(securedNode, "DIR", t.TempDir()) + "quota.window.num=2\n"
	c := start(t, serve.Config{Own: properties(t, config)})
	admin := kadm.NewClient(client(t, c, as("admin", "a")))
	if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, "t"); err != nil {
		t.Fatal(err)
	}
	user := "admin"
	quota := kadm.AlterClientQuotaEntry{
		Entity: kadm.ClientQuotaEntity{{Type: "user", Name: &user}}, Ops: []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 100_000}},
	}
	if got, err := admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{quota}); err != nil || got[0].Err != nil {
		t.Fatal(got, err)
	}
	var told throttles
	cl := client(t, c, as("admin", "a"), kgo.DefaultProduceTopic("t"), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.WithHooks(&told))
	produce := func(size int) {
		t.Helper()
		if err := cl.ProduceSync(t.Context(), &kgo.Record{Value: bytes.Repeat([]byte{'x'}, size)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	begin := time.Now()
	produce(130_000) // of 100000 in one second
	if ms := told.ms.Load(); ms < 300 || ms > 310 {
		t.Errorf("throttled for %d ms", ms)
	}
	if produce(1); time.Since(begin) < 300*time.Millisecond {
		t.Errorf("the next record was written after %s", time.Since(begin))
	}
	stop(t, c)
}
