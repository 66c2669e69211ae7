package osdisk

import (
	"testing"

	"trial/engine"
)

func TestTheCallerExecutesOnlySmallAppends(t *testing.T) {
	x := newDriver(t, t.TempDir())
	appendTo := func(f engine.FileID, data string) *engine.DiskOp {
		return &engine.DiskOp{Kind: engine.OpAppend, File: f, Data: []byte(data)}
	}
	own := x.d.NewAppends()
	submit := func(ops ...*engine.DiskOp) bool {
		var l list
		for _, op := range ops {
			l.push(op)
		}
		return own.Submit(l.first)
	}

	small := x.create("small")
	if !submit(appendTo(small, "a"), appendTo(small, "b")) {
		t.Fatal("small appends went to a worker")
	}
	x.start(appendTo(small, "c")) // it must wait for the kept ones
	own.Run()
	x.wait(3)
	if got := x.content(small); got != "abc" {
		t.Errorf("the file has %q", got)
	}

	large, synced := x.create("large"), x.create("synced")
	if submit(appendTo(large, string(make([]byte, ownFileBytes))), appendTo(synced, "a"), &engine.DiskOp{Kind: engine.OpSyncFile, File: synced}) {
		own.Run()
		t.Error("the caller got a large append or a sync")
	}
	for _, op := range x.wait(3) {
		if op.Err != nil {
			t.Error(op.Err)
		}
	}
}
