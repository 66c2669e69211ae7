package detruntime

// lockEdits let virtual time advance while a goroutine waits for a lock, unless a goroutine
// outside the bubble holds it. See _src/runtime/det_locks.go.
var lockEdits = []edit{
	{
		file:   "runtime/runtime2.go",
		why:    "a goroutine that waits for a sync.Mutex or sync.RWMutex counts as blocked",
		anchor: "\twaitReasonSyncCondWait:          true,\n",
		after:  "\twaitReasonSyncMutexLock: true,\n\twaitReasonSyncRWMutexRLock: true,\n\twaitReasonSyncRWMutexLock: true,\n",
	},
	{
		file:   "runtime/sema.go",
		why:    "whether a lock is handed over directly depends on the time that somebody waited: virtual time",
		anchor: "func internal_sync_nanotime() int64 {\n",
		after:  "\tif b := getg().bubble; b != nil {\n\t\treturn b.now\n\t}\n",
	},
	{
		file:   "runtime/proc.go",
		why:    "no other goroutine of the bubble can unlock a mutex meanwhile",
		anchor: "func internal_sync_runtime_canSpin(i int) bool {\n",
		after:  "\tif detOn() {\n\t\treturn false\n\t}\n",
	},
	{
		file:   "runtime/sema.go",
		why:    "a lock of a goroutine outside the bubble is free soon, in real time",
		anchor: "\ts := acquireSudog()\n\troot := semtable.rootFor(addr)\n\tt0 := int64(0)\n",
		before: "\treason = detWaits(gp, addr, reason)\n",
	},
	{
		file:   "runtime/sema.go",
		why:    "a lock that is handed to a goroutine outside the bubble is no reason to yield",
		anchor: "\t\treadyWithTime(s, 5+skipframes)\n\t\tif s.ticket == 1 && ",
		text:   "\t\tdetFar := s.g.bubble != getg().bubble\n\t\treadyWithTime(s, 5+skipframes)\n\t\tif !detFar && s.ticket == 1 && ",
	},
	{
		file:   "internal/sync/mutex.go",
		why:    "notes the lock",
		anchor: "func (m *Mutex) Lock() {\n",
		before: linkLocks,
		after:  "\truntime_detLock(unsafe.Pointer(m), false)\n",
	},
	{
		file:   "internal/sync/mutex.go",
		why:    "notes the lock of a successful TryLock",
		anchor: "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\treturn true\n",
		text:   "\t\trace.Acquire(unsafe.Pointer(m))\n\t}\n\truntime_detLock(unsafe.Pointer(m), false)\n\treturn true\n",
	},
	{
		file:   "internal/sync/mutex.go",
		why:    "forgets the lock",
		anchor: "func (m *Mutex) Unlock() {\n",
		after:  "\truntime_detUnlock(unsafe.Pointer(m), false)\n",
	},
	{
		file:   "sync/rwmutex.go",
		why:    "notes the lock",
		anchor: "func (rw *RWMutex) RLock() {\n",
		before: linkLocks,
		after:  "\truntime_detLock(unsafe.Pointer(rw), true)\n",
	},
	{
		file:   "sync/rwmutex.go",
		why:    "notes the lock of a successful TryRLock",
		anchor: "\t\t\t\trace.Acquire(unsafe.Pointer(&rw.readerSem))\n\t\t\t}\n\t\t\treturn true\n",
		text:   "\t\t\t\trace.Acquire(unsafe.Pointer(&rw.readerSem))\n\t\t\t}\n\t\t\truntime_detLock(unsafe.Pointer(rw), true)\n\t\t\treturn true\n",
	},
	{
		file:   "sync/rwmutex.go",
		why:    "forgets the lock",
		anchor: "func (rw *RWMutex) RUnlock() {\n",
		after:  "\truntime_detUnlock(unsafe.Pointer(rw), true)\n",
	},
}

const linkLocks = `//go:linkname runtime_detLock runtime.detLock
func runtime_detLock(p unsafe.Pointer, shared bool)

//go:linkname runtime_detUnlock runtime.detUnlock
func runtime_detUnlock(p unsafe.Pointer, shared bool)

`
