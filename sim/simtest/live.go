package simtest

import (
	"context"
	"fmt"
	"net"

	"trial/sim/bubble"
	"trial/sim/cluster"
	"trial/sim/simtest/internal/testrun"
)

// Machine is a node of the simulated network on which clients or services run.
//
// Its methods, from [bubble.Machine]:
//
//	Name()                           the host name, such as payments-1
//	Dial(network, addr)              connects to a broker or to another machine
//	DialContext(ctx, network, addr)  the same, with a context
//	Listen(network, addr)            opens a port for other machines
type Machine = bubble.Machine

// Service is a running service; see LiveCluster.Service.
//
// Its methods, from [bubble.Service]:
//
//	Name()      the name of the service
//	Machines()  the names of its machines
//	Exits()     the processes that exited on their own, with their errors
//	Stopping()  the machines that are still shutting down
//	Warnings()  how its faults differed from those of a real process
type Service = bubble.Service

// LiveFunction is the type of a test function for Live. If it returns an error, the run fails.
type LiveFunction interface {
	func(*LiveCluster) | func(*LiveCluster) error
}

// LiveCluster is the simulated cluster for one run of [Live]. Unmodified Kafka clients can connect to it, and any
// goroutine of the test or its services can use it. Their clocks, timers and deadlines use virtual time.
//
// Its methods, from [Cluster]:
//
//	guarantees  Acked, Effects, Topic, Transaction, NoCrashLoop, NoEndlessRebalancing; InSendOrder needs Run
//	histories   Caller, Linearizable
//	time        Await, AwaitWithin, Holds, RunFor, Now
//	faults      Calm, Fault, Kill, PowerFail, Stop, Start, Pause, Resume, Cut, Heal
//	clients     Producer, TransactionalProducer, Consumer, GroupConsumer, ShareConsumer
//	assertions  Check, Must, Error, Errorf, Fatal, Fatalf, FailNow, Failed, Logf, Helper
//	state       Leader, ISR, Replicas, Controller, Partitions, HighWatermark, Stage, Seed, Rand
//	groups      CommittedOffset, Lag, Rebalances
//	admin       CreateTopic, DeleteTopic, CreatePartitions, Reassign, CancelReassignment, SetTopicConfig, SetGroupConfig
//	access      RunAs, SetUser, RemoveUser, AddACL, RemoveACL, SetQuota, RemoveQuota
//
// # Fault scenarios
//
// With Config.Situations, each run injects one fault scenario. The test fails if no scenario could be applied.
//
//   - A scenario starts ten seconds after the first record, or after a third of the input. So send records for a
//     minute. The scenarios "before the first commit" start when a service gets its first record.
//   - Calm and the checks wait until the scenario's faults end. After the test function returns, every service instance
//     must rejoin its group.
//   - Scenarios with bursts, idle periods or unusual input modify the records of [Producer.SendEvery]. If one gives a
//     record a past or future timestamp, the checks ignore that record.
//   - A long fault lasts until the service gives up, and at most 30 minutes. Up to 15 records of each SendEvery are
//     held back until it ends. Await and AwaitWithin are extended by that time, but your own deadlines are not.
//   - During a sustained outage, the second half of SendEvery is sent 70s later. Once, AtLeastOnce and Within fail if
//     an effect was delayed until the outage ended.
//   - Scenarios and waits scale with the processing delay that the checks measure in the fault-free run; a replay
//     command shows it, as in "pace 2m0s". Config.Limit, Within and AwaitWithin don't scale. Only commits made before a
//     check returns are measured.
//   - With bursts, single records or a larger cluster, Within checks only that each record has an effect.
//   - If only transactions write an output topic, Once allows a second output for a record that a scenario sent twice.
//   - Some scenarios use more brokers and partitions. Set Config.Brokers or Topic.Partitions to pin either number. Both
//     also stay fixed with Config.Plan, RandomConfigs, your own faults, or when the run shares the test's
//     process. If the test fails on the larger cluster without faults, Trial prints a note and keeps the normal size.
//
// # Health
//
// A run fails if, between its first record and its first fault, instances keep fencing each other, their group keeps
// rebalancing, or their commits keep being rejected. With Config.Situations it also fails if they keep crashing.
// Config.AllowCrashLoops turns this off. A request version that Kafka 4 rejects makes a pass INCOMPLETE.
//
// # Additional runs and warnings
//
// Live also kills services inside the crash windows that Once, AtLeastOnce, AtMostOnce and Within observed, both in
// scenarios and in seeds whose faults include kills. A record counts as stored if its id appears in a key or value of a
// Transaction. After Calm, such a kill happens only while Once, AtLeastOnce or AtMostOnce is waiting. To find the
// window again, a replay first runs without the kill, except under a debugger. Run, rapid and the fuzzer don't use
// crash windows.
//
// If a service produces without acks=all, each leader that it writes to is restarted once while the followers lag. A
// test without Situations, in Live or Run, adds these runs after its seeds if Config.Faults includes the brokers.
//
// A pass counts the errors that services exited with. It warns if a service returns an error or calls os.Exit under a
// fault that clients normally survive, and if a Program crashes or reports a data race. It also warns, with the
// goroutines, if a graceful shutdown hangs. That last warning isn't available for a Program, with SIM_PROCESS=same,
// under rapid or in fuzz workers.
type LiveCluster struct {
	*Cluster
	live *live
}

