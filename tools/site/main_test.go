package main

import (
	"bytes"
	"testing"
)

// The page names the worker, and the worker has the support of Go and the name of the simulator.
func TestTheFilesOfTheSiteBelongTogether(t *testing.T) {
	index, err := indexPage()
	if err != nil || !bytes.Contains(index, []byte(`data-worker="session.js"`)) {
		t.Errorf("index.html: %v", err)
	}
	script, err := workerScript()
	if err != nil || !bytes.Contains(script, []byte("class")) || !bytes.Contains(script, []byte("session.wasm.gz")) {
		t.Errorf("session.js: %v", err)
	}
}
