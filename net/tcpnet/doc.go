// Package tcpnet (internal) sends and receives frames over sockets. A frame is a 4-byte big-endian
// length and that many bytes, as in Kafka's protocol.
//
// A Conn belongs to an event loop, which queues frames on it and flushes them. Flush writes as much
// as the socket accepts at once, without a goroutine. The rest, and every region of a file, is sent
// by a writer goroutine that ends when the queue is empty. One reader goroutine per connection
// splits the stream into frames and delivers many at a time.
//
// # Invariants
//
//   - frames are sent and received in order; Ended is the last call for a connection, is made
//     once, and never after Close or Abort
//   - a reader delivers at most window frames without a response, plus a limited number of
//     bytes read ahead; then, or above the node's budget, it stops reading
//   - after the length prefix of a frame, either all of its bytes follow or the connection ends:
//     this happens if a file region cannot be read
//   - after Abort has returned no byte of a file is sent any more
//   - no goroutine outlives Edge.Kill or Edge.Shutdown
//
// Not here: the content of frames (internal/kafka/wire), access control, the event loop (package host).
package tcpnet