// Addrs returns the addresses of the brokers, as in bootstrap.servers.
func (c *LiveCluster) Addrs() []string { return c.live.b.Addrs() }

// Context returns a context that ends with the run, before its cleanups.
func (c *LiveCluster) Context() context.Context { return c.live.ctx }

// DialContext connects to a broker from the node "app", which faults can target. Pass it to kgo.Dialer or to kafka-go's
// DialFunc.
func (c *LiveCluster) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	return c.live.b.DialContext(ctx, network, addr)
}

// Dial is DialContext without a context, as in sarama's Config.Net.Proxy.
func (c *LiveCluster) Dial(network, addr string) (net.Conn, error) {
	return c.live.b.Dial(network, addr)
}

// Service runs a function as a service. Each instance gets its own machine: Service("payments", 3, run) starts
// payments-1 to payments-3. run acts as the process's main function, and every goroutine that it starts belongs to that
// process.
//
//   - A kill ends all the process's goroutines immediately. The restart calls run again.
//   - A graceful shutdown cancels ctx, delivers SIGTERM to the process's signal.Notify and signal.NotifyContext, and
//     allows 30 seconds. The signal doesn't terminate a process that has no handler.
//   - If run returns an error, it is called again after 1 to 30 seconds. If it returns nil, the instance has finished.
//
// # Network
//
// With the deterministic runtime, net.Dial, net.Dialer and net.Listen use the calling process's machine, and so do
// tls.Dial, http.Get and http.ListenAndServe. The test function runs on the node "app". A TCP dial reaches:
//
//   - for a broker or machine (payments-1:8080, app:8080, or the IP address that the name resolves to): that host;
//   - for localhost or 127.0.0.1, the first that exists of: a listener on the same machine, a listener of the test
//     function, a broker if the port is 9092, and the real port;
//   - for any other host, including a service that hasn't been started yet: the real network.
//
// Each process gets its own copy of http.DefaultTransport, and HTTP_PROXY doesn't apply to simulated hosts. Any other
// transport in a package variable would share connections between processes. Addresses are *net.TCPAddr, but
// connections are not *net.TCPConn, listeners are not *net.TCPListener, and socket options are ignored. If a type
// assertion panics because of that, the test gets no verdict.
//
// net.DialTCP, net.ListenTCP, UDP and Unix sockets are real, and can't reach simulated hosts. While a goroutine waits
// on a real socket, virtual time and all other goroutines stop. A client of a real server must therefore alternate
// writes and reads, which the net/http client doesn't do.
//
// m.DialContext and m.Listen work with the standard runtime too, and reach only the simulated network.
//
// # Files
//
// Files are real, so a simulated power failure loses nothing. A pass is therefore INCOMPLETE if an instance lost power
// while it had a file that it had written and not synced. Standard output, deleted files, directory entries and writes
// to memory mappings don't count. Outside Linux, any opened file counts. Use package trial/try to test the loss.
//
// With the deterministic runtime on Unix, ending a process closes the files, pipes and real sockets that its goroutines
// opened. If a file must stay open across a kill, open it in the test function. On Linux, flock and fcntl locks are
// released too, and instances wait for locks in virtual time. Unlike with real processes, descriptors from syscall.Open
// lose their locks but stay open, and anything that C code opened, wrote or locked goes unnoticed. F_SETLK locks don't
// exclude other instances; flock and F_OFD_SETLK do.
//
// # Time
//
// Virtual time advances when all goroutines are blocked. With the deterministic runtime, it also advances in a loop
// that polls the clock, a channel or a context, or calls runtime.Gosched: after 10,000 polls at one instant, each poll
// takes 1 to 40µs. If virtual time stops for Config.Patience, the test ends and names the goroutine responsible. Only
// go test's -timeout limits a whole run's real time.
//
// # Shared memory
//
// All instances and restarts share package variables and anything that run captured, and a kill resets neither. Create
// buffers, registries and connection pools inside run. For code with package-level state, use [LiveCluster.Program] or
// package trial/try, which run real processes. Trial detects these problems:
//
//   - A record survives a kill in memory: its first effect follows the death of the process that consumed it, without a
//     redelivery or a store. Trial searches memory for the id in a second run, and erases it at the kill in a control
//     run. If the effect then disappears, the pass is INCOMPLETE and names that memory.
//   - A check passes only because a package variable of your modules outlives a process, as a deduplication map or a
//     running total does. A control run resets those variables whenever a process ends. If a check then fails, the pass
//     is INCOMPLETE and names the variable. A test examines up to six runs, half of them with redelivered records.
//   - A panic or consumer stall disappears in a control run that resets package variables at each start, or also at
//     each return. The test gets no verdict, and saves no regression case. The same happens if a service blocks on a
//     package-level channel or sync.WaitGroup for Config.Patience.
//   - A graceful shutdown hangs, but completes once package variables are reset. The warning names the variables.
//
// A store is a Transaction, a topic, a file, a server such as miniredis, or a fake. Memory counts as a fake in any of
// these cases:
//
//   - the service writes it by calling code in a _test.go file;
//   - code in a _test.go file writes it, no package variable references it, and it holds the record until Effects.Add;
//   - it is written by a method that sleeps, as a request would, and its type starts no goroutines and uses only the
//     standard library.
//
// Any other fake looks like a buffer. Wrap it in a type defined in your test, or add the coverage gap to the baseline.
//
// The detection is limited:
//
//   - An object that the test function creates and passes to run counts as a database, unless it buffers a record that
//     AtLeastOnce, Once or Within checks. So create a service's caches inside run.
//   - If the process also wrote to a store, including a log file or a fake logger, a buffer is found only if your own
//     code keeps the id or value in it as text. A test examines two such runs per service, topic and Effects.
//   - If the control runs crash, or can't erase an object that a fake also references, memory counts as a buffer if it
//     drops the id before the run ends.
//   - Concurrent instances share variables in control runs too, so a failure that they cause between a start and a
//     shutdown can look like a bug in the service.
//   - Variable names and control runs require Linux and a binary with symbols. Otherwise such a panic is an ordinary
//     failure. With SIM_PROCESS=same there is no second run, so every fake looks like a buffer.
func (c *LiveCluster) Service(name string, replicas int, run func(ctx context.Context, m *Machine) error) *Service {
	n := c.size(testrun.CopiesKey+" "+name, replicas)
	c.call("Service %s with %d replicas", name, n)
	s := c.live.b.Service(name, n, c.live.followStarts(run))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.services = append(c.services, s)
	return s
}

// Do calls f with the underlying cluster.Stage, for operations that this package does not
// offer. f must not wait, and must not use methods that advance the time.
func (c *LiveCluster) Do(f func(s *cluster.Stage)) { c.judge(c.live.b.Do(f)) }

// Count returns n, or a smaller number while a failure is being shrunk. Wrap the number of records or clients in it, so
// that shrinking can reduce them too.
func (c *LiveCluster) Count(n int) int {
	return c.size(fmt.Sprint(testrun.CountKey, " ", c.live.counts.Add(1)), n)
}

// size returns a number that the function chooses, or the smaller one of a shrunk attempt.
func (c *LiveCluster) size(what string, n int) int {
	c.note(testrun.Note{Kind: testrun.NoteSize, Text: what, Size: n})
	for _, z := range c.attempt.Sizes {
		if z.What == what {
			return min(n, z.N)
		}
	}
	return n
}
