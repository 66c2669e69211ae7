package trials

import (
	"fmt"
	"strings"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
)

// Files for [TryStore].
const (
	Store = `services:
  store: {command: STORE, environment: {BUG: "BUGS"}, replicas: 3, port: 8080, volumes: [data]}
`
	StoreWithClient = Store + `  client: {command: STORE client, environment: {BUG: "BUGS"}, replicas: 1, depends_on: [store]}
promises: [linearizable]
`
	StoreWithRows = Store + `load: [{service: store, request: "PUT /{{id}}?1", rate: 3}]
promises: [once: {rows: STORE keys, on: store, each: true}]
`
)

// SeparateStores is StoreWithClient with a service for each of n instances.
func SeparateStores(n int) string {
	text := "services:\n"
	for i := range n {
		text += fmt.Sprintf(`  store-%d: {command: STORE, environment: {BUG: "BUGS"}, replicas: 1, port: 8080, volumes: [data]}`+"\n", i+1)
	}
	return text + `  client: {command: STORE client, environment: {BUG: "BUGS"}, replicas: 1, depends_on: [store-1]}` + "\npromises: [linearizable]\n"
}

// TryStore tries a replicated key-value store with one of its bugs, without shrinking.
func TryStore(t *testing.T, file, bug string, flags ...string) (code int, output string) {
	t.Helper()
	trytest.NeedVirtualTime(t)
	text := strings.NewReplacer("STORE", suite.Build(t, "tests/e2e/try/testdata/store"), "BUGS", bug).Replace(file)
	return File(t, text, nil, append([]string{"--shrink-runs=0"}, flags...)...)
}
