package files

import (
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/service/spec"
)

func TestSecretsAreFoundInEachPartOfASpec(t *testing.T) {
	s := &spec.Spec{
		Services: []*spec.Service{{Name: "app", Command: []string{"app", "--password={{$LOGIN}}"}, Env: []string{"LOGIN=sesame-one"},
			HealthCommand: []string{"sh", "-c", "redis-cli -a sesame-two ping"}, Container: &spec.Container{Entrypoint: []string{"app", "--token", "sesame-three"}}}},
		Loads:    []*spec.Load{{Env: []string{"API_KEY=sesame-four"}, Headers: map[string]string{"X-Api-Key": "sesame-five"}}},
		Promises: []*spec.Promise{{Rows: []string{"psql", "postgres://bob:sesame-six@db"}}},
		Users:    []linux.User{{Name: "alice", Password: "sesame-seven"}},
		Dir:      t.TempDir(),
		Engine:   "none",
	}
	_ = s.Complete() // it fails at the engine, before it would get an image
	if got := s.Hide("sesame-one sesame-two sesame-three sesame-four sesame-five sesame-six sesame-seven"); strings.Contains(got, "sesame") {
		t.Error(got)
	}
}
