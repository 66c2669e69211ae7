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
// # Differences that users may notice
//
//   - A signal handler runs when its thread returns from a system call.
//   - In a network partition, a dial fails after 127 s, and unacknowledged data after 925 s.
//   - Many programs probe calls such as io_uring_setup and work without them. A rejected call is blamed only if the
//     process fails right after it.
//   - Docker's default seccomp profile fails some calls before Trial sees them. Trial rejects them on a host too, so a
//     seed gives the same run in both places. In a container they produce no notes.
//   - Trial rewrites rdrand and rdseed in programs and libraries, and also rdtsc if the kernel can't trap the time counter.
//     It misses those in code generated at run time, and in functions that have neither a symbol nor unwind tables.
//   - The project is at a fixed path, and also at its real one, as with a bind mount; see FixedPaths.
//   - On amd64, a Go thread yields after 10,000 select statements without a system call. On arm64, such a loop counts
//     as computation.
//   - amd64 needs Linux 4.17 for the flags of the seccomp filter, and arm64 needs 6.12 to trap the time counter.
//   - On arm64, programs see only the features that Apple's processors share with Neoverse N1: no SVE, hardware random
//     numbers or pointer authentication. Code for Armv8.0 can see a weak compare-and-swap fail after a host interrupt,
//     which --verify detects.
//   - Most hosts can't trap cpuid. Trial hides AVX-512 from glibc, the JVM, OpenSSL and .NET through variables, but
//     programs still see the vendor, the cache sizes and other features. Go programs see all of them.
//
// Not here: the network between machines, restarts and faults (sim/linux).
package supervisor
