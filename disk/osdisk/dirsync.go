package osdisk

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"

	"trial/engine"
)

// dirSyncs are the directory syncs in one batch of operations on names. They run in parallel after
// the rest of the batch. The file system then commits its journal once for many of them, which
// matters when thousands of partitions are created or deleted.
type dirSyncs struct {
	list  []dirSync
	moved bool // a path in list may refer to another directory now
}

type dirSync struct {
	path string
	dir  *os.File
	ops  []*engine.DiskOp
}

// execNames executes operations on names in order.
func (v *volume) execNames(tasks []task) {
	for _, t := range tasks {
		if t.op.Kind == engine.OpSyncDir {
			t.op.Err = v.syncDir(t.op)
		} else {
			t.op.Err = v.name(t.op)
		}
	}
	v.syncDirs()
}

// syncDir opens the directory of an OpSyncDir; syncDirs does the rest.
func (v *volume) syncDir(op *engine.DiskOp) error {
	if !fs.ValidPath(op.Path) {
		return badPath(op.Path)
	}
	if v.durable[op.Path] || v.disk.volatile {
		return nil
	}
	s := &v.dirs
	for i := range s.list {
		if s.list[i].path == op.Path && !s.moved {
			s.list[i].ops = append(s.list[i].ops, op)
			return nil
		}
	}
	var dir *os.File
	err := v.retryWithFreeDescriptors(func() (err error) { dir, err = v.openPath(op.Path, os.O_RDONLY); return err })
	if err != nil {
		return failure(err)
	}
	if fi, err := dir.Stat(); err != nil || !fi.IsDir() {
		dir.Close()
		return failure(cmp.Or(err, fmt.Errorf("%s is not a directory", op.Path)))
	}
	if windowsRules { // as in Kafka (Utils.flushDir), the journal of the file system has to suffice
		return failure(dir.Close())
	}
	s.list = append(s.list, dirSync{path: op.Path, dir: dir, ops: []*engine.DiskOp{op}})
	return nil
}

// syncDirs completes the syncs of a batch.
func (v *volume) syncDirs() {
	s := &v.dirs
	errs := v.allDirs.run(len(s.list), func(i int) error { return s.list[i].dir.Sync() })
	for i, d := range s.list {
		d.dir.Close()
		for _, op := range d.ops {
			op.Err = failure(errs[i])
		}
		if errs[i] == nil && !s.moved {
			v.durable[d.path] = true
		}
	}
	clear(s.list)
	s.list, s.moved = s.list[:0], false
}
