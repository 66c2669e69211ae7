// Package serve_test shows the main paths of brokers on real sockets and files: stored data directories, transactions and
// share groups during kills, logins, and Kafka's assignments.
package serve_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
	"trial/tests/internal/exactlyonce"
	"trial/tests/internal/secure"
	"trial/tests/internal/sharegroup"
)

func TestMain(m *testing.M) { servetest.Main(m) }

func TestClientsCopyExactlyOnce(t *testing.T) {
	t.Parallel()
	exactlyonce.Copy(t, map[string]exactlyonce.Member{
		"consumer": exactlyonce.FranzGo(kgo.ServerSideBalancer()),
		"classic":  exactlyonce.FranzGo(kgo.Balancers(kgo.CooperativeStickyBalancer())),
	})
}

func TestShareConsumersContinueAfterRestarts(t *testing.T) {
	t.Parallel()
	sharegroup.Handover(t, func(_ *serve.Cluster, cfg serve.Config) ([]string, func()) {
		c := serve.StartTest(t, cfg)
		return c.Addrs(), c.KillAll
	})
}

// tests/platforms/kafka/clients has the other libraries.
func TestFranzGoNeedsRightCredentials(t *testing.T) {
	t.Parallel()
	secure.CheckClient(t, true, secure.FranzGo)
}

// tests/detection/security makes more attempts.
func TestWrongAttemptsFail(t *testing.T) {
	t.Parallel()
	secure.WrongAttempts(t, 1, 300)
}
