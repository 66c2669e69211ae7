package command

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"trial/internal/file/input"
	"trial/sim/service/project"
	"trial/sim/service/spec"
	"trial/sim/strimzi"
)

// readTrial reads a file. Without a name it reads trial.yaml, or else the Compose files of the current directory.
func readTrial(name string) (*spec.Spec, error) {
	file := cmp.Or(name, defaultTrial)
	_, err := os.Stat(file)
	if err == nil || file != defaultTrial {
		return spec.ReadFile(file)
	}
	if files := spec.ComposeFiles(); name == "" && len(files) > 0 {
		return spec.ReadProject(files...)
	}
	return nil, input.Errorf("there is no %s; name a trial or Compose file, or give a command as in: simrun try --in orders --out invoices -- java -jar billing.jar", file)
}

// IsCompose reports whether a file of --cluster is a Compose file.
func IsCompose(file strimzi.File) bool { return project.IsCompose(file) }

// ComposeClusters returns the one Kafka cluster of a Compose file.
func ComposeClusters(file strimzi.File) ([]*strimzi.Cluster, error) {
	env, err := spec.ComposeVariables(filepath.Dir(file.Name))
	if err != nil && bytes.Contains(file.Data, []byte("$")) { // else .env may belong to another tool
		return nil, err
	}
	c, err := project.ReadCluster(file, env)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file.Name, err)
	}
	return []*strimzi.Cluster{c}, nil
}
