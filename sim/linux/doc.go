// Package linux (internal) runs programs in any language as machines of a simulated cluster. Faults kill, pause and cut off
// these machines as they do with brokers, and the tap of the run sees their frames.
//
// In virtual time the programs run under sim/linux/supervisor, and a seed gives one run. In real time they are ordinary processes
// that reach the same cluster through sockets on loopback, and the cluster follows the clock of the host.
//
// The brokers of another engine and their services are such machines, too, in a World of their own; see Host.
//
// # Invariants
//
//   - one goroutine uses a World, and all callbacks run in it
//   - the cluster does not change during a system call of a program, and no program changes during an event of the cluster:
//     each side queues its work for the other. Only a Broker gets its frames, its disk and its end at once
//   - a killed machine has no further effect
//
// # Startup
//
// A test starts programs many times, so Trial shortens their startup. A JVM gets only the quick compiler and, from Java
// 13, a class archive, even if its class path has directories; the user's own JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS
// take priority. The official Python images lack bytecode, so Trial compiles the imported modules once. These archives
// take up to 512 MB in TRIAL_CACHE. They are rebuilt after any change to the programs, so the cache never changes a run.
//
// A new cluster's group coordinator answers NOT_COORDINATOR for its first milliseconds, and librdkafka can stall on
// that error. A production cluster is long past that point. So Trial's brokers name a coordinator to librdkafka only
// once all coordinators have loaded, or after the first fault.
//
// # Shortcuts
//
// idle.go decides when a machine is idle. Then a poll or futex wait lasts up to five times its timeout or 500 ms,
// whichever is longer. While the machine has uncommitted records, a short wait grows only to 20 ms. Empty fetch responses
// are held after a second without activity. After thousands of short waits, or in an empty loop, a thread rests for up
// to 500 ms, and after a burst of 500 new processes each further one takes 10 ms. Go's monitor thread wakes every 2 s,
// unless the process computes or the user's code waits in a system call. psql and pg_isready skip Debian's wrapper
// script. A Program in a Go test gets only [SmallShortcuts].
//
// An empty loop is recognized if its registers repeat within 4,000 instructions, as in dash and Python; Bash's counts
// as computation. With [NoShortcuts], a run ends after 10 s of virtual time in an empty loop, or 10 CPU seconds of
// calls that take no time.
//
// Each prestarted process has its own random bytes, because a copy of the first start would repeat its random ids.
//
// # Instrumentation
//
// In virtual time, an agent in each process reports which of the user's lines run, including error handlers: except and
// catch blocks, functions passed to .catch() and .on("error"), and tests such as "if err != nil". Files that no process
// loaded don't count towards coverage, except in a JVM and in Go.
//
//   - Agents are appended to JAVA_TOOL_OPTIONS, PYTHONPATH and NODE_OPTIONS, whose existing values keep working.
//   - A JVM needs the module java.instrument, and classes with line numbers. One that writes a class archive or uses an
//     AOT cache isn't instrumented.
//   - Stalling a virtual thread stalls its carrier, and so the other virtual threads. A thread dump may lack them if the
//     JVM has -XX:+DisableAttachMechanism or is in a busy loop, and the report then says so.
//   - Compiled TypeScript, and bundles of up to 1 MB, need a source map. TypeScript whose types Node strips needs none,
//     but --experimental-transform-types disables its instrumentation. Before Node 24.16, ES modules that pass through
//     module.register aren't instrumented.
//   - python -I, -E and -S disable instrumentation. Subinterpreters, zip archives, .pyc files without source, and
//     files that a custom import hook compiles aren't instrumented. Code that runs with other builtins works as usual,
//     but its lines aren't reported.
//   - Node's single executables, and workers whose env option lacks NODE_OPTIONS, aren't instrumented.
//   - Line numbers never change. In Node a column may, the source line that an uncaught error quotes may contain the
//     agent's text, and the stack trace of a loading CommonJS file may have a frame of the agent.
//
// By default, the user's code is everything except the standard library, site-packages, node_modules, the output of pip
// install --target, and generated Protobuf files. In a JVM it is class directories, BOOT-INF/classes and the jar with
// the main class. In shaded and other jars it is only the main class's project, such as com.shop.billing for
// com.shop.billing.app.Main. Generated Avro classes are excluded too, and tests and other main classes count only if
// they are loaded.
//
// # Probes and rollouts
//
// A probe first runs one period after the start, or after its initial delay if that is longer. Network faults don't
// affect probes, but a paused machine fails them. To save time, probes run less often after a minute without a fault or
// a changed result. A health check that isn't used as a probe restarts nothing and diverts no requests. Services with a
// probe get MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED=true, so that Spring Boot serves its probes as in a pod.
//
// A service with a liveness probe, a startup probe or a manifest restarts like a pod: after 1 s, 10 s, 20 s and so on,
// up to 5 minutes. Ten minutes without a crash, or the end of a round, reset the backoff. After the faults, as many
// instances as before must be ready. Trial doesn't simulate the API server, or the seconds in which Kubernetes still
// routes requests to a terminating pod.
//
// A rollout first reruns the jobs that have a previous release. It then replaces each service after those that consume
// its records or receive its calls. A rollback goes in reverse, and leaves jobs and databases alone. A machine keeps
// its name and volumes. The next instance follows once the new one has been ready for minReadySeconds, and at least 5
// s. Even with maxSurge 0, an extra machine starts beside an instance that takes over 1 s to terminate. Dependencies
// and services with volumes never get extra machines.
//
// # Real time
//
// At an injection point such as after commit, the response or request is dropped, but the process keeps running until
// the signal arrives. A process that leaves its process group outlives simrun.
//
// Not here: which faults happen, and what is checked (try/internal/runner, sim/simtest); services that are Go functions
// (sim/bubble); ports, links and frames (sim/linux/clientlink).
package linux
