// Package host runs an engine.Program on real sockets, files and clocks. The same program runs unchanged in the
// simulator. To run Trial's Kafka brokers, use package host/serve instead.
//
//	n, err := host.Start(host.Spec{
//		ID:        1,
//		Factory:   newProgram,
//		Listeners: []host.Listener{{Addr: "127.0.0.1:0"}},
//		Volumes:   []string{dir},
//	})
//	...
//	fmt.Println(n.Addr(0))
//	err = n.Stop(ctx)
//
// A [Node] is one incarnation of a program, from its start until it exits. A [Group] is a set of nodes that can be
// killed and restarted with the same addresses and data. [Limits], [TLS] and [DescriptorsEach] serve package
// host/serve, and may change.
//
// Each node runs one event loop. Socket I/O (net/tcpnet), file I/O (disk/osdisk) and long computations run on other
// goroutines, which send their results back in batches. The loop performs small writes itself, unless the disk is slow.
//
// # Invariants
//
//   - a program is called from one goroutine, one event at a time, and no host method calls it back before returning;
//     if a write blocks that goroutine, another one takes its place
//   - Now is fixed during an event
//   - a node that has exited leaves nothing behind: no goroutine, open socket, open file or event
//   - a panic in a program ends only its own node
//   - frames that are waiting for the request window when a connection closes are delivered before Closed, so a
//     producer with acks=0 can send and then close
//
// Not here: wire formats, disk layouts, the programs themselves.
package host
