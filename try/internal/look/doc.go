// Package look shows the inside of a run: the output of a command at a chosen time, the stacks of a stalled service,
// and the events at which a failure became inevitable.
//
// # Commands
//
// Each time in --at gets its own run, so commands don't disturb one another. An event reported at 20.014s has happened
// at 20.014s, but not yet at 20.013s. A command gets the directory, variables and placeholders of the machine's
// program, and can't run on a broker. jcmd needs the process id, because it can't list JVMs here.
//
//   - The programs and the workload are frozen. A thread continues only if the command wakes it, as psql wakes its
//     server. That thread reaches no broker, but may do other work, such as running an event loop's timers.
//   - If a command has waited two seconds, frozen threads that hold a lock may continue on the machines that it
//     contacted. A note says so.
//   - Trial's brokers answer, but no session, transaction or lock expires, and no leader is elected. Another engine's
//     timeouts keep running.
//   - No fault begins or ends, so a dead broker or a cut link stays unreachable.
//   - The clock advances while a command runs, so a Redis key can expire.
//   - A paused machine responds. On a machine that is down, the command sees only the volumes.
//
// Standard output carries only the commands' output, with secrets hidden and control characters escaped. --json prints
// one line per command, with at, machine, state, status, stdout, stderr and notes. The exit status is 124 after the
// timeout, 125 if the simulation can't continue, and 2 for a time after the end of the run.
//
// # Stacks
//
// Threads are ranked: running goroutines, user code at a lock, user handlers, libraries at a lock, other user code, and
// idle threads. Dumps include waiting async functions, but not virtual threads.
//
// Not here: the runs that lead to a chosen time (runner), and how a command enters a machine (sim/linux).
package look
