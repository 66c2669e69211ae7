// Package supervisor (internal) runs unmodified Linux programs in virtual time. It needs amd64 or arm64, ptrace of its own children
// and seccomp filters, but no root, no namespaces and no preloaded library. It is no sandbox for hostile code.
//
// A seccomp filter stops a thread at each system call whose result could differ between runs. One thread of all machines
// runs at a time, and the seed chooses the next one. A waiting thread stays stopped, and the handler of its call runs again
// after a change. When all threads wait, the caller lets the time jump.
//
// callRows has a row for each system call, with its class and a note. calls.md is generated from these rows.
// call_numbers.txt has their numbers on each processor. All other code for a processor is in the files with its name.
//
// Sockets, pipes, epoll, futexes, timers, locks and directories exist only here. The kernel has an unused file in the place of
// each, so it still chooses the numbers of descriptors. Datagrams go directly between machines; the Network only tells the state
// of their paths. The files of a machine are a copy-on-write view of the host's files.
// What a machine writes is kept in memory, so nothing has to be removed after a crash of the caller. Below a Disk that
// memory is the page cache of a simdisk.Volume, and each change waits for an operation of the volume.
//
// mechanismRows lists the features of the kernel and the processor that determinism needs. Each process probes them once.
//
// A Snapshot lets runs share their beginning. tape.go rebuilds the state of the supervisor, image*.go keep the processes, and
// thaw.go copies them.
//
// # Invariants
//
//   - a run depends only on the seed, the calls of this package, the host's files and the model of the processor
//   - each answer of the kernel passes the tape, so a branch has the hash of its cold run
//   - no system call reaches the kernel by default: a call without a row is refused
//   - a call that succeeds without its effect, or that is refused, is noted (Ignored, Refused)
//   - the processes and files of a machine have limits (capacity.go, space.go), and so may its memory (memory_limit.go)
//   - no byte reaches a real network, and no file of the host changes
//   - calls that only use files take no time and choose no thread, so a cache such as __pycache__ does not change a run;
//     the exceptions are syncs, and calls that wait for a Disk
//   - the kernel kills all programs when the thread that called New ends
//
// Not here: the network between machines, restarts and faults (sim/program).
package supervisor
