package main

import (
	"fmt"
	"io"
	"os"

	"trial/internal/textfile"
	"trial/sim/cluster/plan"
)

// readInput reads a file of at most limit bytes, or standard input for the name "-". what names the kind
// of file for the error.
func readInput(stdin io.Reader, name, what string, limit int) ([]byte, error) {
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		stdin = f
	}
	data, err := textfile.ReadAll(stdin, what, limit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", inputName(name), err)
	}
	return data, nil
}

// readPlanText reads a plan or a schedule of faults.
func readPlanText(stdin io.Reader, name string) (string, error) {
	text, err := readInput(stdin, name, "a plan", plan.MaxBytes)
	return string(text), err
}

// inputName returns the name of a file for messages.
func inputName(name string) string {
	if name == "-" {
		return "standard input"
	}
	return name
}
