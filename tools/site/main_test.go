package main

import (
	"bytes"
	gobuild "go/build"
	"testing"
)

// The page names the worker, and the worker has the support of Go and the name of the simulator.
func TestTheFilesOfTheSiteBelongTogether(t *testing.T) {
	index, err := indexPage()
	if err != nil || !bytes.Contains(index, []byte(`data-worker="session.js"`)) {
		t.Errorf("index.html: %v", err)
	}
	script, err := workerScript(gobuild.Default.GOROOT)
	if err != nil || !bytes.Contains(script, []byte("class")) || !bytes.Contains(script, []byte("session.wasm.gz")) {
		t.Errorf("session.js: %v", err)
	}
}
