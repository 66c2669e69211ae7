package spec

import (
	"strings"
	"testing"

	"trial/sim/linux"
)

func TestSecretsAreFoundInEachPartOfASpec(t *testing.T) {
	s := &Spec{
		Services: []*Service{{Name: "app", Command: []string{"app", "--password={{$LOGIN}}"}, Env: []string{"LOGIN=sesame-one"},
			HealthCommand: []string{"sh", "-c", "redis-cli -a sesame-two ping"}, Container: &Container{Entrypoint: []string{"app", "--token", "sesame-three"}}}},
		Loads:    []*Load{{Env: []string{"API_KEY=sesame-four"}, Headers: map[string]string{"X-Api-Key": "sesame-five"}}},
		Promises: []*Promise{{Rows: []string{"psql", "postgres://bob:sesame-six@db"}}},
		Users:    []linux.User{{Name: "alice", Password: "sesame-seven"}},
		Dir:      t.TempDir(),
	}
	s.findSecrets()
	if got := s.Hide("sesame-one sesame-two sesame-three sesame-four sesame-five sesame-six sesame-seven"); strings.Contains(got, "sesame") {
		t.Error(got)
	}
}
