// Package runner tests programs in any language. It is the executor and the observer of the search in simrun try.
//
// A run is one lifetime of the cluster. It begins with a few records and no fault. Its rounds follow: records and a few
// faults, the end of all faults, and a check. Each fault scenario is one round in its own run, which starts from a copy
// of the healthy programs unless the user passes --cold. Random rounds share a run, ten per seed. A failure is shrunk
// from its round.
//
// In virtual time, the result depends on neither the number of processors nor their load.
//
// # Before the search
//
// Without --in and --out, up to three short runs discover the topics. If they are ambiguous, the command exits with 2.
//
// The first records get an extra half hour for their outputs, or --within if that is longer, because the service may be
// slow. In real time they get no extra time.
//
// Trial starts two instances by default. If both receive all records, the second would hide the first one's losses and
// violate once. The search then restarts with one instance, as do replays and regression cases. A service keeps both if
// it receives requests, if a hand-written fault names the second one, or if it works only with two.
//
// The search also restarts, with a note, if the first run fails only with instrumentation, or before a certificate
// becomes valid.
//
// # Saved work
//
// If the same command failed last time, that failure runs first, and the test ends after two runs if it recurs.
//
// After an interrupt, and with --for after a pass, runs that passed are reused from the cache. Any change to a flag, a
// variable, or a file or directory that a program accessed prevents that, and so does an empty --artifacts. If the
// cache is damaged or a copy of the programs isn't exact, the run starts cold.
//
// Restarts use prestarted processes, except for each service's first graceful shutdown and its first four runs with a
// restart (one, for a JVM with --situations quick).
//
// # Rechecking a failure
//
// Each failure is repeated without shortcuts and instrumentation, with up to three seeds. The report adds a caveat only
// if all three fail with these aids and pass without them. The failure counts either way. Instrumentation stays on if a
// fault targets a line of code.
//
// --confirm repeats a failure against Apache Kafka and in real time. The failure recurs if the same guarantee is
// violated in the same way, even by other records. Leaders and coordinators may have moved, so a fault that names a
// broker hits the one with the most similar roles. The exit status is that of the replay. Apache Kafka can't run the
// faults refuse and deny. Real time can't run images, Compose files, result guarantees, stall, volume and clock faults,
// or services that use a host name such as kafka.
//
// If Trial's own brokers violate a rule, the run continues with a note. If they can't continue, the run has no verdict,
// and the default search warns. A violation by another engine fails the test.
//
// # Interrupts
//
// Progress goes to standard error, at least once a minute. SIGINT, SIGTERM and SIGHUP end a test within three seconds,
// with its verdict if that is known. Until there is a result, the JUnit file holds one case with an error.
//
// Not here: the order of runs (sim/service/search), the description (spec), the parts of a run (world, load, effect,
// result), reports (report), flags (try/command).
package runner
