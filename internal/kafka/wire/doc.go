// Package wire encodes and decodes frames with Kafka requests and responses. It adds headers of all
// versions to the bodies that kmsg encodes, and checks the lengths in a message before kmsg decodes
// it.
//
// A frame is a request or a response without its 4-byte length prefix.
//
// # Invariants
//
//   - no input makes a decoder panic, run long or allocate more than a small multiple of
//     the input
//   - a response to ApiVersions always has header version 0 (KIP-511)
//
// Not here: fetch responses whose record data stays in files (engine/kafka/internal/frame), connections, the versions that a broker supports, the handling of requests.
package wire
