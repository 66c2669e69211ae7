package main

import (
	"cmp"
	"os"

	"trial/cmd/simrun/internal/spec"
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
	return nil, usagef("there is no %s; give a file, such as one of Compose, or a command as in: simrun try --in orders --out invoices -- java -jar billing.jar", file)
}
